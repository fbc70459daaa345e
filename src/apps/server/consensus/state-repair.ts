// Replaces a damaged state with that of another member (docs/decisions/state-repair.md). The node takes no
// part in Raft meanwhile, and keeps its log, term and vote.
import { setTimeout as delay } from "node:timers/promises";
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import { type NodeCredentials, openCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import { type Peer, readPeers, writePeers } from "#cluster/membership/peer-list.ts";
import { type PulledState, StatePulls } from "#cluster/state-transfer/state-pulls.ts";
import type { Logger } from "#lib/base/logger.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import { damagedStateDirectory, newStateDirectory } from "#storage/disk/state-directory.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { LogBehindStateError, StateDamageError, WITHOUT_SOURCE } from "#storage/storage-errors.ts";
import { systemClock } from "../system-clock.ts";
import type { RunningNode } from "./log-source.ts";
import type { RaftSource } from "./raft-source.ts";
import type { StateHolder } from "./state-holder.ts";

export interface StateRepairOptions {
  readonly dataDirectory: string;
  readonly record: Pick<NodeRecord, "nodeId" | "incarnation">;
  readonly source: RaftSource;
  readonly state: StateHolder;
  readonly cluster: MemberTracker;
  readonly status: NodeStatus;
  readonly node: () => RunningNode;
  /** During a DR failover, the peers' state may belong to another cluster epoch. */
  readonly isHalted: () => boolean;
  /** Stops the node without using its state again. Resolves when no write to the state is in progress. */
  readonly abandon: () => Promise<void>;
  /** Rejoins Raft with the current log and state. */
  readonly run: () => Promise<void>;
  readonly repaired: () => void;
  readonly fail: (error: unknown) => void;
  readonly logger: Logger;
}

const HANDOVER_MS = 2000;
const POLL_MS = 5;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 30_000;

export class StateRepair {
  readonly #options: StateRepairOptions;
  #phase: "idle" | "repairing" | "closed" = "idle";
  #reportAgain: NodeJS.Timeout | undefined;
  #credentials: NodeCredentials | undefined;
  #pulls: StatePulls | undefined;

  constructor(options: StateRepairOptions) {
    this.#options = options;
  }

  get isActive(): boolean {
    return this.#phase === "repairing";
  }

  /** Call when the members or their addresses have changed. */
  rememberPeers(): void {
    const { dataDirectory, record, cluster, logger } = this.#options;
    const { members } = cluster.view;
    const membership = cluster.membershipAt(cluster.membersIndex);
    // A damaged state may lack the records of members.
    if (!membership || members.length === 0 || members.length < allMembers(membership).length) return;
    const own = members.find(({ incarnation }) => incarnation === record.incarnation);
    const peers = members.filter((member) => member !== own);
    peers.sort((one, other) => Number(other.site === own?.site) - Number(one.site === own?.site));
    try {
      writePeers(dataDirectory, peers);
    } catch (error) {
      logger.warn("cannot save the list of members", { reason: (error as Error).message });
    }
  }

  /** Runs `start` again after a repair, if it finds damage. No other thread has opened the state yet. */
  async atStart<T>(start: () => Promise<T>): Promise<T> {
    try {
      return await start();
    } catch (thrown) {
      const error = this.#options.state.explain(thrown);
      if (!this.#canRepair(error)) throw error;
      this.#announce(error.reason);
      await this.#replaceState();
      this.#finish();
      return start();
    }
  }

  /** An error has interrupted the node in the middle of a step. @returns whether a repair handles it */
  interrupted(error: unknown): boolean {
    if (!this.#canRepair(error)) return false;
    void this.#options.abandon();
    if (!this.isActive) this.#begin(error.reason, async () => {});
    return true;
  }

  /** A check or a request has found damage. A sole voter serves what is left until a peer can help. */
  reported(reason: string): void {
    const { status, logger } = this.#options;
    clearTimeout(this.#reportAgain);
    if (this.#phase !== "idle") return;
    const mayStop = status.get("votersBeside") > 0 || this.#hasCurrentPeer();
    if (mayStop && this.#canRepair(new StateDamageError(reason))) {
      this.#begin(reason, () => this.#handOver());
      return;
    }
    const again = (): unknown => status.get("stateDamaged") === 1 && this.reported(reason);
    this.#reportAgain = setTimeout(again, FIRST_RETRY_MS).unref();
    if (status.get("stateDamaged") === 0) {
      status.set("stateDamaged", 1);
      logger.error(`the state is damaged, and no other member can repair it: ${WITHOUT_SOURCE}`, { reason });
    }
  }

  close(): void {
    this.#phase = "closed";
    this.#pulls?.cancel();
  }

  /** On a leader. A peer that needs this node's state cannot provide one. */
  #hasCurrentPeer(): boolean {
    const { source, cluster } = this.#options;
    const least = Math.max(1, source.firstIndex - 1);
    return source
      .status()
      .members.some(({ id, match }) => match >= least && cluster.network.view(id)?.isConnected);
  }

  #canRepair(error: unknown): error is StateDamageError {
    const { dataDirectory, status, isHalted } = this.#options;
    if (!(error instanceof StateDamageError) || error instanceof LogBehindStateError) return false;
    if (this.#phase === "closed" || isHalted() || status.get("removed") === 1) return false;
    return readPeers(dataDirectory).length > 0;
  }

  #begin(reason: string, beforeStopping: () => Promise<void>): void {
    const { abandon, run, cluster, fail } = this.#options;
    this.#announce(reason);
    const repair = async (): Promise<void> => {
      for (const step of [beforeStopping, abandon, () => this.#replaceState(), run])
        if (this.isActive) await step();
      if (!this.isActive) return;
      this.#finish();
      // Greetings, which report a DR failover, were ignored during the repair.
      cluster.network.restart();
    };
    repair().catch((error: unknown) => {
      if (this.isActive) fail(error);
    });
  }

  #announce(reason: string): void {
    const { state, status, logger } = this.#options;
    this.#phase = "repairing";
    state.noteDamage();
    status.set("stateDamaged", 1);
    status.set("repairsState", 1);
    logger.error("the state is damaged: this node stops serving until it has fetched another", { reason });
  }

  #finish(): void {
    const { dataDirectory, status, repaired, logger } = this.#options;
    this.#phase = "idle";
    status.set("repairsState", 0);
    repaired();
    logger.warn("repaired the state: check this node's disk", { copy: damagedStateDirectory(dataDirectory) });
  }

  /** Spares the cluster an election timeout, and lets writes in progress learn their outcome. */
  async #handOver(): Promise<void> {
    const node = this.#options.node();
    node.stopServing();
    if (node.log.role.role !== "leader" || !node.log.transferLeadership()) return;
    const untilMs = performance.now() + HANDOVER_MS;
    const isNeeded = (): boolean =>
      node.log.role.role === "leader" || node.log.role.leader === 0 || node.proposals.figures.uncertain > 0;
    while (isNeeded() && performance.now() < untilMs) await delay(POLL_MS);
  }

  /** Changes nothing until a verified state has arrived, and keeps asking until the node stops. */
  async #replaceState(): Promise<void> {
    const { dataDirectory, source, state, logger } = this.#options;
    await source.settle();
    for (let waitMs = FIRST_RETRY_MS; this.isActive; waitMs = Math.min(2 * waitMs, MAX_RETRY_MS)) {
      const failures: string[] = [];
      for (const peer of readPeers(dataDirectory)) {
        const pulled = await this.#pull(peer).catch((error: Error) => {
          failures.push(`${peer.nodeId}: ${error.message}`);
        });
        if (!this.isActive) return;
        if (!pulled) continue;
        await source.continueFrom(pulled.snapshot);
        await state.adopt(pulled.directory, "keep");
        return;
      }
      const advice = `If no healthy member will return, ${WITHOUT_SOURCE}`;
      logger.error(`cannot fetch a state; retrying. ${advice}`, { reasons: failures.join("; ") });
      await delay(waitMs, undefined, { ref: false });
    }
  }

  async #pull(from: Peer): Promise<PulledState | undefined> {
    const { dataDirectory, record, source, cluster } = this.#options;
    const credentials = await openCredentials(dataDirectory, record.nodeId);
    this.#credentials = credentials;
    // One instance serves all attempts, so that failures lengthen its timeouts.
    this.#pulls ??= new StatePulls({
      newDirectory: () => newStateDirectory(dataDirectory),
      credentials: () => this.#credentials ?? credentials,
      dialer: cluster.network.dialer,
      clock: systemClock,
    });
    // A peer that is behind will do, as long as this node's log has the entries that it lacks.
    return (
      cluster.lineage && this.#pulls.pull({ from, atLeast: source.firstIndex - 1, ids: cluster.lineage })
    );
  }
}
