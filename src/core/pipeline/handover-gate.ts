// A leader aborts its external calls when it loses leadership, and their requests fail. Before a planned
// handover, it therefore finishes those that have begun, and leaves new ones to the next leader.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Attempt } from "./attempt.ts";

type Caller = Pick<Attempt, "request" | "progress">;

interface Closure {
  readonly emptied: PromiseWithResolvers<void>;
  readonly ended: PromiseWithResolvers<void>;
}

export class HandoverGate {
  /** By their progress, which all attempts of a request share. */
  readonly #inside = new Set<Caller["progress"]>();
  #closure: Closure | undefined;

  /** Precedes the commit of an effect's intent. @throws VaultError standby, once a closed gate reopens */
  async enter({ request, progress }: Caller): Promise<void> {
    // A sub-request cannot be resent on its own.
    if (this.#closure && request.depth === undefined && !this.#inside.has(progress)) {
      await this.#closure.ended.promise;
      throw new VaultError("standby", "this node is handing over its leadership");
    }
    this.#inside.add(progress);
  }

  leave({ progress }: Caller): void {
    if (this.#inside.delete(progress) && this.#inside.size === 0) this.#closure?.emptied.resolve();
  }

  /** Resolves when the requests that have entered are complete. */
  close(): Promise<void> {
    this.#closure ??= { emptied: Promise.withResolvers(), ended: Promise.withResolvers() };
    if (this.#inside.size === 0) this.#closure.emptied.resolve();
    return this.#closure.emptied.promise;
  }

  open(): void {
    this.#closure?.emptied.resolve();
    this.#closure?.ended.resolve();
    this.#closure = undefined;
  }
}
