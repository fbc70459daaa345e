// Storage keys of the seal's keys, for layers that recognize a write to them but do not read them.
import { clusterKey } from "#storage/key-areas.ts";

/** Outside the barrier: the root key, wrapped by the seal. */
export const ROOT_KEY_KEY = clusterKey("core", "root-key");

/** Outside the barrier. */
export const SEAL_CONFIG_KEY = clusterKey("core", "seal-config");

/** Encrypted: the recovery key, with auto-unseal. */
export const RECOVERY_KEY_KEY = clusterKey("core", "recovery-key");
