// The members from which a repair fetches a state. It downloads on the consensus thread, since the request
// threads cannot start before the state opens.
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import { type NodeCredentials, openCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import { type Peer, readPeers, writePeers } from "#cluster/membership/peer-list.ts";
import type { FetchedState, RepairPeers, RepairSource } from "#cluster/repair/state-repair.ts";
import { StatePulls } from "#cluster/state-transfer/state-pulls.ts";
import type { Logger } from "#lib/base/logger.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import { newStateDirectory } from "#storage/disk/state-directory.ts";
import { systemClock } from "../system-clock.ts";
import type { LogSource } from "./log-source.ts";
import type { StateHolder } from "./state-holder.ts";

export interface StoredPeersOptions {
  readonly dataDirectory: string;
  readonly record: Pick<NodeRecord, "nodeId" | "incarnation">;
  readonly source: LogSource;
  readonly state: StateHolder;
  readonly cluster: MemberTracker;
  readonly logger: Logger;
}

export class StoredPeers implements RepairPeers {
  readonly #options: StoredPeersOptions;
  #credentials: NodeCredentials | undefined;
  #pulls: StatePulls | undefined;

  constructor(options: StoredPeersOptions) {
    this.#options = options;
  }

  /** Call when the members or their addresses have changed. */
  remember(): void {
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

  sources(): readonly RepairSource[] {
    return readPeers(this.#options.dataDirectory).map((peer) => ({
      nodeId: peer.nodeId,
      fetch: (atLeast) => this.#fetch(peer, atLeast),
    }));
  }

  matches(): readonly number[] {
    const { source, cluster } = this.#options;
    const connected = source.status().members.filter(({ id }) => cluster.network.view(id)?.isConnected);
    return connected.map(({ match }) => match);
  }

  /** Aborts a running download. */
  cancel(): void {
    this.#pulls?.cancel();
  }

  reconnect(): void {
    this.#options.cluster.network.restart();
  }

  async #fetch(from: Peer, atLeast: number): Promise<FetchedState | undefined> {
    const { dataDirectory, record, state, cluster } = this.#options;
    const credentials = await openCredentials(dataDirectory, record.nodeId);
    this.#credentials = credentials;
    // One instance serves all attempts, so that failures lengthen its timeouts.
    this.#pulls ??= new StatePulls({
      newDirectory: () => newStateDirectory(dataDirectory),
      credentials: () => this.#credentials ?? credentials,
      dialer: cluster.network.dialer,
      clock: systemClock,
    });
    const pulled = cluster.lineage && (await this.#pulls.pull({ from, atLeast, ids: cluster.lineage }));
    if (!pulled) return undefined;
    const adopt = async (): Promise<void> => void (await state.adopt(pulled.directory, "keep"));
    return { snapshot: pulled.snapshot, adopt };
  }
}
