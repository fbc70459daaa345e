// Mutual exclusion across the threads of a process, based on Node's Web Locks.
import { setTimeout } from "node:timers/promises";
import { getEnvironmentData, locks, setEnvironmentData } from "node:worker_threads";
import { crc32 } from "node:zlib";

const TURNS = "coffer turns";
/** Far more than the turns that are held at one time. */
const CELLS = 1024;

/** Runs `work` after all earlier work of that name, on any thread of this process. */
export async function inTurn<T>(name: string, work: () => Promise<T>): Promise<T> {
  // Waiting for a lock does not keep the event loop alive, so an otherwise idle thread would exit.
  const keepAlive = setInterval(() => {}, 60_000);
  // The callback must not throw synchronously: Node would never release the lock.
  return await locks.request(name, () => {
    clearInterval(keepAlive);
    return alone(name, work);
  });
}

/** Holds a lock until it is disposed. The name must be unique, so that nothing competes for it. */
export function holdLock(name: string): Promise<Disposable> {
  return new Promise((held) => {
    void locks.request(name, () => new Promise<void>((release) => held({ [Symbol.dispose]: release })));
  });
}

/** Whether any thread of this process holds the lock. */
export function isLockHeld(name: string): Promise<boolean> {
  return locks.request(name, { ifAvailable: true }, (lock) => lock === null);
}

/** Node 26 can grant an exclusive lock to two threads that request it at the same moment. */
async function alone<T>(name: string, work: () => Promise<T>): Promise<T> {
  const cells = shareTurns();
  const hash = crc32(name);
  const [at, mark] = [hash % CELLS, hash | 1];
  let holder = Atomics.compareExchange(cells, at, 0, mark);
  // A turn with another name in the same cell is not awaited, because turns can be nested.
  while (holder === mark) {
    await setTimeout(1);
    holder = Atomics.compareExchange(cells, at, 0, mark);
  }
  try {
    return await work();
  } finally {
    if (holder === 0) Atomics.store(cells, at, 0);
  }
}

/** Call before starting a thread that takes turns, so that it inherits these cells. */
export function shareTurns(): Int32Array {
  if (!getEnvironmentData(TURNS))
    setEnvironmentData(TURNS, new Int32Array(new SharedArrayBuffer(CELLS * Int32Array.BYTES_PER_ELEMENT)));
  return getEnvironmentData(TURNS) as Int32Array;
}
