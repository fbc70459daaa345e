// Orders the handles of one LevelDB directory across requests and threads. All of them use the block cache of
// the first, which frees it when it closes, so the process would crash unless the first closes last.
import { locks } from "node:worker_threads";
import { inTurn } from "../disk/in-turn.ts";

type Release = () => Promise<void>;

const RETRY_MS = 500;

/** If other handles are open, `close` of the first one returns at once and finishes in the background. */
export async function openShared<Handle extends { close(): Promise<void> }>(
  directory: string,
  open: () => Promise<Handle>,
): Promise<{ readonly handle: Handle; readonly close: Release }> {
  const turn = `level turn ${directory}`;
  const others = `level others ${directory}`;
  const { handle, isFirst, release } = await inTurn(turn, async () => {
    const first = await acquire(`level first ${directory}`, "exclusive");
    const held = first ?? (await acquire(others, "shared"));
    const opened = await open().catch(async (error: unknown) => {
      await held?.();
      throw error;
    });
    return { handle: opened, isFirst: first !== undefined, release: held };
  });
  const close = (): Promise<void> =>
    inTurn(turn, async () => {
      if (!isFirst || (await locks.request(others, { ifAvailable: true }, (lock) => lock !== null)))
        await handle.close().finally(release);
      else setTimeout(() => void close().catch(() => {}), RETRY_MS).unref();
    });
  return { handle, close };
}

/** @returns undefined if the lock is taken */
function acquire(name: string, mode: "shared" | "exclusive"): Promise<Release | undefined> {
  const acquired = Promise.withResolvers<Release | undefined>();
  const done = Promise.withResolvers<void>();
  const released: Promise<void> = locks.request(name, { mode, ifAvailable: true }, async (lock) => {
    if (!lock) return acquired.resolve(undefined);
    acquired.resolve(() => {
      done.resolve();
      return released;
    });
    await done.promise;
  });
  released.catch(acquired.reject);
  return acquired.promise;
}
