// Reads what this node and, by their announcements, the other members observe. All of it is in memory.
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import { hasDrSecondary } from "#cluster/membership/main-site.ts";
import type { ObservedCluster, ObservedNode } from "#core/verification/conditions/verdict.ts";
import type { Observation } from "#raft/grpc/peer-protocol.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import type { ThreadCore } from "../thread-core.ts";

type Data = Pick<RequestThreadData, "record" | "sharesStore">;
type Core = Pick<ThreadCore, "thread" | "node" | "membership" | "links">;

/** A link to a member that has just connected or unsealed is dialed again within this time. */
const REDIAL_MS = 1500;

export class ClusterObserver {
  readonly #data: Data;
  readonly #core: Core;
  #unreachedSinceMs: ReadonlyMap<number, number> = new Map();

  constructor(data: Data, core: Core) {
    this.#data = data;
    this.#core = core;
  }

  /** The members that this node cannot reach. */
  links(): Omit<Observation, "conditions"> {
    const { thread, membership, links } = this.#core;
    const nowMs = thread.clock.monotonicMs();
    const members = [...membership.withClusterPort.values()];
    const unreached = members.filter(
      ({ incarnation, isConnected, isSealed }) =>
        isConnected && !isSealed && !thread.barrier.isSealed && !links.reaches(incarnation),
    );
    const before = this.#unreachedSinceMs;
    this.#unreachedSinceMs = new Map(unreached.map(({ incarnation: id }) => [id, before.get(id) ?? nowMs]));
    return {
      withoutRaft: members.flatMap(({ incarnation, isConnected }) => (isConnected ? [] : [incarnation])),
      withoutForwarding: [...this.#unreachedSinceMs].flatMap(([id, ms]) =>
        nowMs - ms < REDIAL_MS ? [] : [id],
      ),
    };
  }

  cluster(own: Observation, isReadable: boolean): ObservedCluster {
    const { thread, node, membership } = this.#core;
    const self = this.#data.record.incarnation;
    const all = membership.nodes;
    const members = all.size === 1 ? all : membership.withClusterPort;
    const names = new Map(Array.from(members, ([name, { incarnation }]) => [incarnation, name]));
    const namesOf = (ids: readonly number[] = []): string[] => ids.flatMap((id) => names.get(id) ?? []);
    const observed = (name: string, member: MemberView): ObservedNode => {
      const { incarnation, isVoter, isConnected = false, version, host, zone } = member;
      const {
        conditions = [],
        withoutRaft,
        withoutForwarding,
      } = (incarnation === self ? own : member.observation) ?? {};
      const isSealed = incarnation === self ? node.isSealed() : member.isSealed;
      const links = { withoutRaft: namesOf(withoutRaft), withoutForwarding: namesOf(withoutForwarding) };
      return { name, isVoter, isConnected, isSealed, version, host, zone, conditions, ...links };
    };
    const leader = thread.status.get("leader");
    return {
      storage: this.#data.sharesStore ? "shared" : "raft",
      unsealsAutomatically: isReadable && node.sealConfig()?.type !== SHAMIR.type,
      hasDrSecondary: hasDrSecondary([...all.values()]),
      leader: leader === self && !thread.status.isOpenLeader ? undefined : names.get(leader),
      nodes: Array.from(members, ([name, member]) => observed(name, member)),
      hasUnseenMembers: members.size < all.size,
    };
  }
}
