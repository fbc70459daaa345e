// Rejects a restore or import that cannot fit on this node's disk. Assumes that the others are similar.
import { nameOfDisk } from "#core/pipeline/space-for-writes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { freeBytesAt, sizeOfFiles } from "#storage/disk/free-bytes.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { SECOND_STATE_LEAVES_BYTES } from "#storage/level/second-state.ts";

type Node = Parameters<typeof nameOfDisk>[0];
type Action = "restored" | "imported";

/**
 * The disk must hold the pieces and the new state. The current state counts as free space, since a
 * compaction may drop most of it, and so does the log's copy of the pieces, which is trimmed.
 * @returns the error for an upload that runs out of space all the same, unless this disk is not the cause
 * @throws VaultError
 */
export async function requireSpaceToStage(node: Node, stateBytes: number): Promise<VaultError | undefined> {
  const currentBytes = await sizeOfFiles(stateDirectory(node.dataDirectory));
  await requireSpaceToSwitch(node, 2 * stateBytes - currentBytes, "restored");
  return lackOfSpace(node, 3 * stateBytes, "restored");
}

/** Once the switch is logged, no write is applied until the new state exists. @throws VaultError */
export async function requireSpaceToSwitch(node: Node, stateBytes: number, action: Action): Promise<void> {
  const error = await lackOfSpace(node, stateBytes, action);
  if (error) throw error;
}

async function lackOfSpace(node: Node, bytes: number, action: Action): Promise<VaultError | undefined> {
  const missing = bytes + SECOND_STATE_LEAVES_BYTES - (await freeBytesAt(node.dataDirectory));
  if (missing <= 0) return undefined;
  const mib = Math.ceil(missing / (1024 * 1024));
  return new VaultError("disk_full", `not ${action}: ${nameOfDisk(node)} needs ${mib} MiB more free space`);
}
