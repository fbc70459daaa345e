// Joining, on the main thread: joins a cluster, finds lost members, and creates join secrets for others.
import { ClusterJoiner } from "#cluster/membership/joining/cluster-joiner.ts";
import type { AutoJoin, JoinTarget } from "#cluster/membership/joining/join-target.ts";
import { MemberSearch } from "#cluster/membership/joining/member-search.ts";
import { JoinSecrets, type SealedJoinSecret } from "#core/sealing/join-secrets.ts";
import type { SealManager } from "#core/sealing/seal-manager.ts";
import { SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Seal } from "#seals/seal.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { systemClock } from "../../system-clock.ts";
import { findMembers } from "./join-targets.ts";
import type { NodeCluster } from "./node-cluster.ts";

export interface NodeJoiningOptions {
  /** Type of the configured seal. */
  readonly sealType: string;
  /** The configured seal, if it unseals automatically. */
  readonly seal: Seal | undefined;
  readonly site: string | undefined;
  readonly sealManager: SealManager;
  readonly cluster: NodeCluster;
  readonly status: NodeStatus;
  readonly logger: Logger;
}

export class NodeJoining {
  readonly #joiner: ClusterJoiner;
  readonly #search: MemberSearch;
  readonly #secrets: JoinSecrets;
  readonly #sealType: string;

  constructor({ sealType, seal, site, sealManager, cluster, status, logger }: NodeJoiningOptions) {
    this.#sealType = sealType;
    // Even an unreadable record shows that the node has state.
    const isInitialized = (): boolean => cluster.store.get(SEAL_CONFIG_KEY) !== undefined;
    const { membership } = cluster;
    const find = (search: AutoJoin) => findMembers(search, process.env);
    this.#search = new MemberSearch({
      isLost: () => status.get("leader") === 0 && isInitialized() && !membership.isRemoved,
      isFailoverPending: () => status.isFailoverPending,
      tryAddresses: (addresses) => membership.tryAddresses(addresses),
      findMembers: find,
      logger,
    });
    this.#joiner = new ClusterJoiner({
      sealType,
      seal: () => sealManager,
      request: () => membership.joinRequest,
      isInitialized,
      requireMember: () => membership.requireMember(),
      accepted: (acceptance) => membership.accept(acceptance),
      rejoin: (target) => this.#search.rejoin(target),
      findMembers: find,
      logger,
    });
    this.#secrets = new JoinSecrets({ seal, site, store: () => cluster.store, clock: systemClock });
  }

  /** Looks at the configured addresses for a cluster to join, or for the members that this one has lost. */
  begin(targets: readonly JoinTarget[]): void {
    this.#joiner.retry(targets);
    this.#search.start(targets);
  }

  join(target: JoinTarget): Promise<boolean> {
    return this.#joiner.join(target);
  }

  /** Called when an operator enters unseal keys. @throws VaultError if this node finds no cluster to join */
  async joinNow(): Promise<void> {
    if (this.#sealType === SHAMIR.type) await this.#joiner.joinNow();
  }

  sealJoinSecret(): Promise<SealedJoinSecret> {
    return this.#secrets.current();
  }

  close(): void {
    this.#joiner.close();
    this.#search.close();
  }
}
