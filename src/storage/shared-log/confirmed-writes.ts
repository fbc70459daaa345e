// Conditional writes with a known outcome. After a lost connection, a write may have been executed or may
// still be executed later. So it is repeated until the store responds. If its condition then fails, the
// stored value is compared: values of different nodes always differ, so equal bytes prove that an earlier
// attempt succeeded.
import { sameBytes } from "#lib/base/bytes.ts";
import type { SharedStore, StoreRecord } from "./shared-store.ts";

export interface ConfirmedWriteOptions {
  readonly store: Pick<SharedStore, "get" | "create" | "replace">;
  /** Waits after an error. @returns whether to repeat a write that began at `sinceMs` */
  readonly mayRepeat: (error: unknown, sinceMs: number) => Promise<boolean>;
  readonly responded: () => void;
  readonly nowMs: () => number;
}

export class UncertainWriteError extends Error {}

/** The store no longer has a record that it had: a database was restored, or has lost its last commits. */
export class LostRecordError extends Error {}

export class ConfirmedWrites {
  readonly #options: ConfirmedWriteOptions;

  constructor(options: ConfirmedWriteOptions) {
    this.#options = options;
  }

  /**
   * Writes if the key does not exist. @throws UncertainWriteError; LostRecordError if `after` is not there,
   * perhaps after the write
   */
  async create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    const { store } = this.#options;
    let isLost = false;
    const isDone = await this.#confirmed(key, value, async () => {
      const isWritten = await store.create(key, value, after);
      isLost = !isWritten && after !== undefined && !isSame(await store.get(after.key), after.value);
      return isWritten;
    });
    if (isLost) throw new LostRecordError(`the store has lost ${after?.key}`);
    return isDone;
  }

  /** @throws UncertainWriteError */
  replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    return this.#confirmed(key, value, () => this.#options.store.replace(key, before, value));
  }

  async #confirmed(key: string, value: Uint8Array, write: () => Promise<boolean>): Promise<boolean> {
    const { store, mayRepeat, responded, nowMs } = this.#options;
    const sinceMs = nowMs();
    for (;;) {
      try {
        const isDone = await write();
        responded();
        if (isDone) return true;
        return isSame(await store.get(key), value);
      } catch (error) {
        if (!(await mayRepeat(error, sinceMs))) {
          throw new UncertainWriteError("the store did not respond in time", { cause: error });
        }
      }
    }
  }
}

function isSame(found: Uint8Array | undefined, value: Uint8Array): boolean {
  return found !== undefined && sameBytes(found, value);
}
