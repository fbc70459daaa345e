// Rejects writes while the cluster's disks are nearly full, except those that operators need to free space.
import { VaultError } from "#lib/base/vault-error.ts";
import { diskSpaceOf } from "#storage/disk/disk-space.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

export interface SpaceForWrites {
  /** `short`: only deletes, logins and the cluster's own work are written. `none`: nothing is. */
  readonly level: "ample" | "short" | "none";
  readonly fullDisk: string;
}

/** @param isServedWhenFull true for deletes and logins @throws VaultError disk_full */
export function requireSpace({ level, fullDisk }: SpaceForWrites, isServedWhenFull: boolean): void {
  if (level === "ample" || (isServedWhenFull && level === "short")) return;
  const advice =
    level === "short"
      ? "free some space on it, or delete secrets; reads, deletes and logins still work"
      : "free some space on it; reads still work";
  throw new VaultError("disk_full", `not stored: ${fullDisk} is full: ${advice}`);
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
