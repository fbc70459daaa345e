// Predicts whether this node would unseal after a restart, from its configuration files and key files.
import type { ServerConfig } from "#config/server-config.ts";
import type { NodeSeal } from "../main/node-seal.ts";
import type { ConfigFallback } from "./config-fallback.ts";

export interface NextStart {
  /** Why the node would stay sealed, if that is certain. */
  readonly fault?: string | undefined;
  /** The files are invalid, or have a changed seal that only a start can try. */
  readonly isUncertain?: boolean;
}

const DROPPED = "the configuration files no longer have the node's seal";

export async function predictStart(
  seal: Pick<NodeSeal, "types" | "faultOfKeys">,
  fallback: Pick<ConfigFallback, "isEnabled" | "loaded" | "readFiles" | "hasChangedSeals">,
): Promise<NextStart> {
  const started = fallback.loaded.config;
  // Outside a pod, the files may be pipes. They are read only to tell a lost key from a key rotation.
  if (!fallback.isEnabled && !(started && (await seal.faultOfKeys(started)))) return {};
  const files = fallback.readFiles();
  if (files?.config && dropsAll(files.config, seal.types)) return { fault: DROPPED };
  // A new pod may mount other key files than this one has.
  if (!files || fallback.hasChangedSeals(files)) return { isUncertain: true };
  // A missing key file also makes the configuration invalid.
  const config = files.config ?? started;
  return { fault: config && (await seal.faultOfKeys(config)), isUncertain: !files.config };
}

function dropsAll({ seals, formerSeals }: ServerConfig, types: readonly string[]): boolean {
  return types.length > 0 && ![...seals, ...formerSeals].some(({ options }) => types.includes(options.type));
}
