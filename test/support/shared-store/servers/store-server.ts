// A store that nodes share, as a real server that a test can break.
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SmallDisks } from "#apps/chaos/local/small-disks.ts";

export interface StoreServer extends AsyncDisposable {
  readonly port: number;
  /** The configuration of a node that reaches it at `port`. */
  readonly storage: (port: number) => string;
  readonly kill: () => Promise<void>;
  readonly startAgain: () => Promise<void>;
  /** Writes find no room from now on. Absent: this machine cannot do that. */
  readonly fill?: () => Promise<void>;
  /** There is room again, as an operator makes it. */
  readonly clear?: () => Promise<void>;
}

interface StartedServer extends AsyncDisposable {
  readonly port: number;
  readonly hasEnded: boolean;
  kill(): Promise<void>;
  startAgain(): Promise<void>;
}

/** A server whose data lie on a disk of their own, which can be full. */
export async function onSmallDisk(
  start: () => Promise<StartedServer>,
  storage: StoreServer["storage"],
): Promise<StoreServer> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-store-disk-"));
  const disk = join(folder, "disk");
  const disks = new SmallDisks(folder, ["disk"]);
  // Databases run as users of their own.
  chmodSync(folder, 0o755);
  chmodSync(disk, 0o1777);
  const server = await withTemporaryFiles(disk, start);
  const startAgain = async (): Promise<void> => {
    if (server.hasEnded) await server.startAgain();
  };
  return {
    port: server.port,
    storage,
    kill: () => server.kill(),
    startAgain,
    ...(disks.areMounted && {
      fill: async () => disks.fill(disk),
      // Some servers end when they have no room.
      clear: async () => {
        disks.clear(disk);
        await startAgain();
      },
    }),
    async [Symbol.asyncDispose]() {
      await server[Symbol.asyncDispose]();
      disks[Symbol.dispose]();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function withTemporaryFiles<T>(folder: string, start: () => Promise<T>): Promise<T> {
  const before = process.env.TMPDIR;
  process.env.TMPDIR = folder;
  try {
    return await start();
  } finally {
    if (before === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = before;
  }
}
