// Runs acts on other servers: a few at a time, by a deadline, while the client waits and this node leads.
import { PAUSE_ENDED } from "#lib/base/clock.ts";
import type { Act } from "#sdk/logical/effects/act.ts";
import type { ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { OutsideError } from "#sdk/logical/outside.ts";
import type { MountViews } from "#sdk/logical/view.ts";
import { ACT_MS, type ActConditions, type ActRunner } from "../model/outside-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { storedAt } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { Transaction } from "../state/transaction.ts";
import { type ConnectionSlots, DEFAULT_WIDTH } from "./connection-slots.ts";

const CLIENT_CHECK_MS = 250;

export interface ActsOptions
  extends Pick<CoreThread, "store" | "barrier" | "cache" | "status" | "logTimeMs" | "monotonicMs" | "pause"> {
  slots: ConnectionSlots;
  credentialsOf(transaction: Transaction, mount: OpenMount): ReadCredentials;
  holdReason(): string | undefined;
}

export class Acts implements ActRunner {
  readonly #options: ActsOptions;

  constructor(options: ActsOptions) {
    this.#options = options;
  }

  holdReason(): string | undefined {
    return this.#options.holdReason();
  }

  async run<T>(
    mount: OpenMount,
    where: Connection,
    work: (act: Act) => Promise<T>,
    conditions: ActConditions = {},
  ): Promise<T> {
    const held = this.holdReason();
    if (held !== undefined) throw new OutsideError("busy", held);
    const limits = new ActLimits(this.#options, conditions);
    const server = `${mount.entry.accessor}/${where.connection}`;
    try {
      const give = await this.#options.slots.take(server, where.width ?? DEFAULT_WIDTH, limits.signal);
      try {
        limits.begin();
        if (limits.signal.aborted) throw new OutsideError("busy", String(limits.signal.reason.message));
        // The engine may ignore the signal, and its server may never answer.
        return await Promise.race([work(this.#actOn(mount, limits)), limits.aborted]);
      } finally {
        give?.();
      }
    } finally {
      limits.end();
    }
  }

  #actOn(mount: OpenMount, limits: ActLimits): Act {
    const { store, barrier, cache, logTimeMs, credentialsOf } = this.#options;
    const now = (): Transaction => new Transaction({ store, barrier, nowMs: logTimeMs() });
    const views = (): MountViews => viewsOfMount(now(), storedAt(mount.entry), cache);
    return {
      signal: limits.signal,
      remainingMs: () => limits.remainingMs,
      get storage() {
        return views().storage;
      },
      get settings() {
        cache.refresh();
        return views().settings;
      },
      get credentials() {
        return credentialsOf(now(), mount);
      },
    };
  }
}

/** Aborts at the deadline, and when the client has left, or the node lost the lead or was sealed. */
class ActLimits {
  readonly #options: ActsOptions;
  #untilMs = Number.POSITIVE_INFINITY;
  readonly #act = new AbortController();
  readonly #watch = new AbortController();

  constructor(options: ActsOptions, { clientWaitsMs, isCleanup }: ActConditions) {
    this.#options = options;
    void this.#watchNode(isCleanup === true);
    if (!clientWaitsMs) return;
    void this.#watchClient(clientWaitsMs);
    // The wait for a slot counts towards the limit, since the client is waiting.
    this.#endAfter(Math.min(ACT_MS, clientWaitsMs()));
  }

  /** Called when the act has its slot. */
  begin(): void {
    if (this.#untilMs === Number.POSITIVE_INFINITY) this.#endAfter(ACT_MS);
  }

  get signal(): AbortSignal {
    return this.#act.signal;
  }

  get remainingMs(): number {
    return Math.max(0, this.#untilMs - this.#options.monotonicMs());
  }

  /** Rejects when the act is aborted. */
  get aborted(): Promise<never> {
    return new Promise((_, reject) => {
      const { signal } = this;
      const abort = (): void => reject(signal.reason);
      if (signal.aborted) abort();
      else signal.addEventListener("abort", abort, { once: true });
    });
  }

  /** Stops watching the client and the node. */
  end(): void {
    this.#watch.abort(PAUSE_ENDED);
  }

  #abort(reason: string): void {
    if (!this.#watch.signal.aborted) this.#act.abort(new OutsideError("timed out", reason));
  }

  #endAfter(ms: number): void {
    const { monotonicMs, pause } = this.#options;
    this.#untilMs = monotonicMs() + ms;
    const reason = `the server did not respond within ${Math.round(ms / 1000)} s`;
    void pause(ms, this.#watch.signal).then(() => this.#abort(reason));
  }

  async #watchNode(isCleanup: boolean): Promise<void> {
    const { status } = this.#options;
    const { signal } = this.#watch;
    const term = status.openLeaderTerm;
    while (!signal.aborted) {
      const seen = status.announcements;
      if (status.get("unsealed") !== 1)
        return this.#abort("this node was sealed before the server responded");
      if (!isCleanup && (term === undefined || status.openLeaderTerm !== term)) {
        return this.#abort("this node lost leadership before the server responded");
      }
      await status.changed(seen, signal);
    }
  }

  async #watchClient(waitsMs: () => number): Promise<void> {
    const { signal } = this.#watch;
    while (!signal.aborted) {
      if (waitsMs() <= 0) return this.#abort("the client disconnected before the server responded");
      await this.#options.pause(CLIENT_CHECK_MS, signal);
    }
  }
}
