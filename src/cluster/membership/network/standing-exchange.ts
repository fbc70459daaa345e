// Both ends of the member status service. Nodes that cannot replicate with each other, because one has
// removed the other, exchange their lineages here, so that a DR failover still leaves one primary.
import type { Introduction, Lineage } from "#raft/grpc/peer-protocol.ts";
import {
  acceptsRemoval,
  mayLearnOf,
  missedFailover,
  type Requester,
  standingOf,
} from "../lineage/standing.ts";
import type { Member } from "../member.ts";
import type { MemberDialer } from "./member-dialer.ts";
import { fetchMemberStatus, type MemberStatusRequest, type MemberStatusResponse } from "./member-status.ts";
import type { MemberTable } from "./member-table.ts";
import type { DialOptions, DialTarget } from "./pinned-dial.ts";

export interface StandingExchangeOptions {
  readonly self: number;
  readonly table: MemberTable;
  readonly cluster: () => Lineage | undefined;
  readonly earlierFailovers?: readonly Lineage[] | undefined;
  /** Also finds former members. */
  readonly recordOf: (
    incarnation: number,
  ) => Pick<Member, "pins" | "removedAtMs" | "retiredPins"> | undefined;
  readonly dialer: MemberDialer;
  readonly dial: () => DialOptions;
  /**
   * A current or former member has named a lineage that a failover began. Its signature is not checked yet.
   */
  readonly introduced: (peer: number, theirs: Introduction) => void;
  /** A member with the authority to do so has responded that this node was removed. */
  readonly removed: () => void;
}

export class StandingExchange {
  readonly #options: StandingExchangeOptions;
  /** One request per node at a time. */
  readonly #asking = new Set<number>();

  constructor(options: StandingExchangeOptions) {
    this.#options = options;
  }

  respond(question: MemberStatusRequest & { readonly pin: string }): MemberStatusResponse {
    const { table, cluster, earlierFailovers = [], introduced } = this.#options;
    const requester: Requester = {
      lineage: question.lineage,
      known: this.#knownAs(question.incarnation, question.pin),
    };
    if (requester.known && requester.lineage.replaced) introduced(question.incarnation, question);
    const own = cluster();
    // It still learns of its removal, so that it seals unless it has already failed over.
    if (own && this.#retiredPins(question.incarnation)?.includes(question.pin))
      return { status: "removed", lineage: { clusterId: own.clusterId, lineageId: own.lineageId } };
    if (own === undefined || table.members.size === 0) return { status: "undecided" };
    // The records of a superseded table are those of the replaced lineage.
    const status = table.isSuperseded ? "undecided" : standingOf(own, requester);
    const missed = missedFailover(own, earlierFailovers, requester);
    // Without members, the requester stays halted: no node replicates that lineage anymore.
    if (missed) return { status, lineage: missed };
    if (mayLearnOf(own, requester)) return { status, lineage: own, members: requester.known && table.known };
    const { clusterId, lineageId } = own;
    return status === "removed" ? { status, lineage: { clusterId, lineageId } } : { status };
  }

  /** Asks a member why it rejects this node: it may have removed it, or lag behind and not know it yet. */
  async queryMember(peer: number, target: () => DialTarget): Promise<void> {
    const { cluster, removed } = this.#options;
    const askedIn = cluster()?.lineageId;
    const response = await this.ask(peer, target);
    const own = cluster();
    if (response?.status !== "removed" || !own || own.lineageId !== askedIn) return;
    if (response.lineage && acceptsRemoval(own, response.lineage)) removed();
  }

  /** Exchanges lineages with a current or former member. @param target throws if its address is unknown */
  async ask(peer: number, target: () => DialTarget): Promise<MemberStatusResponse | undefined> {
    const { self, table, cluster, dial, dialer, introduced } = this.#options;
    const lineage = cluster();
    if (lineage === undefined || this.#asking.has(peer) || this.#retiredPins(peer)) return undefined;
    this.#asking.add(peer);
    let response: MemberStatusResponse | undefined;
    try {
      response = await fetchMemberStatus(
        target(),
        { lineage, members: table.known, incarnation: self },
        dial(),
        (to, options) => dialer.dial(peer, to, options),
      );
    } catch {
      // The caller asks again.
    }
    this.#asking.delete(peer);
    if (response?.lineage?.replaced && !this.#retiredPins(peer))
      introduced(peer, { lineage: response.lineage, members: response.members });
    return response;
  }

  /** The records of a superseded table are those of the replaced lineage, and no longer count. */
  #retiredPins(incarnation: number): readonly string[] | undefined {
    const { table, recordOf } = this.#options;
    return table.isSuperseded ? undefined : recordOf(incarnation)?.retiredPins;
  }

  #knownAs(incarnation: number, pin: string): Requester["known"] {
    const { table, recordOf } = this.#options;
    if (table.memberOf(pin) !== undefined) return "member";
    const record = recordOf(incarnation);
    if (!record?.pins.includes(pin)) return undefined;
    return record.removedAtMs === undefined ? "recorded" : "removed";
  }
}
