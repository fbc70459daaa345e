// Connects the main thread to the consensus thread for the cluster, and reads the replicated state.

import type { MessagePort } from "node:worker_threads";
import type { ClusterView } from "#cluster/membership/cluster-view.ts";
import type { ConsensusMethods } from "#cluster/membership/consensus-methods.ts";
import type { OwnIdentity } from "#cluster/membership/own-identity.ts";
import { OwnMembership } from "#cluster/membership/own-membership.ts";
import type { Logger } from "#lib/base/logger.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore, type StoreMemory } from "#storage/level/level-store.ts";
import { ReplaceableStore } from "#storage/replaceable-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { scrubTables } from "../../disk/table-scrub.ts";
import type { Voter } from "../../fallback/restart-turn.ts";
import type { NodeMethods } from "../../links/cluster-messages.ts";
import { Rpc } from "../../links/rpc.ts";
import type { ServedCluster } from "../../self-init/served-cluster.ts";
import { systemClock } from "../../system-clock.ts";
import type { NodeSettings } from "../node-settings.ts";
import { serves } from "../start-report.ts";

const CACHE_BYTES = 1 << 20;

export interface NodeClusterOptions {
  readonly settings: NodeSettings;
  readonly identity: OwnIdentity;
  readonly store: ReplaceableStore<LevelStore>;
  readonly storeMemory: StoreMemory;
  /** To the consensus thread. */
  readonly port: MessagePort;
  readonly status: NodeStatus;
  readonly seal: () => Promise<void>;
  /** Seals the node if it cannot get the root key of the state. @returns whether it did */
  readonly sealIfForeign: () => Promise<boolean>;
  /** Unseals with the configured seal, if that needs no keys from operators. */
  readonly unseal: () => void;
  readonly served: ServedCluster;
  readonly clusterChanged: (view: ClusterView) => void;
  /** Exits the process. */
  readonly fail: (reason: string) => void;
  readonly logger: Logger;
}

/** To be called once the consensus thread has opened the state. */
export async function openStateStore(
  dataDirectory: string,
  memory: StoreMemory,
): Promise<ReplaceableStore<LevelStore>> {
  const directory = stateDirectory(dataDirectory);
  return new ReplaceableStore(await LevelStore.openNodeState(directory, CACHE_BYTES, memory));
}

export class NodeCluster {
  readonly membership: OwnMembership;
  readonly #options: NodeClusterOptions;
  readonly #consensus: Rpc<ConsensusMethods>;
  readonly #closing = new AbortController();
  #isForeign = false;

  constructor(options: NodeClusterOptions) {
    const { settings, port, logger, fail, unseal, served, status } = options;
    this.#options = options;
    const methods: NodeMethods = {
      clusterChanged: (view) => {
        served.found(view.ids?.clusterId);
        options.clusterChanged(view);
      },
      replaceState: ({ directory }) => this.#replaceState(directory),
      stateReplaced: () => {
        if (this.#isForeign) unseal();
      },
      recordLineage: (record) => this.membership.recordLineage(record),
      removed: () => this.membership.removed(),
      duplicate: ({ reason }) => {
        logger.error(reason);
        fail(reason);
      },
    };
    this.#consensus = new Rpc<ConsensusMethods>(port, methods);
    this.store.current.onDamage = (reason) =>
      void this.#consensus.call("stateDamaged", { reason }).catch(() => {});
    void scrubTables(() => this.store.current, this.#closing.signal);
    const { signal } = this.#closing;
    void serves(status, signal).then((isServing) => (isServing ? served.noteServing(signal) : undefined));
    this.membership = new OwnMembership({
      ...options,
      dataDirectory: settings.dataDirectory,
      certificateLifetimeMs: settings.nodeCertificateLifetimeMs,
      consensus: this.#consensus,
      clock: systemClock,
    });
  }

  get served(): ServedCluster {
    return this.#options.served;
  }

  get store(): ReplaceableStore<LevelStore> {
    return this.#options.store;
  }

  /** In the same order on all nodes. */
  async voters(): Promise<Voter[]> {
    const { members } = await this.#consensus.call("clusterView");
    const { leader, progress } = await this.#consensus.call("clusterStatus");
    return members
      .filter(({ isVoter }) => isVoter)
      .map(({ incarnation, isSealed }) => {
        const link = progress.find((one) => one.incarnation === incarnation);
        const isSelf = incarnation === this.#options.identity.record.incarnation;
        const connectedMs = link?.isConnected ? link.connectedMs : 0;
        return { isSelf, isLeader: incarnation === leader, isSealed, connectedMs };
      });
  }

  /** The root key has changed, and this node cannot get the new one with its old one. */
  async rootKeyLost(): Promise<void> {
    if (await this.#options.sealIfForeign()) this.#options.unseal();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#consensus.close();
    await this.store.current.close();
  }

  async #replaceState(directory: string): Promise<void> {
    const next = await LevelStore.openNodeState(directory, CACHE_BYTES, this.#options.storeMemory);
    const before = this.store.replace(next);
    next.onDamage = before.onDamage;
    this.membership.settled();
    this.#isForeign = await this.#options.sealIfForeign();
    await before.close();
  }
}
