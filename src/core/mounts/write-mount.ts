// Writes the records of a new mount: by path, by accessor, and the generation keys that prevent overlaps.
import { randomUuid } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, storageKey } from "#storage/key-areas.ts";
import {
  DEFAULT_MOUNT_CONFIG,
  MOUNTS_GENERATION_KEY,
  type MountEntry,
  mountKey,
  mountRecord,
} from "../state/mount-entry.ts";
import type { MountedPlugin } from "../state/mounted-plugin.ts";
import type { Transaction } from "../state/transaction.ts";
import { pathAndAbove } from "./mount-names.ts";

const generationRecord = jsonRecord<{ changedAtMs: number }>("mounts-guard", 1);
export const mountAccessorRecord = jsonRecord<{ path: string }>("mount-accessor", 1);

export interface NewMount {
  /** Path of its namespace, with trailing slash. Absent or "": the root. */
  namespacePath?: string | undefined;
  path: string;
  kind: "secret" | "auth";
  type: string;
  description?: string;
  options?: Readonly<Record<string, string>> | null;
  local?: boolean;
  sealWrap?: boolean;
  externalEntropyAccess?: boolean;
  config?: MountEntry["config"];
  plugin?: MountedPlugin;
}

/** The caller checks that the path is free. */
export function writeNewMount(transaction: Transaction, namespace: string, wanted: NewMount): MountEntry {
  return writeMount(transaction, namespace, newEntry(namespace, wanted));
}

/** The caller checks that the path is free. */
export function writeMount(transaction: Transaction, namespace: string, entry: MountEntry): MountEntry {
  transaction.write(mountRecord, mountKey(namespace, entry.path), entry);
  writeMountAccessor(transaction, namespace, entry);
  bumpMountsGeneration(transaction);
  return entry;
}

export function writeMountAccessor(transaction: Transaction, namespace: string, entry: MountEntry): void {
  const key = mountAccessorKey(namespace, entry.accessor);
  transaction.write(mountAccessorRecord, key, { path: entry.path });
}

export function mountAccessorKey(namespace: string, accessor: string): string {
  return storageKey("mount-accessor", namespace, accessor);
}

/** Changes whenever something is mounted below `path`. */
export function generationKeyBelow(namespace: string, path: string): string {
  return clusterKey("guard", `below-mount/${namespace}/${path.slice(0, -1)}`);
}

/** Two paths conflict only if one is a prefix of the other, so most mounts can be created concurrently. */
export function bumpGenerationsAbove(transaction: Transaction, namespace: string, path: string): void {
  for (const above of pathAndAbove(path).slice(0, -1)) {
    // Nothing can be mounted at `auth/` itself.
    if (above === "auth/") continue;
    transaction.write(generationRecord, generationKeyBelow(namespace, above), {
      changedAtMs: transaction.nowMs,
    });
  }
}

/** Marks a change to the set of mounts. Earlier releases also rely on it to prevent overlaps. */
export function bumpMountsGeneration(transaction: Transaction): void {
  transaction.write(generationRecord, MOUNTS_GENERATION_KEY, { changedAtMs: transaction.nowMs });
}

function newEntry(namespace: string, wanted: NewMount): MountEntry {
  const prefix = wanted.kind === "auth" ? `auth_${wanted.type}` : wanted.type;
  return {
    ...(wanted.namespacePath && { namespace, namespacePath: wanted.namespacePath }),
    path: wanted.path,
    kind: wanted.kind,
    type: wanted.type,
    uuid: randomUuid(),
    accessor: `${prefix}_${randomBytes(4).toHex()}`,
    description: wanted.description ?? "",
    options: wanted.options ?? null,
    local: wanted.local ?? false,
    sealWrap: wanted.sealWrap ?? false,
    externalEntropyAccess: wanted.externalEntropyAccess ?? false,
    config: wanted.config ?? DEFAULT_MOUNT_CONFIG,
    ...(wanted.plugin && { plugin: wanted.plugin }),
  };
}
