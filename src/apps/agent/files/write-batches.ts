// Groups the files that are rendered together, so that a command never sees a new certificate with the old
// key.
import { setTimeout as delay } from "node:timers/promises";

export class WriteBatch {
  readonly #writes: Promise<unknown>[] = [];
  readonly #commands = new Map<string, Promise<void>>();
  readonly #written: Promise<unknown>;
  /** Never rejects. */
  #lastCommand: Promise<unknown> = Promise.resolve();

  /** @param closed resolves when no more writes are added */
  constructor(closed: Promise<void>) {
    this.#written = closed.then(() => Promise.all(this.#writes));
  }

  /** Settles after all writes of the batch have finished or failed, in the order of the calls. */
  async add<Result>(write: Promise<Result>): Promise<Result> {
    this.#writes.push(write.catch(() => undefined));
    await this.#written;
    return await write;
  }

  /** Runs the command once per `key`, after the previous one: it may need that result. */
  runCommand(key: string, run: () => Promise<void>): Promise<void> {
    const known = this.#commands.get(key);
    if (known !== undefined) return known;
    const command = this.#lastCommand.then(run);
    this.#commands.set(key, command);
    this.#lastCommand = command.catch(() => undefined);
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
