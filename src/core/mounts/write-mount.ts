// Writes the records of a new mount: by path, by accessor, and the guards that prevent overlaps.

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

/** Only paths of which one begins with the other conflict, so that most mounts can be made side by side. */
export function bumpGenerationsAbove(transaction: Transaction, namespace: string, path: string): void {
  for (const above of pathAndAbove(path).slice(0, -1)) {
    // Nothing can be mounted there.
    if (above === "auth/") continue;
    transaction.write(generationRecord, generationKeyBelow(namespace, above), {
      changedAtMs: transaction.nowMs,
    });
  }
}

/** Says that the set of mounts has changed, by which earlier releases prevent overlapping mounts, too. */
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
