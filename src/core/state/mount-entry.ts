// The record of a mount, stored by path, so that requests find their mount without loading a table.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { TokenSettings } from "#sdk/logical/grants.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, type KeyArea, storageKey } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { MountedPlugin } from "./mounted-plugin.ts";
import type { StateCache } from "./state-cache.ts";

export const SYSTEM_MOUNT = "sys/";
const AUTH_MOUNTS = "auth/";

/** Whether a secrets engine serves the path: neither the core itself nor an auth method. */
export function isEnginePath(path: string): boolean {
  return !path.startsWith(SYSTEM_MOUNT) && !path.startsWith(AUTH_MOUNTS);
}

export interface UserLockoutConfig {
  threshold: number;
  durationSeconds: number;
  counterResetSeconds: number;
  disabled: boolean;
}

export interface MountConfig {
  /** 0: the server's default. */
  defaultTtlSeconds: number;
  maxTtlSeconds: number;
  forceNoCache: boolean;
  auditNonHmacRequestKeys: readonly string[];
  auditNonHmacResponseKeys: readonly string[];
  listingVisibility: "" | "hidden" | "unauth";
  /** When `listingVisibility` became "unauth", which orders the login tabs. Absent: before all others. */
  listedAtMs?: number;
  passthroughRequestHeaders: readonly string[];
  allowedResponseHeaders: readonly string[];
  /** Auth mounts only. */
  tokenType: TokenSettings["type"];
  userLockout: UserLockoutConfig | undefined;
  /** Name of the key that signs its identity tokens. Absent: the default one. */
  identityTokenKey?: string | undefined;
  /** Read with `allowedManagedKeys`. */
  allowedManagedKeys?: readonly string[] | undefined;
  /** Vault settings that have no effect in Coffer, in the form in which the API returns them. */
  unused?: JsonObject;
}

export const DEFAULT_MOUNT_CONFIG: MountConfig = {
  defaultTtlSeconds: 0,
  maxTtlSeconds: 0,
  forceNoCache: false,
  auditNonHmacRequestKeys: [],
  auditNonHmacResponseKeys: [],
  listingVisibility: "",
  passthroughRequestHeaders: [],
  allowedResponseHeaders: [],
  tokenType: "default-service",
  userLockout: undefined,
};

/** The names in lowercase. Older records store them in `unused`. */
export function allowedManagedKeys({ allowedManagedKeys: names, unused }: MountConfig): readonly string[] {
  const kept = names ?? ((unused?.allowed_managed_keys ?? []) as readonly string[]);
  return kept.map((name) => name.toLowerCase());
}

export interface MountEntry {
  /** Id of its namespace. Absent: the root. */
  namespace?: string;
  /** Path of its namespace, with trailing slash. Absent: the root. */
  namespacePath?: string;
  /** With trailing slash; auth mounts begin with `auth/`. */
  path: string;
  kind: "secret" | "auth";
  type: string;
  uuid: string;
  accessor: string;
  description: string;
  options: Readonly<Record<string, string>> | null;
  local: boolean;
  sealWrap: boolean;
  externalEntropyAccess: boolean;
  config: MountConfig;
  /** The plugin that serves the mount. Absent: a built-in engine. */
  plugin?: MountedPlugin;
  /** The mount serves no requests until the tokens of its old path are revoked. */
  isMoving?: boolean;
  /** The mount was disabled. It serves no requests, but keeps its path until its leases are revoked. */
  isClosing?: boolean;
  /** It was imported with `only` or `keep`, so the last full import cannot serve as a merge base. */
  lacksImportBase?: boolean;
}

export function isCoreMount(kind: string, type: string): boolean {
  return kind === "secret" ? type === "system" || type === "identity" : type === "token";
}

export function storedAt({ namespace = ROOT_NAMESPACE, uuid }: MountEntry): {
  namespace: string;
  uuid: string;
} {
  return { namespace, uuid };
}

export function pathFromRoot({
  namespacePath = "",
  path,
}: Pick<MountEntry, "path" | "namespacePath">): string {
  return namespacePath + path;
}

/** The type of the engine that forwards to plugins. Its mounts have the plugin's name as their type. */
export const PLUGIN_TYPE = "plugin";

export function engineKey({ kind, type, plugin }: Pick<MountEntry, "kind" | "type" | "plugin">): string {
  return `${kind}/${plugin ? PLUGIN_TYPE : type}`;
}

export const mountRecord = jsonRecord<MountEntry>("mount", 1);

/** The generation key that every change to the set of mounts writes. */
export const MOUNTS_GENERATION_KEY = clusterKey("guard", "mounts");

/** Covers all namespaces. */
export const MOUNTS_PREFIX = "mount/" satisfies `${KeyArea}/`;

export function mountKey(namespace: string, path: string): string {
  return storageKey("mount", namespace, path);
}

/** Protects against runaway scripts. */
export const MAX_MOUNTS = 50_000;

/** The mounts of all namespaces in this node's applied state. */
export async function storedMounts(store: Pick<KvReader, "keys">, cache: StateCache): Promise<MountEntry[]> {
  const keys = await store.keys({ prefix: MOUNTS_PREFIX, limit: MAX_MOUNTS });
  cache.refresh();
  return keys.flatMap((key) => cache.read(mountRecord, key).value ?? []);
}
