// Lets the state store wait for disk space instead of failing.
import { setTimeout as delay } from "node:timers/promises";
import type { DiskRoom } from "#storage/disk/disk-room.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { freeBytesAt, sizeOfFiles } from "#storage/disk/free-bytes.ts";

export interface StateDisk {
  readonly room: DiskRoom;
  readonly dataDirectory: string;
}

const AGAIN_MS = 50;
/** For whole blocks, LevelDB's framing and its manifest. */
const SLACK_BYTES = 64 * 1024;
/** The largest usual step of a compaction, and what it leaves free. */
const COMPACTION_BYTES = 28 * 1024 * 1024;
/** After a failed table write, the stock binding rejects writes even with free space, until reopened. */
const MAX_TRIES_WITH_ROOM = 40;
const REOPEN = "the disk was full during a compaction of the state store; restart this node: no data is lost";

/**
 * Repeats `write` while the disk is full, each time once it has room. `write` must be safe to repeat.
 * @param bytes the space that it needs, which is asked only after a failure
 * @throws the error of `write` if it has another cause
 */
export async function retryWhileFull<T>(
  write: () => Promise<T>,
  bytes: () => number | Promise<number>,
  disk: StateDisk,
): Promise<T> {
  for (let tries = 0; ; tries++) {
    try {
      return await (tries === 0 ? write() : withRoom(write, bytes, disk));
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      if (tries >= MAX_TRIES_WITH_ROOM) throw new Error(REOPEN, { cause: error });
    }
    await delay(AGAIN_MS);
  }
}

/** Runs `write` once the disk has room for `bytes`, and keeps that room out of the reserve file meanwhile. */
export async function withRoom<T>(
  write: () => Promise<T>,
  bytes: () => number | Promise<number>,
  { room, dataDirectory }: StateDisk,
): Promise<T> {
  for (let needed = (await bytes()) + SLACK_BYTES; ;) {
    using _wanted = room.want(needed);
    if ((await freeBytesAt(dataDirectory)) >= needed) return await write();
    await delay(AGAIN_MS);
    needed = (await bytes()) + SLACK_BYTES;
  }
}

/**
 * Asks for the space that LevelDB's own compactions lack, until they have caught up. At `none`, the rest of
 * the reserve file stays for elections and starts.
 */
export async function awaitCompactions(isBacklogged: () => boolean, { room }: StateDisk): Promise<void> {
  while (room.level !== "ample" && isBacklogged()) {
    using _wanted = room.want(room.level === "none" ? 0 : COMPACTION_BYTES);
    await delay(AGAIN_MS);
  }
}

/** The size of the table that LevelDB writes when it flushes or opens: its log's, and an index. */
export async function tableBytes(stateDirectory: string): Promise<number> {
  return Math.ceil(1.25 * (await sizeOfFiles(stateDirectory, ".log")));
}
