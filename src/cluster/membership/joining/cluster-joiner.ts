// Joins this node to a cluster, on request (sys/storage/raft/join) or by configuration (retry_join).
import { setTimeout as delay } from "node:timers/promises";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { ApiError } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import { isSealedNode, JOIN_TIMEOUT_MS, type JoinChallenge, JoinClient, reasonOf } from "./join-client.ts";
import type { Acceptance, JoinRequest } from "./join-protocol.ts";
import type { AutoJoin, JoiningPort, JoinTarget } from "./join-target.ts";

/** Opens what the cluster's seal has wrapped; the caller wipes the secret. @throws VaultError */
export type OpenSecret = (sealed: Uint8Array) => Promise<Secret>;

interface JoinSeal {
  /** The node waits for unseal keys to join with, or for the state of the cluster that admitted it. */
  readonly isJoining: boolean;
  /** Opens the secret with the configured seal. */
  readonly openJoinSecret: OpenSecret;
  /** Unseal keys that are entered from now on complete the join. */
  pendJoin(join: {
    readonly config: {
      readonly type: string;
      readonly shares: number;
      readonly threshold: number;
      readonly initialisedAtMs: number;
    };
    complete(open: OpenSecret): Promise<void>;
  }): void;
}

export interface ClusterJoinerOptions {
  readonly sealType: string;
  readonly seal: () => JoinSeal;
  readonly request: () => Omit<JoinRequest, "isNonVoter">;
  readonly isInitialized: () => boolean;
  /** @throws VaultError when the node was removed from its cluster */
  readonly requireMember: () => void;
  /** Records that a cluster admitted this node. Resolves when that is durable. */
  readonly accepted: (acceptance: Acceptance) => Promise<void>;
  /** On a member: looks for its own cluster at the target. @throws VaultError when it is not found */
  readonly rejoin: (target: JoinTarget) => Promise<true>;
  /** @returns API addresses of members */
  readonly findMembers: (search: AutoJoin) => Promise<readonly string[]>;
  /** How long `joinNow` tries; 4 s by default. */
  readonly maxWaitMs?: number;
  readonly logger: Logger;
}

/** Backoff between two rounds of attempts. */
const ROUNDS: Backoff = { firstMs: 250, maxMs: 5000, factor: 1.5 };
const DEFAULT_MAX_WAIT_MS = 4000;
const TIMEOUTS: Backoff = { firstMs: JOIN_TIMEOUT_MS, maxMs: 40_000 };
const POLL_MS = 100;
/** Nodes that start together are not all reachable immediately, so early failures log no warning. */
const STARTUP_MS = 15_000;
const NOT_STARTED_CODES = new Set(["ECONNREFUSED", "ECONNRESET", "ENOTFOUND", "EAI_AGAIN"]);

export class ClusterJoiner implements Pick<JoiningPort, "join"> {
  readonly #options: ClusterJoinerOptions;
  #isRetrying = false;
  #isClosed = false;
  #endPause: () => void = () => {};
  #startedAtMs = 0;
  #hasJoined = false;
  /** By address. Asked once: an extra request in each round could keep a round-robin on the same node. */
  readonly #isSelf = new Map<string, boolean>();
  /** Rounds of attempts that lasted as long as the timeout. Each lengthens it. */
  #slowRounds = 0;
  /** Why the last attempt failed, and how long the pause after it is. */
  #lastFailure = { reason: "", pauseMs: 0 };

  constructor(options: ClusterJoinerOptions) {
    this.#options = options;
  }

  async join(target: JoinTarget): Promise<boolean> {
    const { isInitialized, requireMember } = this.#options;
    requireMember();
    if (isInitialized()) return this.#options.rejoin(target);
    if (target.leaderApiAddr === "" && !target.autoJoin) {
      throw new VaultError("invalid_request", "leader_api_addr or auto_join: one of them is required");
    }
    try {
      await this.#attempt(target);
      return true;
    } catch (error) {
      if (!target.retries) throw rejectionOf(error);
      this.retry([target]);
      return false;
    }
  }

  /** Tries the targets in turn, in the background, until the node belongs to a cluster. */
  retry(targets: readonly JoinTarget[]): void {
    if (this.#isRetrying || targets.length === 0) return;
    this.#isRetrying = true;
    void this.#rounds(targets).finally(() => {
      this.#isRetrying = false;
    });
  }

  /**
   * Retries immediately, because an operator is entering unseal keys. Several attempts may be needed if the
   * cluster's first node was unsealed a moment ago.
   * @throws VaultError when the node still belongs to no cluster after `maxWaitMs`
   */
  async joinNow(): Promise<void> {
    const deadlineMs = performance.now() + (this.#options.maxWaitMs ?? DEFAULT_MAX_WAIT_MS);
    while (this.#isRetrying && !this.#isDone) {
      if (performance.now() > deadlineMs) {
        const { reason, pauseMs } = this.#lastFailure;
        const seconds = Math.ceil(pauseMs / 1000);
        throw new VaultError(
          "invalid_request",
          `this node has not joined a cluster yet, and retries in ${seconds} s: ${reason}`,
        );
      }
      this.#endPause();
      await delay(POLL_MS);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#endPause();
  }

  get #isDone(): boolean {
    const { isInitialized, seal } = this.#options;
    return this.#isClosed || isInitialized() || seal().isJoining;
  }

  async #rounds(targets: readonly JoinTarget[]): Promise<void> {
    const logged = new Map<string, string>();
    const addresses = targets.map(({ leaderApiAddr }) => leaderApiAddr || "auto_join").join(", ");
    if (!this.#isDone) this.#options.logger.info("searching for the cluster to join", { addresses });
    this.#startedAtMs = performance.now();
    for (let round = 1; ; round++) {
      const roundAtMs = performance.now();
      for (const target of targets) {
        if (this.#isDone) return;
        // An admitted node repeats its request until it has the state, in case the leader lost the first.
        if (!(await this.#try(target, logged))) continue;
        round = Infinity;
        // After a DR failover, the next target may be another primary.
        break;
      }
      if (performance.now() - roundAtMs >= this.#timeoutMs) this.#slowRounds++;
      const jitteredMs = backoffMs(round, ROUNDS) * (0.75 + Math.random() / 2);
      this.#lastFailure = { ...this.#lastFailure, pauseMs: jitteredMs };
      await this.#pause(jitteredMs);
    }
  }

  /** Returns early when `#endPause` is called, and does not keep the process alive. */
  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms).unref();
      this.#endPause = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  get #timeoutMs(): number {
    return backoffMs(this.#slowRounds + 1, TIMEOUTS);
  }

  /**
   * @param logged the last logged reason by address, so that each is logged once
   * @returns whether a cluster has admitted this node
   */
  async #try(target: JoinTarget, logged: Map<string, string>): Promise<boolean> {
    const { logger } = this.#options;
    try {
      await this.#attempt(target);
      return true;
    } catch (error) {
      // All nodes may have the same list.
      const isSelf = isSealedNode(error) && (await this.#leadsToSelf(target));
      if (isSelf && this.#lastFailure.reason !== "") return false;
      const reason = isSelf ? "it leads to this node" : reasonOf(error);
      const address = target.leaderApiAddr || "auto_join";
      const isEarly = isNotStarted(error) && performance.now() - this.#startedAtMs < STARTUP_MS;
      if (isEarly) logger.debug("the node could not join yet", { address, reason });
      else if (logged.get(address) !== reason) {
        logger.warn("the node could not join; retrying", { address, reason });
        logged.set(address, reason);
      }
      this.#lastFailure = { ...this.#lastFailure, reason: `${address}: ${reason}` };
      return false;
    }
  }

  /** Compares identities, because `api_addr` may be a load balancer that all nodes share. */
  async #leadsToSelf(target: JoinTarget): Promise<boolean> {
    const known = target.autoJoin ? false : this.#isSelf.get(target.leaderApiAddr);
    if (known !== undefined) return known;
    using client = new JoinClient(target);
    const contact = await client.contact().catch(() => undefined);
    const isSelf = contact?.incarnation === this.#options.request().incarnation;
    this.#isSelf.set(target.leaderApiAddr, isSelf);
    return isSelf;
  }

  /** With `autoJoin`, tries the discovered addresses until one succeeds. */
  async #attempt(target: JoinTarget): Promise<void> {
    if (target.autoJoin === undefined) return this.#joinAt(target);
    let lastError: unknown;
    for (const leaderApiAddr of await this.#options.findMembers(target.autoJoin)) {
      if (this.#isClosed) return;
      try {
        return await this.#joinAt({ ...target, leaderApiAddr, autoJoin: undefined });
      } catch (error) {
        lastError = error;
      }
    }
    throw lastError;
  }

  async #joinAt(target: JoinTarget): Promise<void> {
    const { sealType, seal, logger, request } = this.#options;
    using client = new JoinClient(target, this.#timeoutMs);
    // Nodes that start together are all sealed, and the next round asks again anyway.
    const challenge = await client.challenge(request(), target.retries ? 1 : undefined);
    // The challenge may be this node's own, if it was initialized meanwhile.
    if (this.#options.isInitialized()) return;
    // A cluster may have several auto-unseal seals and this node only some, so the challenge decides.
    if ((challenge.sealType === "shamir") !== (sealType === "shamir")) {
      throw new TypeError(
        `the cluster has a ${challenge.sealType} seal, this node is configured for ${sealType}`,
      );
    }
    if (sealType !== "shamir") {
      await this.#respond(client, target, challenge, (sealed) => seal().openJoinSecret(sealed));
      return;
    }
    const { shares, threshold } = challenge;
    seal().pendJoin({
      config: { type: sealType, shares, threshold, initialisedAtMs: 0 },
      complete: (open) => this.#complete(target, open),
    });
    logger.info("enter the cluster's unseal keys to complete the join", {
      address: target.leaderApiAddr,
    });
  }

  /** Asks for a new challenge: the first may have expired before the unseal keys were entered. */
  async #complete(target: JoinTarget, open: OpenSecret): Promise<void> {
    try {
      using client = new JoinClient(target, this.#timeoutMs);
      await this.#respond(client, target, await client.challenge(this.#options.request()), open);
    } catch (error) {
      throw rejectionOf(error);
    }
  }

  /** Uses the connection of the challenge, which leads to a member even through a load balancer. */
  async #respond(
    client: JoinClient,
    target: JoinTarget,
    { challenge, sealed }: JoinChallenge,
    open: OpenSecret,
  ): Promise<void> {
    const { accepted, isInitialized, logger } = this.#options;
    const request = { ...this.#options.request(), isNonVoter: target.isNonVoter };
    const secret = await open(sealed);
    try {
      // The state may arrive during a repeated attempt. A late acceptance would erase the node's history of
      // failovers, or move its data to another primary's lineage.
      if (isInitialized()) return;
      const acceptance = await client.answer(challenge, request, secret.reveal());
      if (isInitialized()) return;
      await accepted(acceptance);
    } finally {
      secret.wipe();
    }
    if (!this.#hasJoined) logger.info("the node has joined a cluster", { address: target.leaderApiAddr });
    this.#hasJoined = true;
  }
}

/** Nothing listens at the address yet, or the node there is sealed or not initialized. */
function isNotStarted(error: unknown): boolean {
  if (error instanceof ApiError) return error.status === 503;
  return error instanceof TransportError && NOT_STARTED_CODES.has(error.code);
}

function rejectionOf(error: unknown): VaultError {
  if (error instanceof VaultError) return error;
  return new VaultError("internal", `failed to join raft cluster: ${reasonOf(error)}`, { cause: error });
}
