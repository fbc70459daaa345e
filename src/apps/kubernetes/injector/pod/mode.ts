// Decides which containers a pod gets, and whether they share a cache.
import type { Annotations } from "./annotations.ts";

export interface Mode {
  /** An init container that exits once all files are written. */
  readonly hasInit: boolean;
  /** A sidecar that keeps them up to date. */
  readonly hasResident: boolean;
  /** The sidecar is a native one: it starts before other containers and lets jobs complete. */
  readonly isNativeSidecar: boolean;
  /** The sidecar inherits the init container's token and leases. */
  readonly sharesCache: boolean;
}

/** @throws Rejection */
export function modeOf(annotations: Annotations): Mode {
  const hasInit = !annotations.has("agent-pre-populate") || annotations.flag("agent-pre-populate");
  const hasResident = !annotations.flag("agent-pre-populate-only");
  return {
    hasInit,
    hasResident,
    isNativeSidecar: hasResident && annotations.flag("agent-native-sidecar"),
    sharesCache: annotations.flag("agent-cache-enable") && hasInit && hasResident,
  };
}
