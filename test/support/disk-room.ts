import { DiskRoom } from "#storage/disk/disk-room.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

/** The view of a disk that no thread watches. */
export function aDiskRoom(status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES))): DiskRoom {
  return new DiskRoom(status);
}
