// The members of the cluster as this node sees them. The consensus thread collects it for the other threads.
import type { Placement } from "#core/state/quorum-risks.ts";
import type { MethodCaller } from "#lib/base/method-caller.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { MemberContact, Observation } from "#raft/grpc/peer-protocol.ts";
import type { MemberRoute } from "./network/member-dialer.ts";
import type { ClusterIds } from "./node-file.ts";

/** A member: its record, and what it reported to this node. */
export interface MemberView extends MemberContact, Placement {
  readonly nodeId: string;
  readonly site?: string | undefined;
  /** Set if it has no cluster port. */
  readonly redirectAddr?: string | undefined;
  readonly wantsVote: boolean;
  readonly isVoter: boolean;
  readonly joinedAtMs: number;
  /** Name, site, addresses and certificates as the member reports them; `undefined` until it does. */
  readonly reported:
    | (Omit<MemberContact, "incarnation"> & {
        readonly nodeId: string;
        readonly site: string | undefined;
      })
    | undefined;
  /** Empty until the member reports it, like the next two. */
  readonly apiAddr: string;
  readonly hostname: string;
  readonly version: string;
  readonly isSealed: boolean;
  /** `undefined` until the member reports it. Without cluster ports, it comes from the record. */
  readonly featureLevel: number | undefined;
  readonly isConnected?: boolean;
  /** It has stopped replicating for a DR failover that has not completed. */
  readonly isFailoverPending?: boolean;
  readonly observation?: Observation | undefined;
}

/** Sent to every request thread when it changes. */
export interface ClusterView {
  /** `undefined` while this node belongs to no cluster. */
  readonly ids: ClusterIds | undefined;
  readonly members: readonly MemberView[];
  /** Where the consensus thread has reached members that have a host name. */
  readonly routes?: readonly MemberRoute[];
}

export interface MemberProgress {
  readonly incarnation: number;
  /** Last entry that the member acknowledged to the leader; -1 unless this node leads. */
  readonly match: number;
  /** The same, to any leader. Absent: unknown. */
  readonly acknowledged?: number | undefined;
  readonly isConnected: boolean;
  /** Time connected since the last interruption. */
  readonly connectedMs: number;
  /** Time since its last message; `undefined`: none since this node started. */
  readonly heardMsAgo: number | undefined;
  /** The same, counting responses to pings. */
  readonly reachedMsAgo?: number | undefined;
  readonly roundTripMs: number | undefined;
}

export interface ClusterStatus {
  readonly isOpenLeader: boolean;
  readonly leadingMs: number;
  readonly term: number;
  readonly leader: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly committed: number;
  readonly membership: Membership;
  readonly progress: readonly MemberProgress[];
  /** Index of the entry that last changed the members. */
  readonly membersIndex: number;
}

/** The members as the consensus thread has applied them. A request thread's own view may be older. */
export interface ClusterState extends Pick<ClusterView, "ids" | "members"> {
  readonly status: ClusterStatus;
}

/** The status is read first, so `members` is never older than its `membersIndex`. */
export async function readClusterState(
  consensus: MethodCaller<{ clusterStatus(): ClusterStatus; clusterView(): ClusterView }>,
): Promise<ClusterState> {
  const [status, { ids, members }] = await Promise.all([
    consensus.call("clusterStatus"),
    consensus.call("clusterView"),
  ]);
  return { status, ids, members };
}

/** With external storage, members can share a node ID. Such an ID gets the cluster address as a suffix. */
export function withDistinctIds(members: readonly MemberView[]): MemberView[] {
  const byId = Map.groupBy(members, ({ nodeId }) => nodeId);
  return members.map((member) =>
    byId.get(member.nodeId)?.length === 1
      ? member
      : { ...member, nodeId: `${member.nodeId}@${member.clusterAddr}` },
  );
}

/** The newest view, on a request thread. */
export class ClusterMembers {
  #view: ClusterView = { ids: undefined, members: [] };
  readonly #listeners: (() => void)[] = [];

  get ids(): ClusterIds | undefined {
    return this.#view.ids;
  }

  get members(): readonly MemberView[] {
    return this.#view.members;
  }

  member(incarnation: number): MemberView | undefined {
    return this.#view.members.find((member) => member.incarnation === incarnation);
  }

  named(nodeId: string): MemberView | undefined {
    return this.#view.members.find((member) => member.nodeId === nodeId);
  }

  /** The member whose certificate has this pin. */
  memberOf(pin: string): number | undefined {
    return this.#view.members.find(({ pins }) => pins.includes(pin))?.incarnation;
  }

  /** Whether every member has reported this feature level, or a higher one. */
  allRead(level: number): boolean {
    return this.#view.members.every(({ featureLevel = 0 }) => featureLevel >= level);
  }

  onChange(changed: () => void): void {
    this.#listeners.push(changed);
  }

  set(view: ClusterView): void {
    this.#view = view;
    for (const changed of this.#listeners) changed();
  }
}
