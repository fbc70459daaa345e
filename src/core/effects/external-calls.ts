// Runs external calls with a concurrency limit and a deadline, while the client waits and this node leads.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import type { ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import {
  EXTERNAL_CALL_MS,
  type ExternalCallConditions,
  type ExternalCallRunner,
  SLOW_CREATION_MS,
} from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { storedAt } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { Transaction } from "../state/transaction.ts";
import { type ConnectionSlots, DEFAULT_WIDTH } from "./connection-slots.ts";

const CLIENT_CHECK_MS = 250;

export interface ExternalCallsOptions
  extends Pick<CoreThread, "store" | "barrier" | "cache" | "status" | "logTimeMs" | "monotonicMs" | "pause"> {
  slots: ConnectionSlots;
  credentialsOf(transaction: Transaction, mount: OpenMount): ReadCredentials;
  holdReason(): string | undefined;
}

export class ExternalCalls implements ExternalCallRunner {
  readonly #options: ExternalCallsOptions;

  constructor(options: ExternalCallsOptions) {
    this.#options = options;
  }

  holdReason(): string | undefined {
    return this.#options.holdReason();
  }

  async run<T>(
    mount: OpenMount,
    where: Connection,
    work: (externalCall: ExternalCall) => Promise<T>,
    conditions: ExternalCallConditions = {},
  ): Promise<T> {
    const held = this.holdReason();
    if (held !== undefined) throw new EgressError("busy", held);
    const limits = new ExternalCallLimits(this.#options, conditions);
    const server = `${mount.entry.accessor}/${where.connection}`;
    const { slots } = this.#options;
    const { turn, clientWaitsMs } = conditions;
    const usualMs = clientWaitsMs && mount.engine.awaitsReplication ? SLOW_CREATION_MS : EXTERNAL_CALL_MS;
    const endTurn = turn === undefined ? undefined : await slots.takeTurn(`${server} ${turn}`, limits.signal);
    try {
      const give = await slots.take(
        server,
        where.width ?? DEFAULT_WIDTH,
        limits.signal,
        conditions.slowGroup,
      );
      try {
        limits.begin(conditions.timeoutMs ?? usualMs, clientWaitsMs);
        // The engine may ignore the signal, and the external system may never respond.
        return await Promise.race([work(this.#createCall(mount, limits)), limits.aborted]);
      } finally {
        give?.();
      }
    } finally {
      endTurn?.();
      limits.end();
    }
  }

  #createCall(mount: OpenMount, limits: ExternalCallLimits): ExternalCall {
    const { store, barrier, cache, logTimeMs, credentialsOf } = this.#options;
    const now = (): Transaction => new Transaction({ store, barrier, nowMs: logTimeMs() });
    const views = (): MountViews => viewsOfMount(now(), storedAt(mount.entry), cache);
    return {
      signal: limits.signal,
      remainingMs: () => limits.remainingMs,
      get storage() {
        return views().storage;
      },
      get cachedStorage() {
        cache.refresh();
        return views().cachedStorage;
      },
      get credentials() {
        return credentialsOf(now(), mount);
      },
    };
  }
}

/** Aborts at the deadline, and when the client disconnects or the node loses leadership or is sealed. */
class ExternalCallLimits {
  readonly #options: ExternalCallsOptions;
  #untilMs = Number.POSITIVE_INFINITY;
  readonly #externalCall = new AbortController();
  readonly #watch = new AbortController();

  constructor(options: ExternalCallsOptions, { clientWaitsMs, isCleanup, stopped }: ExternalCallConditions) {
    this.#options = options;
    const stop = (): void => this.#abort("this node stopped its tasks before the server responded");
    if (stopped?.aborted) stop();
    stopped?.addEventListener("abort", stop, { signal: this.#watch.signal });
    void this.#watchNode(isCleanup === true);
    if (clientWaitsMs) void this.#watchClient(clientWaitsMs);
  }

  /** Starts the timeout. @throws EgressError if the wait for a slot has outlasted the client or the leader */
  begin(timeoutMs: number, clientWaitsMs: (() => number) | undefined): void {
    const ms = Math.min(timeoutMs, clientWaitsMs?.() ?? timeoutMs);
    if (ms <= 0) throw new EgressError("busy", "the request ended before a connection was free");
    if (this.signal.aborted) throw new EgressError("busy", String(this.signal.reason.message));
    this.#abortAfter(ms);
  }

  get signal(): AbortSignal {
    return this.#externalCall.signal;
  }

  get remainingMs(): number {
    return Math.max(0, this.#untilMs - this.#options.monotonicMs());
  }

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
    this.#watch.abort(PAUSE_ABORTED);
  }

  #abort(reason: string): void {
    if (!this.#watch.signal.aborted) this.#externalCall.abort(new EgressError("timed out", reason));
  }

  #abortAfter(ms: number): void {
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
