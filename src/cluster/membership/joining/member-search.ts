// Finds the other members when this one knows no leader, as after all addresses changed simultaneously. It
// asks the API addresses of retry_join for cluster addresses and dials those. Members are recognized there by
// their certificates.
import { setTimeout as delay } from "node:timers/promises";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { FAILOVER_PENDING } from "../lineage/plan-failover.ts";
import type { MemberAddress } from "../network/member-table.ts";
import { JoinClient, reasonOf } from "./join-client.ts";
import type { AutoJoin, JoinTarget } from "./join-target.ts";

export interface MemberSearchOptions {
  /** The node has the data of a member, and knows no leader. */
  readonly isLost: () => boolean;
  /** It has stopped replicating for a DR failover, which explains why it knows no leader. */
  readonly isFailoverPending?: () => boolean;
  /** Dials members at these addresses too. @returns how many of the addresses are those of members */
  readonly tryAddresses: (addresses: readonly MemberAddress[]) => Promise<number>;
  /** @returns API addresses of members */
  readonly findMembers: (search: AutoJoin) => Promise<readonly string[]>;
  readonly logger: Logger;
}

/** The search begins after the first delay without a leader: an election is usually over by then. */
const SEARCHES: Backoff = { firstMs: 3000, maxMs: 15_000, factor: 1.5 };
const CHECK_INTERVAL_MS = 1000;
const LOG_INTERVAL_MS = 60_000;
/**
 * How long a join request waits for a leader once a member is found. A member accepts another from a new
 * address only after some seconds, and the news must reach the leader before an election can follow.
 */
const ELECTION_MS = 30_000;
const POLL_MS = 50;

export class MemberSearch {
  readonly #options: MemberSearchOptions;
  readonly #stopping = new AbortController();

  constructor(options: MemberSearchOptions) {
    this.#options = options;
  }

  start(targets: readonly JoinTarget[]): void {
    if (targets.length > 0) void this.#run(targets);
  }

  close(): void {
    this.#stopping.abort();
  }

  /**
   * Handles a join request on a node that is already a member and may have lost its cluster.
   * @returns true when the node knows a leader
   * @throws VaultError
   */
  async rejoin(target: JoinTarget): Promise<true> {
    const { isLost } = this.#options;
    if (!isLost()) return true;
    const name = target.leaderApiAddr || "auto_join";
    const found = await this.#search(target).catch((error: unknown) => {
      throw new VaultError("internal", `cannot find another member at ${name}: ${reasonOf(error)}`);
    });
    if (found.count === 0) {
      throw new VaultError(
        "invalid_request",
        `this node is a member of a cluster, and the server at ${name} is not another member of it: empty the data directory to join another cluster`,
      );
    }
    for (let waitedMs = 0; isLost() && waitedMs < ELECTION_MS; waitedMs += POLL_MS)
      await this.#pause(POLL_MS);
    if (!isLost()) return true;
    throw new VaultError(
      "not_executed",
      "found the other member, but there is no leader yet: a majority of the voters must be connected",
    );
  }

  async #run(targets: readonly JoinTarget[]): Promise<void> {
    const { isLost, logger } = this.#options;
    const { signal } = this.#stopping;
    let search = 1;
    let loggedAtMs = Number.NEGATIVE_INFINITY;
    while (!signal.aborted) {
      await this.#pause(isLost() ? backoffMs(search, SEARCHES) : CHECK_INTERVAL_MS);
      if (signal.aborted) return;
      if (!isLost()) {
        search = 1;
        continue;
      }
      const found = await Promise.all(targets.map((target) => this.#describeSearch(target)));
      search++;
      if (performance.now() - loggedAtMs < LOG_INTERVAL_MS) continue;
      loggedAtMs = performance.now();
      const searching = "no leader is known: searching for the other members at the retry_join addresses";
      logger.warn(this.#options.isFailoverPending?.() ? FAILOVER_PENDING : searching, {
        found: found.join("; "),
      });
    }
  }

  /** Searches at the target. @returns the result for the log */
  async #describeSearch(target: JoinTarget): Promise<string> {
    const name = target.leaderApiAddr || "auto_join";
    try {
      const { count, addresses } = await this.#search(target);
      const found = addresses.map(({ clusterAddr }) => clusterAddr).join();
      return `${name}: ${count === 0 ? "no other member" : found}`;
    } catch (error) {
      return `${name}: ${reasonOf(error)}`;
    }
  }

  /**
   * Asks the nodes at the target for their cluster addresses, and dials these.
   * @throws ApiError, TransportError, TypeError, VaultError when none of them responds
   */
  async #search(target: JoinTarget): Promise<{ count: number; addresses: readonly MemberAddress[] }> {
    const { findMembers, tryAddresses } = this.#options;
    const { autoJoin } = target;
    const apiAddresses = autoJoin ? await findMembers(autoJoin) : [target.leaderApiAddr];
    const responses = await Promise.allSettled(
      apiAddresses.map(async (leaderApiAddr) => {
        using client = new JoinClient({ ...target, leaderApiAddr, autoJoin: undefined });
        const { incarnation, clusterAddr } = await client.contact();
        return { incarnation, clusterAddr };
      }),
    );
    const addresses = responses.flatMap((response) =>
      response.status === "fulfilled" ? [response.value] : [],
    );
    const [rejection] = responses.flatMap((response) =>
      response.status === "rejected" ? [response.reason] : [],
    );
    if (addresses.length === 0 && rejection !== undefined) throw rejection;
    return { count: await tryAddresses(addresses), addresses };
  }

  #pause(ms: number): Promise<void> {
    const { signal } = this.#stopping;
    return delay(ms, undefined, { signal, ref: false }).catch(() => {});
  }
}
