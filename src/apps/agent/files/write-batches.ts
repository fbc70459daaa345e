// Groups the files that are rendered together, so that a command never sees a new certificate with the old
// key.
import { setTimeout as delay } from "node:timers/promises";

export class WriteBatch {
  readonly #writes: Promise<unknown>[] = [];
  readonly #commands = new Map<string, Promise<void>>();
  readonly #written: Promise<unknown>;

  /** @param closed resolves when no more writes are added */
  constructor(closed: Promise<void>) {
    this.#written = closed.then(() => Promise.allSettled(this.#writes));
  }

  add<Result>(write: Promise<Result>): Promise<Result> {
    this.#writes.push(write);
    return write;
  }

  /** Runs the command once per `key`, after all writes have finished or failed. */
  runAfterWrites(key: string, run: () => Promise<void>): Promise<void> {
    const command = this.#commands.get(key) ?? this.#written.then(run);
    this.#commands.set(key, command);
    return command;
  }
}

export class WriteBatches {
  #open: WriteBatch | undefined;

  current(): WriteBatch {
    // Templates that share a changed secret have already set their timers, which fire before this one.
    this.#open ??= new WriteBatch(
      delay(0).then(() => {
        this.#open = undefined;
      }),
    );
    return this.#open;
  }
}
