// Blocks the log thread while the disk has no room for a segment. Raft treats that like any stalled disk.
import type { DiskRoom } from "../../disk/disk-room.ts";
import { isNoSpace } from "../../disk/disk-space.ts";
import type { LogSpace } from "../segmented-log.ts";

const AGAIN_MS = 50;

/** @param pause blocks until another attempt may succeed */
export function waitingLogSpace(room: DiskRoom, pause = sleep): LogSpace {
  return {
    level: () => room.level,
    withRoom: (bytes, allocate) => {
      using _wanted = room.want(bytes);
      for (;;) {
        try {
          return allocate();
        } catch (error) {
          if (!isNoSpace(error)) throw error;
          pause(error);
        }
      }
    },
  };
}

function sleep(_cause: unknown): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, AGAIN_MS);
}
