// A server of several replicas that share an address, for engines that make accounts. Its model, one for each engine, says what it answers;
// what goes wrong between the replicas and on the way is the same for all.
import { EgressError } from "#sdk/logical/egress.ts";
import type { TestClock } from "#test/core-harness/test-clock.ts";

/** What a replica knows, by name. Accounts are below `account/`. */
export type Things = Map<string, unknown>;
export const ACCOUNT = "account/";
export const account = (name: unknown) => `${ACCOUNT}${name}`;
const accountsIn = (things: Things) => [...things].filter(([key]) => key.startsWith(ACCOUNT));
export const namesIn = (things: Things) => accountsIn(things).map(([key]) => key.slice(ACCOUNT.length));
export const contentsIn = (things: Things) => accountsIn(things).map(([, content]) => content);

export interface Faults {
  /** When the other replicas hear of a change. */
  lagMs: number;
  /** Which replica answers the next call. */
  route(): number;
  /** Which replica is asked to delete an account. Default: as `route` says. */
  deletesAt: number | undefined;
  /** Accounts are never deleted. */
  keepsAccounts: boolean;
  /** Whether it does not want the next change. */
  rejects(): boolean;
  /** How long the request and the response to it travel. */
  delaysMs(): readonly [request: number, answer: number];
  /** The response to what has changed something is lost. */
  losesResponse(): boolean;
  isUnreachable(): boolean;
}

export const WELL: Faults = {
  lagMs: 0,
  route: () => 0,
  deletesAt: undefined,
  keepsAccounts: false,
  rejects: () => false,
  delaysMs: () => [0, 0],
  losesResponse: () => false,
  isUnreachable: () => false,
};

export interface Call<T> {
  /** What a replica that knows these things answers. */
  respond(things: Things): T;
  /** What it answers to a change that it does not want. */
  reject(): T;
  /** The first replica executes it, whichever is asked. */
  isForLeader?: boolean;
  /** Default 10 s, as for the real way out. */
  timeoutMs?: number | undefined;
  signal?: AbortSignal | undefined;
}

interface Change {
  readonly atMs: number;
  readonly replica: number;
  readonly key: string;
  /** `undefined`: deleted. */
  readonly value: unknown;
}

const REPLICAS = 2;
const TIMEOUT_MS = 10_000;

export class Counterpart {
  faults: Faults = WELL;
  /** When it has refused to delete an account. */
  readonly rejectedAtMs: number[] = [];
  /** How often it was asked for anything, and how many of these questions wait. */
  asked = 0;
  waiting = 0;
  readonly #clock: TestClock;
  readonly #replicas: Things[];
  #changes: Change[] = [];

  constructor(clock: TestClock, first: Things) {
    this.#clock = clock;
    this.#replicas = Array.from({ length: REPLICAS }, () => new Map(structuredClone(first)));
  }

  /** On any replica, now or as soon as it hears of them. */
  get accounts(): string[] {
    this.#replicate();
    const coming = this.#changes.filter(({ value }) => value !== undefined).map(({ key }) => key);
    const known = this.#replicas.flatMap((things) => [...things.keys()]);
    return [...new Set([...known, ...coming])].filter((key) => key.startsWith(ACCOUNT));
  }

  /** An operator deletes all accounts manually. */
  loseAccounts(): void {
    for (const things of this.#replicas)
      for (const key of things.keys()) if (key.startsWith(ACCOUNT)) things.delete(key);
  }

  /** An operator changes all replicas. `undefined` deletes. */
  set(key: string, value: unknown): void {
    for (const things of this.#replicas) {
      if (value === undefined) things.delete(key);
      else things.set(key, value);
    }
  }

  /** At the first replica. */
  get(key: string): unknown {
    this.#replicate();
    return this.#replicas[0]?.get(key);
  }

  /** Whether all replicas have this text somewhere, such as a password. */
  knows(text: string): boolean {
    this.#replicate();
    return this.#replicas.every((things) => JSON.stringify([...things.values()]).includes(text));
  }

  async ask<T>(call: Call<T>): Promise<T> {
    const { signal, timeoutMs = TIMEOUT_MS } = call;
    this.asked++;
    this.waiting++;
    const patience = new AbortController();
    const giveUp = this.#clock.pause(timeoutMs, patience.signal).then(() => {
      throw new EgressError("timed out", "the server did not respond in time");
    });
    giveUp.catch(() => undefined);
    const aborted = new Promise<never>((_, reject) => {
      const abort = () => reject(signal?.reason);
      if (signal?.aborted) abort();
      else signal?.addEventListener("abort", abort, { once: true });
    });
    aborted.catch(() => undefined);
    try {
      return await Promise.race([this.#travel(call), giveUp, aborted]);
    } finally {
      patience.abort();
      this.waiting--;
    }
  }

  async #travel<T>(call: Call<T>): Promise<T> {
    if (this.faults.isUnreachable()) throw new EgressError("unreachable", "the connection was refused");
    const [requestMs, responseMs] = this.faults.delaysMs();
    if (requestMs > 0) await this.#clock.pause(requestMs);
    const { response, hasChanged } = this.#execute(call);
    if (responseMs > 0) await this.#clock.pause(responseMs);
    if (hasChanged && this.faults.losesResponse())
      throw new EgressError("unusable answer", "the server has closed the connection");
    return response;
  }

  #execute<T>(call: Call<T>): { response: T; hasChanged: boolean } {
    this.#replicate();
    const { route, deletesAt, keepsAccounts, rejects } = this.faults;
    const first = this.#tried(call, call.isForLeader ? 0 : route() % REPLICAS);
    const isMisled = first.deletesAccount && deletesAt !== undefined && !call.isForLeader;
    const { at, response, changed, after, deletesAccount } = isMisled ? this.#tried(call, deletesAt) : first;
    if (deletesAccount && keepsAccounts) {
      this.rejectedAtMs.push(this.#clock.logTimeMs());
      return { response: call.reject(), hasChanged: false };
    }
    if (changed.length > 0 && rejects()) return { response: call.reject(), hasChanged: false };
    this.#replicas[at] = after;
    const atMs = this.#clock.monotonicMs() + this.faults.lagMs;
    for (const replica of this.#replicas.keys())
      if (replica !== at)
        for (const key of changed) this.#changes.push({ atMs, replica, key, value: after.get(key) });
    return { response, hasChanged: changed.length > 0 };
  }

  #tried<T>(call: Call<T>, at: number) {
    const before = this.#replicas[at] ?? new Map();
    const after: Things = structuredClone(before);
    const response = call.respond(after);
    const isSame = (key: string) => JSON.stringify(before.get(key)) === JSON.stringify(after.get(key));
    const changed = [...new Set([...before.keys(), ...after.keys()])].filter((key) => !isSame(key));
    const deletesAccount = changed.some((key) => key.startsWith(ACCOUNT) && !after.has(key));
    return { at, response, changed, after, deletesAccount };
  }

  #replicate(): void {
    const nowMs = this.#clock.monotonicMs();
    const due = this.#changes.filter(({ atMs }) => atMs <= nowMs);
    this.#changes = this.#changes.filter(({ atMs }) => atMs > nowMs);
    for (const { replica, key, value } of due) {
      const things = this.#replicas[replica];
      if (value === undefined) things?.delete(key);
      else things?.set(key, value);
    }
  }
}
