// Rejects writes while the cluster's disks are nearly full, except those that operators need to free space.
import { VaultError } from "#lib/base/vault-error.ts";
import { accepts, type DiskSpaceLevel, diskSpaceOf, type WriteKind } from "#storage/disk/disk-space.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

export interface SpaceForWrites {
  readonly level: DiskSpaceLevel;
  readonly fullDisk: string;
}

const ADVICE = {
  short: "free some space on it, or delete secrets; reads, deletes and logins still work",
  reserved:
    "free some space on it, revoke leases or delete secrets; reads, deletes and logins of administrators still work",
  none: "free some space on it; reads still work",
};

/** @throws VaultError disk_full */
export function requireSpace({ level, fullDisk }: SpaceForWrites, kind: WriteKind): void {
  if (level === "ample" || accepts(level, kind)) return;
  throw new VaultError("disk_full", `not stored: ${fullDisk} is full: ${ADVICE[level]}`);
}

interface NodeDisk {
  readonly record: { readonly nodeId: string };
  readonly dataDirectory: string;
}

/** Names the node's disk in "disk full" errors. */
export function nameOfDisk({ record, dataDirectory }: NodeDisk): string {
  return `the disk of node ${record.nodeId} that holds ${dataDirectory}`;
}

export function spaceForWrites(status: NodeStatus, disk: NodeDisk): SpaceForWrites {
  const isOwn = status.get("diskRoom") > 0;
  return {
    level: diskSpaceOf(status.get("writeRoom")),
    fullDisk: isOwn ? nameOfDisk(disk) : "the disk of a majority of nodes",
  };
}
