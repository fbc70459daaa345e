// Reads that a standby serves itself. It gets the commit index from the leader, once for all waiting reads,
// and waits until its state has reached it (Raft thesis, section 6.4). In case of doubt the leader serves the
// read.
import type { CoreResponse } from "#core/model/core-response.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { faultText } from "#lib/http/app.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ForwardingNode } from "./forwarding-node.ts";

type Node = Pick<ForwardingNode, "thread" | "data" | "parts" | "links" | "confirmed">;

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
  readonly #node: Node;
  /** A request that waits for a leader comes here repeatedly, but must be counted and audited once. */
  readonly #declined = new WeakSet<Request>();
  #pausesUntilMs = Number.NEGATIVE_INFINITY;

  constructor(node: Node) {
    this.#node = node;
  }

  /** @returns undefined when the leader is to serve the request @throws VaultError */
  respond(request: Request): MaybePromise<CoreResponse | undefined> {
    const { data, thread, links, parts } = this.#node;
    const stale = this.respondStale(request);
    if (stale) return stale;
    if (!data.readsOnStandbys || thread.clock.monotonicMs() < this.#pausesUntilMs) return undefined;
    if (links.leader?.isRedirectOnly !== false || thread.status.get("auditBlocked") !== 0) return undefined;
    return !isForLeader(request) && parts.paths.isReadOfAnyNode(request) ? this.#read(request) : undefined;
  }

  /**
   * Serves a read from unconfirmed state, if that is allowed now. Other requests then do not wait for a
   * leader that has been absent for longer than an election takes. @throws VaultError
   */
  respondStale(request: Request): Promise<CoreResponse | undefined> | undefined {
    const ageMs = this.#node.confirmed.staleMs;
    return ageMs === undefined ? undefined : this.#readStale(request, ageMs);
  }

  /** Increases when a replacement of the whole state starts, and when it ends. */
  get #generation(): number {
    return this.#node.thread.status.get("generation");
  }

  async #read(request: Request): Promise<CoreResponse | undefined> {
    const { consensus, clock } = this.#node.thread;
    const before = this.#generation;
    if (await consensus.followerGate()) return await this.#serve(request, before);
    this.#pausesUntilMs = clock.monotonicMs() + PAUSE_MS;
    return undefined;
  }

  async #readStale(request: Request, ageMs: number): Promise<CoreResponse | undefined> {
    const { thread, parts } = this.#node;
    if (!isForLeader(request) && parts.paths.isReadOfAnyNode(request) && !this.#declined.has(request)) {
      const result = await this.#serveStale(asStale(request, ageMs));
      if (result) return result;
      this.#declined.add(request);
    }
    if (thread.status.get("leader") !== 0) return undefined;
    throw new VaultError("no_leader", ONLY_READS);
  }

  async #serveStale(request: Request): Promise<CoreResponse | undefined> {
    const age = { Age: String(request.staleSeconds) };
    let result: CoreResponse | undefined;
    try {
      result = await this.#serve(request, this.#generation);
      return result && { ...result, headers: { ...result.headers, ...age } };
    } catch (error) {
      // With the age, a client can tell that another node may know better.
      const { code, message, data, warnings, headers } = error as VaultError;
      throw new VaultError(code, message, { data, warnings, headers: { ...headers, ...age } });
    } finally {
      this.#node.links.meter.staleRead(result ? "served" : "rejected");
    }
  }

  /** @param before the generation from which on the state has to be the same */
  async #serve(request: Request, before: number): Promise<CoreResponse | undefined> {
    const { parts, thread } = this.#node;
    try {
      const result = await parts.pipeline.readAsFollower(request);
      // While a snapshot replaces the state, a thread may have read some records before and others after.
      return this.#generation === before ? result : undefined;
    } catch (error) {
      if (!(error instanceof VaultError))
        thread.logger.error("a read failed on this standby; forwarding it to the leader", {
          error: faultText(error),
        });
      else if (FINAL.has(error.code) && this.#generation === before) throw error;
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
