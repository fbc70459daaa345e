// Calls about the cluster between the consensus thread (`clusterMethods`) and the others (`ClusterRpc`).

import type { MessagePort } from "node:worker_threads";
import type { ClusterStatus, ClusterView } from "#cluster/membership/cluster-view.ts";
import type { ConsensusMethods } from "#cluster/membership/consensus-methods.ts";
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import type { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import type { PulledState, SnapshotRequest } from "#cluster/state-transfer/state-pulls.ts";
import { assert } from "#lib/base/assert.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import type { LogEnd } from "#storage/raft/recovery/other-lineage.ts";
import type { RestoreEntry } from "#storage/replicated/state/state-port.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { LineageRecord, NodeMethods, PeerMethods } from "../links/cluster-messages.ts";
import { Rpc } from "../links/rpc.ts";
import type { ConsensusMeters } from "../observability/metrics/raft.ts";
import type { StartedThreads } from "../threads/started-threads.ts";
import type { LogSource, RunningNode } from "./log-source.ts";

export interface ClusterPorts {
  readonly main: MessagePort;
  /** To all planned threads. */
  readonly requests: readonly MessagePort[];
  readonly started: Pick<StartedThreads, "count">;
}

/** Observes snapshot transfers from other members. */
interface PullWatch {
  readonly status: Pick<NodeStatus, "set">;
  readonly meters: Pick<ConsensusMeters, "statePulled">;
}

/** Tasks that need only one request thread go to the first. */
export class ClusterRpc {
  readonly #ports: ClusterPorts;
  #main: Rpc<NodeMethods> | undefined;
  #requests: Rpc<PeerMethods>[] = [];
  readonly #watch: PullWatch;
  readonly #responding = Promise.withResolvers<void>();

  constructor(ports: ClusterPorts, watch: PullWatch) {
    this.#ports = ports;
    this.#watch = watch;
  }

  /** Starts handling calls, including those that arrived earlier. */
  respond(methods: ConsensusMethods): void {
    this.#main = new Rpc<NodeMethods>(this.#ports.main, methods);
    this.#requests = this.#ports.requests.map((port) => new Rpc<PeerMethods>(port, methods));
    this.#responding.resolve();
  }

  clusterChanged(view: ClusterView): void {
    this.#notify(this.#main?.call("clusterChanged", view));
    for (const rpc of this.#started) this.#notify(rpc.call("clusterChanged", view));
  }

  /** Resolves once the node's cluster epoch, or its halt, is durable. */
  async recordLineage(record: LineageRecord): Promise<void> {
    await this.#main?.call("recordLineage", record);
  }

  removed(): void {
    this.#notify(this.#main?.call("removed"));
  }

  /** Another process runs as this member. */
  duplicate(reason: string): void {
    this.#notify(this.#main?.call("duplicate", { reason }));
  }

  /** The main thread is notified first, because it seals the node if the new state uses another root key. */
  async replaceState(directory: string): Promise<void> {
    await this.#main?.call("replaceState", { directory });
    await Promise.all(this.#started.map((rpc) => rpc.call("replaceState", { directory })));
    this.#watch.status.set("stateDamaged", 0);
    this.#notify(this.#main?.call("stateReplaced"));
  }

  prepareRestore(): void {
    this.#notify(this.#requests[0]?.call("prepareRestore"));
  }

  /** Creates the state that results from `entry`. Returns its directory once it is complete and durable. */
  async restoreState(entry: RestoreEntry): Promise<string | undefined> {
    // At a start the replay of the log may reach the entry before the other threads are connected.
    await this.#responding.promise;
    return this.#first.call("restoreState", entry);
  }

  async pullState(request: SnapshotRequest): Promise<PulledState | undefined> {
    const { status, meters } = this.#watch;
    const startedMs = performance.now();
    status.set("pullsState", 1);
    try {
      return await this.#first.call("pullState", request);
    } finally {
      status.set("pullsState", 0);
      meters.statePulled(performance.now() - startedMs);
    }
  }

  cancelPull(): void {
    this.#notify(this.#requests[0]?.call("cancelPull"));
  }

  close(): void {
    this.#main?.close();
    for (const rpc of this.#requests) rpc.close();
  }

  /** Failures are ignored, since a failed thread stops the process anyway. */
  #notify(sent: Promise<unknown> | undefined): void {
    sent?.catch(() => {});
  }

  /** A later thread finds the current state and asks for the current view. */
  get #started(): Rpc<PeerMethods>[] {
    return this.#requests.slice(0, this.#ports.started.count);
  }

  get #first(): Rpc<PeerMethods> {
    const [first] = this.#requests;
    assert(first !== undefined, "there is a request thread");
    return first;
  }
}

/** This node's steps toward another cluster epoch. */
interface LineageSteps extends Pick<ConsensusMethods, "pledge" | "withdraw"> {
  readonly end: LogEnd;
  lead(lineage: Lineage, changes: string): Promise<void>;
}

export interface ClusterMethodsOptions {
  readonly node: () => RunningNode;
  readonly lifecycle: NodeLifecycle;
  readonly source: LogSource;
  readonly members: MemberTracker;
  readonly begin: ConsensusMethods["begin"];
  /** Absent with a shared store. */
  readonly lineages: LineageSteps | undefined;
  /** Absent with a shared store. */
  readonly repair: { reported(reason: string): void } | undefined;
  /** Schedules a turn of the loop. */
  readonly wake: () => void;
}

export function clusterMethods(options: ClusterMethodsOptions): ConsensusMethods {
  const { node, lifecycle, source, members, begin, wake, lineages, repair } = options;
  return {
    clusterView: () => members.view,
    clusterStatus: () => clusterStatus(options),
    announce: (observation) => members.observation.report(observation),
    changeMembership: (change) => {
      wake();
      return new Promise((resolve) => node().membershipChanges.propose(change, resolve));
    },
    transferLeadership: ({ to }) => {
      wake();
      return node().log.transferLeadership(to);
    },
    membershipAt: ({ index }) => {
      const { log, isWhole } = node();
      const isCurrent = isWhole && lifecycle.maySendState;
      return isCurrent && log.applied >= index ? members.membershipAt(index) : undefined;
    },
    logEnd: () => requireLineages(lineages).end,
    pledge: (halt) => requireLineages(lineages).pledge(halt),
    stateDamaged: ({ reason }) => {
      wake();
      repair?.reported(reason);
    },
    withdraw: () => requireLineages(lineages).withdraw(),
    lead: ({ ids, changes }) => requireLineages(lineages).lead(ids, changes),
    checkLog: async () => source.checkLog?.(),
    stateMarks: () => node().machine.marks.all,
    snapshotActivity: ({ peer }) => source.snapshotActivity(peer),
    applyToJoin: async (applicant) => source.applicants?.submit(applicant),
    // Empty while the store does not respond; that failure is already logged.
    applicants: async () => (await source.applicants?.list().catch(() => [])) ?? [],
    applicantResponded: async ({ id }) => source.applicants?.remove(id).catch(() => {}),
    begin,
    introduce: ({ ids, members: introduction }) => members.introduce(ids, introduction),
    credentialsChanged: ({ pins }) => members.credentialsChanged(pins),
    tryAddresses: ({ addresses }) => members.network.tryAddresses(addresses),
    membersWithout: ({ pin }) => members.membersWithout(pin),
  };
}

function requireLineages(lineages: LineageSteps | undefined): LineageSteps {
  if (lineages === undefined)
    throw new VaultError("invalid_request", "disaster recovery requires integrated storage (raft)");
  return lineages;
}

function clusterStatus({ node, source, members }: ClusterMethodsOptions): ClusterStatus {
  const status = source.status();
  const { proposals } = node();
  const { term, leader, lastIndex, committed, membership } = status;
  const matches = new Map(status.members.map(({ id, match }) => [id, match]));
  return {
    isOpenLeader: proposals.isOpen,
    leadingMs: proposals.openForMs,
    term,
    leader,
    lastIndex,
    lastTerm: term,
    committed,
    membership,
    progress: [...members.network.table.members.keys()].map((id) => ({
      ...members.progressOf(id, matches.get(id) ?? -1),
      acknowledged: source.acknowledged?.find(({ member }) => member === id)?.index,
    })),
    membersIndex: members.membersIndex,
  };
}
