// Connects a request thread to the consensus thread and to other members: follows the membership, accepts
// members' calls on a port that all request threads share, and sends and fetches whole states.

import type { MessagePort } from "node:worker_threads";
import { NextState } from "#backup/next-state.ts";
import { ClusterMembers, type ClusterView } from "#cluster/membership/cluster-view.ts";
import type { ConsensusMethods } from "#cluster/membership/consensus-methods.ts";
import { MemberDialer } from "#cluster/membership/network/member-dialer.ts";
import { MemberPort, type MemberService } from "#cluster/membership/network/member-port.ts";
import type { NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { Rejection } from "#cluster/membership/network/rejection-log.ts";
import { StatePulls } from "#cluster/state-transfer/state-pulls.ts";
import { StateService } from "#cluster/state-transfer/state-service.ts";
import { freezeState } from "#cluster/state-transfer/state-source.ts";
import { newStateDirectory } from "#storage/disk/state-directory.ts";
import { BLOCK_CACHE_BYTES, LevelStore } from "#storage/level/level-store.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";
import type { ReplaceableStore } from "#storage/replaceable-store.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { PeerMethods } from "../links/cluster-messages.ts";
import { Rpc } from "../links/rpc.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import { pause, systemClock } from "../system-clock.ts";

/** Forwarded requests are sent in parts, but an activity query can name every namespace. */
const MAX_MESSAGE_BYTES = 16 * 1024 * 1024;

export interface ClusterEndpointOptions {
  readonly data: Pick<RequestThreadData, "dataDirectory" | "addresses" | "memory">;
  readonly port: MessagePort;
  readonly store: ReplaceableStore<LevelStore>;
  readonly credentials: NodeCredentials;
  /** Called for rejected connections, once per source and reason. */
  readonly rejected: (rejection: Rejection) => void;
}

export class ClusterEndpoint {
  readonly members = new ClusterMembers();
  readonly dialer = new MemberDialer();
  readonly consensus: Rpc<ConsensusMethods>;
  readonly #options: ClusterEndpointOptions;
  readonly #pulls: StatePulls;
  readonly #next: NextState;
  #credentials: NodeCredentials;
  #port: MemberPort | undefined;

  constructor(options: ClusterEndpointOptions) {
    this.#options = options;
    this.#credentials = options.credentials;
    this.#pulls = new StatePulls({
      newDirectory: () => newStateDirectory(options.data.dataDirectory),
      dialer: this.dialer,
      credentials: () => this.#credentials,
      clock: systemClock,
    });
    const { dataDirectory, memory } = options.data;
    const status = new NodeStatus(memory.status);
    this.#next = new NextState({ dataDirectory, store: () => this.state, status, pause });
    this.members.onChange(() => this.#port?.rejudge());
    this.consensus = new Rpc<ConsensusMethods>(options.port, this.#methods());
    this.state.onDamage = (reason) => void this.consensus.call("stateDamaged", { reason }).catch(() => {});
  }

  /** For calls to other members. */
  get credentials(): NodeCredentials {
    return this.#credentials;
  }

  setCredentials(credentials: NodeCredentials): void {
    this.#credentials = credentials;
    this.#port?.setCredentials(credentials);
  }

  get state(): LevelStore {
    return this.#options.store.current;
  }

  /** All records of the current state. The caller closes it. */
  freeze(): RecordSnapshot {
    return this.#options.store.current.freeze();
  }

  /** The consensus thread announces only the changes after a thread's start. */
  async fetchView(): Promise<void> {
    this.#setView(await this.consensus.call("clusterView"));
  }

  /** Accepts members' calls. @param services in addition to snapshot transfers */
  async listen(services: readonly MemberService[] = []): Promise<void> {
    const { data, rejected } = this.#options;
    if (!data.addresses.isClustered) return;
    this.#port = new MemberPort({
      address: data.addresses.listenForwarding,
      credentials: this.#credentials,
      memberOf: (pin) => this.members.memberOf(pin),
      services: [this.#stateService(), ...services],
      maxMessageBytes: MAX_MESSAGE_BYTES,
      clock: systemClock,
      rejected,
    });
    await this.#port.listen();
  }

  async close(): Promise<void> {
    await this.#port?.close();
    this.#pulls.cancel();
    this.consensus.close();
    await this.#next.cancel();
  }

  #methods(): PeerMethods {
    return {
      clusterChanged: (view) => this.#setView(view),
      replaceState: ({ directory }) => this.#replaceState(directory),
      pullState: (request) => this.#pulls.pull(request),
      cancelPull: () => this.#pulls.cancel(),
      prepareRestore: () => this.#next.prepare(),
      restoreState: (entry) => this.#next.complete(entry),
    };
  }

  #setView(view: ClusterView): void {
    for (const route of view.routes ?? []) this.dialer.suggest(route);
    this.members.set(view);
  }

  #reportActivity(peer: number): void {
    // The call fails only while the process exits.
    this.consensus.call("snapshotActivity", { peer }).catch(() => {});
  }

  async #replaceState(directory: string): Promise<void> {
    const { data, store } = this.#options;
    const next = await LevelStore.openNodeState(directory, BLOCK_CACHE_BYTES, data.memory.state);
    next.onDamage = this.state.onDamage;
    await store.replace(next).close();
  }

  #stateService(): StateService {
    const status = new NodeStatus(this.#options.data.memory.status);
    return new StateService({
      freeze: async () =>
        status.get("replaying") === 1
          ? undefined
          : freezeState({
              store: () => this.#options.store.current,
              membershipAt: (index) => this.consensus.call("membershipAt", { index }),
            }),
      isOurs: ({ clusterId, lineageId }) => {
        const ids = this.members.ids;
        return ids?.clusterId === clusterId && ids.lineageId === lineageId;
      },
      active: (peer) => this.#reportActivity(peer),
    });
  }
}
