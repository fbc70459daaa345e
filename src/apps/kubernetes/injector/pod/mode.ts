// Decides which containers a pod gets, and whether they share a cache.
import type { Annotations } from "./annotations.ts";

export interface Mode {
  /** An init container that ends when all files are there. */
  readonly hasInit: boolean;
  /** A container that stays and keeps them up to date. */
  readonly hasResident: boolean;
  /** The resident one is an init container without a wait: it starts before others and lets jobs end. */
  readonly isNativeSidecar: boolean;
  /** The resident container takes over the token and leases of the init container. */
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
