import { locks } from "node:worker_threads";

/** Runs `work` after all earlier work of that name, on any thread of this process. */
export async function inTurn<T>(name: string, work: () => Promise<T>): Promise<T> {
  return await locks.request(name, work);
}
