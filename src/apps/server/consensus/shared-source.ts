// A shared store as the source of this node's log. The local state is a copy, rebuilt at each start.
import { rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterIds } from "#cluster/membership/node-file.ts";
import { fetchState, findState } from "#cluster/state-transfer/stored-state.ts";
import { gauge } from "#lib/metrics/reading.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { newStateDirectory } from "#storage/disk/state-directory.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import { BEGINNING } from "#storage/raft/recovery/plan-recovery.ts";
import { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import { DEFAULT_NODE_LIMITS, type NodeStart } from "#storage/replicated/replicated-node-options.ts";
import { DurabilityWatch } from "#storage/shared-log/durability-watch.ts";
import { JoinRequests } from "#storage/shared-log/join-requests.ts";
import { SharedLog } from "#storage/shared-log/shared-log.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import type { ConsensusTelemetry } from "../observability/threads/consensus-telemetry.ts";
import { systemClock } from "../system-clock.ts";
import type { LogSource, LogStatus, NodeParts, RunningNode, SourceContext } from "./log-source.ts";
import { whileStarting } from "./open-store.ts";
import type { SnapshotDirectory } from "./state-holder.ts";
import { StoredStates } from "./stored-states.ts";

export interface SharedSourceOptions extends SourceContext {
  readonly store: SharedStore;
  /** As the configuration names it. */
  readonly type: string;
  readonly hasNoClusterPort: boolean;
  readonly telemetry: Pick<ConsensusTelemetry, "gauges">;
  readonly onDurabilityRisks: (count: number) => void;
  /** The store contains a cluster, whose name the members need. */
  readonly onCluster: (ids: ClusterIds) => void;
}

/** How long a start waits for the newest entries. */
const CATCH_UP_MS = 15_000;

export class SharedSource implements LogSource {
  readonly #options: SharedSourceOptions;
  readonly electionTimeoutMs = 0;
  readonly applicants: JoinRequests;
  readonly #durability: DurabilityWatch;
  #log: SharedLog | undefined;
  #states: StoredStates | undefined;

  constructor(options: SharedSourceOptions) {
    this.#options = options;
    this.applicants = new JoinRequests(options.store, () => this.#states?.want());
    this.#durability = new DurabilityWatch({ ...options, onCount: options.onDurabilityRisks });
    options.telemetry.gauges(() => [gauge("coffer.storage_durability_risks", this.#durability.count)]);
  }

  recover(): Promise<NodeStart> {
    return this.#options.state.recovered(this.#recovered());
  }

  makeNode(parts: NodeParts): RunningNode {
    const { store, type, state, cluster, onCluster, work, fail, logger } = this.#options;
    parts.status.set("leaseEndMs", 1);
    const node = new ReplicatedNode({
      ...parts,
      limits: DEFAULT_NODE_LIMITS,
      openLog: (user) =>
        new SharedLog(
          {
            id: parts.id,
            clock: parts.clock,
            store,
            type,
            onFault: (fault) => parts.status.set("storeFault", fault),
            transport: cluster().network,
            start: parts.start,
            hasNoClusterPort: this.#options.hasNoClusterPort,
            pull: () => this.#pulled(),
            saveState: async () => (await this.#states?.renew()) ?? false,
            requestState: () => this.applicants.requestState(parts.id),
            pause: (ms) => delay(ms),
            onCluster: ({ clusterId, lineageId }) => onCluster({ clusterId, lineageId }),
            // Never 0, which would mean that there is no such store.
            onLease: (endMs) => parts.status.set("leaseEndMs", Math.max(1, Math.floor(endMs))),
            work,
            fail,
            logger,
          },
          user,
        ),
    });
    this.#log = node.log;
    this.#states = new StoredStates({
      store,
      log: node.log,
      state: () => state.store,
      membershipAt: (index) => cluster().membershipAt(index),
      clock: systemClock,
      logger,
    });
    return node;
  }

  begin(ids: ClusterIds): void {
    this.#log?.createCluster(ids);
  }

  /**
   * Resolves when the node has the newest entries, or has waited long enough for them.
   * @throws Error if the store fails and the node has no data: it would report itself as uninitialized
   */
  async ready(): Promise<void> {
    const late = new AbortController();
    const wait = delay(CATCH_UP_MS, undefined, { signal: late.signal }).catch(() => {});
    await Promise.race([this.#running.caughtUp, wait]);
    late.abort();
    this.#running.requireReadable();
  }

  receive(from: number, batch: PeerBatch): void {
    this.#log?.receive(from, batch);
  }

  peerLost(): void {}
  peerUnreachable(): void {}
  snapshotActivity(): void {}

  /** All members read the same log, so none of them stays behind. */
  status(): LogStatus {
    const { role, membership, committed, lastIndex, isLeading } = this.#running;
    const { voters, learners } = membership;
    const members = isLeading ? [...voters, ...learners].map((id) => ({ id, match: committed })) : [];
    return { ...role, id: 0, lastIndex, committed, membership, members };
  }

  get waitingBytes(): number {
    return this.#running.pendingBytes;
  }

  async close(): Promise<void> {
    this.#durability.close();
    await this.#states?.close();
    await this.#log?.close();
    await this.#options.store.close();
  }

  get #running(): SharedLog {
    if (this.#log === undefined) throw new TypeError("the node has not started");
    return this.#log;
  }

  async #recovered(): Promise<NodeStart> {
    const { type, state, logger } = this.#options;
    const staged = await whileStarting(
      type,
      () => this.#pulled(),
      (reason) => logger.warn(`storage ${type} has lost a connection; will retry`, { reason }),
    );
    if (staged !== undefined) {
      const { index, membership } = staged.snapshot;
      logger.info("loaded a state from the shared store", { index });
      return { machine: await state.install(staged), membership, isVerified: true };
    }
    const machine = await StateMachine.open(state.store);
    await state.store.write(machine.begin(BEGINNING.index, BEGINNING.term));
    return { machine, membership: EMPTY_MEMBERSHIP, isVerified: true };
  }

  /** Downloads the store's newest state, if any, into a new directory. */
  async #pulled(): Promise<SnapshotDirectory | undefined> {
    const { store, dataDirectory } = this.#options;
    const found = await findState(store);
    if (found === undefined) return undefined;
    const directory = newStateDirectory(dataDirectory);
    const discard = (): void => void rm(directory, { recursive: true, force: true }).catch(() => {});
    const snapshot = await writeSecondState(directory, (sink) => fetchState(store, found.state, sink));
    return { directory, snapshot, discard };
  }
}
