// Notices that the data directory was emptied or unmounted. The node's open files still work then, so it
// would keep acknowledging writes that a restart loses, and count toward the cluster's failure tolerance.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

const CHECK_MS = 2000;

/** Call after node.json was created. @param fail stops the node */
export function watchForEmptying(
  dataDirectory: string,
  fail: (reason: string) => void,
  everyMs = CHECK_MS,
): Disposable {
  const closing = new AbortController();
  const { signal } = closing;
  const watch = async (): Promise<void> => {
    do await delay(everyMs, undefined, { ref: false });
    while (!signal.aborted && !(await isEmptied(dataDirectory)));
    if (signal.aborted) return;
    fail(
      `the data directory ${dataDirectory} was emptied or unmounted while this node was running: restart it with its volume, or empty to join as a new node. If no other node has the data, restore a snapshot`,
    );
  };
  void watch();
  return { [Symbol.dispose]: () => closing.abort() };
}

/** Requires both signs: a joining node deletes its own log, and a node with a log still has its data. */
export async function isEmptied(dataDirectory: string): Promise<boolean> {
  const names = await namesIn(dataDirectory);
  if (names === undefined || names.includes("node.json")) return false;
  return (await namesIn(join(dataDirectory, "log")))?.length === 0;
}

/** @returns `undefined` after an error that proves nothing, such as too many open files */
function namesIn(directory: string): Promise<string[] | undefined> {
  return readdir(directory).catch(({ code }: NodeJS.ErrnoException) => (code === "ENOENT" ? [] : undefined));
}
