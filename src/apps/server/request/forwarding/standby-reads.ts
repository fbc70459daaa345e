// Reads that a standby serves itself. It gets the commit index from the leader, once for all waiting reads,
// and waits until its state has reached it (Raft thesis, section 6.4). In case of doubt the leader serves the
// read.
import type { CoreResponse } from "#core/model/core-response.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";

export interface StandbyReadsOptions {
  /** This node is unsealed, follows a verified leader, and can write audit entries. */
  readonly isReady: () => boolean;
  /** Whether the path declares the operation as read-only. */
  readonly isRead: (request: Request) => boolean;
  /** Settles once the state is as recent as the leader's was. `false`: this could not be confirmed. */
  readonly gate: () => MaybePromise<boolean>;
  /** The age of the state while no leader is reachable and stale reads are allowed. */
  readonly staleMs: () => number | undefined;
  readonly countStale: (outcome: "served" | "rejected") => void;
  readonly knowsLeader: () => boolean;
  readonly nowMs: () => number;
  /** Increases when a replacement of the whole state starts, and when it ends. */
  readonly generation: () => number;
  /** `undefined`: only the leader can serve it. @throws VaultError */
  readonly serve: (request: Request) => Promise<CoreResponse | undefined>;
  /** Called with unexpected errors, which are faults of this node. */
  readonly failed: (error: unknown) => void;
}

/**
 * Errors that depend only on the request and the state, or a lack of memory for the response, which the
 * leader's would need too. After any other, the leader retries the read.
 */
const FINAL: ReadonlySet<ErrorCode> = new Set(["invalid_request", "not_found", "too_many_requests"]);

const ONLY_READS =
  "local node not active but active cluster node not found: until there is one, this node serves only reads that it can authorize";

/** After a read that timed out, the next ones are forwarded to the leader immediately. */
const PAUSE_MS = 1000;

export class StandbyReads {
  readonly #options: StandbyReadsOptions;
  /** A request that waits for a leader comes here repeatedly, but must be counted and audited once. */
  readonly #declined = new WeakSet<Request>();
  #pausesUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: StandbyReadsOptions) {
    this.#options = options;
  }

  /** @returns undefined when the leader is to serve the request @throws VaultError */
  respond(request: Request): MaybePromise<CoreResponse | undefined> {
    const { isReady, isRead, nowMs } = this.#options;
    const stale = this.respondStale(request);
    if (stale) return stale;
    if (nowMs() < this.#pausesUntilMs || !isReady() || isForLeader(request)) return undefined;
    return isRead(request) ? this.#read(request) : undefined;
  }

  /**
   * Serves a read from unconfirmed state, if that is allowed now. Other requests then do not wait for a
   * leader that has been absent for longer than an election takes. @throws VaultError
   */
  respondStale(request: Request): Promise<CoreResponse | undefined> | undefined {
    const ageMs = this.#options.staleMs();
    return ageMs === undefined ? undefined : this.#readStale(request, ageMs);
  }

  async #read(request: Request): Promise<CoreResponse | undefined> {
    const { gate, nowMs } = this.#options;
    const before = this.#options.generation();
    if (await gate()) return await this.#serve(request, before);
    this.#pausesUntilMs = nowMs() + PAUSE_MS;
    return undefined;
  }

  async #readStale(request: Request, ageMs: number): Promise<CoreResponse | undefined> {
    const { isRead, knowsLeader } = this.#options;
    if (!isForLeader(request) && isRead(request) && !this.#declined.has(request)) {
      const result = await this.#serveStale(asStale(request, ageMs));
      if (result) return result;
      this.#declined.add(request);
    }
    if (knowsLeader()) return undefined;
    throw new VaultError("no_leader", ONLY_READS);
  }

  async #serveStale(request: Request): Promise<CoreResponse | undefined> {
    const { generation, countStale } = this.#options;
    const age = { Age: String(request.staleSeconds) };
    let result: CoreResponse | undefined;
    try {
      result = await this.#serve(request, generation());
      return result && { ...result, headers: { ...result.headers, ...age } };
    } catch (error) {
      // With the age, a client can tell that another node may know better.
      const { code, message, data, warnings, headers } = error as VaultError;
      throw new VaultError(code, message, { data, warnings, headers: { ...headers, ...age } });
    } finally {
      countStale(result ? "served" : "rejected");
    }
  }

  /** @param before the generation from which on the state has to be the same */
  async #serve(request: Request, before: number): Promise<CoreResponse | undefined> {
    const { generation, serve, failed } = this.#options;
    try {
      const result = await serve(request);
      // While a snapshot replaces the state, a thread may have read some records before and others after.
      return generation() === before ? result : undefined;
    } catch (error) {
      if (!(error instanceof VaultError)) failed(error);
      else if (FINAL.has(error.code) && generation() === before) throw error;
      return undefined;
    }
  }
}

export function asStale(request: Request, ageMs: number): Request {
  return { ...request, staleSeconds: Math.ceil(ageMs / 1000) };
}

/** A wrapped response has to be stored. Clients of Vault Enterprise ask for the leader by a header. */
function isForLeader({ headers, rawBody, wrapTtlSeconds }: Request): boolean {
  return (
    rawBody !== undefined ||
    wrapTtlSeconds !== undefined ||
    headers.get("x-vault-forward") === "active-node" ||
    headers.get("x-vault-no-request-forwarding") !== undefined
  );
}
