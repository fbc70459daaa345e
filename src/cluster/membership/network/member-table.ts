// The members that this node knows, and their addresses. There are three sources: the applied records; a list
// from another member, which may be newer than this node's state; and what each member reports of itself.
import { type HostPort, parseMemberAddress } from "#lib/address/host-port.ts";
import type { KnownMembers, MemberContact, PeerDescription } from "#raft/grpc/peer-protocol.ts";
import type { Member } from "../member.ts";

/** A member's own report. It takes precedence over the member's record. */
type ReportedContact = Pick<PeerDescription, "clusterAddr" | "forwardingAddr" | "pins">;

export class MemberTable {
  readonly #self: number;
  #index = 0;
  #applied = new Map<number, Member>();
  /** The newest list from another member. */
  #received: KnownMembers = { index: 0, members: [] };
  readonly #reported = new Map<number, ReportedContact>();

  /** While superseded: all members that nodes of the new lineage have named. */
  #successors: Map<number, MemberContact> | undefined;

  constructor(self: number) {
    this.#self = self;
  }

  /** By Raft ID, as of the applied state. */
  get members(): ReadonlyMap<number, Member> {
    return this.#applied;
  }

  /**
   * A DR failover has replaced the lineage of the applied members. Its indexes do not compare with those of
   * the new lineage, and it may have removed the very nodes that have the new state.
   */
  get isSuperseded(): boolean {
    return this.#successors !== undefined;
  }

  /** While superseded: a node that replicates the new lineage has named its members. */
  get knowsSuccessors(): boolean {
    return (this.#successors?.size ?? 0) > 0;
  }

  setSuperseded(isSuperseded: boolean): void {
    this.#successors = isSuperseded ? (this.#successors ?? new Map()) : undefined;
    if (!isSuperseded) this.#received = { index: 0, members: [] };
  }

  /** The list for other members. */
  get known(): KnownMembers | undefined {
    if (this.#applied.size === 0 || this.isSuperseded) return undefined;
    const members = [...this.#applied.keys()].flatMap((id) => this.contactOf(id) ?? []);
    return { index: this.#index, members };
  }

  /** All members but this node, including those that its state does not have yet. */
  get peers(): number[] {
    const ids = new Set([...this.#applied.keys(), ...(this.#successors?.keys() ?? [])]);
    if (this.#received.index >= this.#index)
      for (const { incarnation } of this.#received.members) ids.add(incarnation);
    ids.delete(this.#self);
    return [...ids];
  }

  /** The members from entry `index` on. */
  apply(index: number, members: readonly Member[]): void {
    this.#index = index;
    this.#applied = new Map(members.map((member) => [member.incarnation, member]));
    for (const id of this.#reported.keys()) if (!this.#isPeer(id)) this.#reported.delete(id);
  }

  /** Takes the list of another member. @returns false when it is no newer than what is known */
  receive(known: KnownMembers): boolean {
    if (this.#successors) {
      for (const member of known.members) this.#successors.set(member.incarnation, member);
      return true;
    }
    if (known.index <= Math.max(this.#index, this.#received.index - 1)) return false;
    this.#received = known;
    return true;
  }

  /** Takes what a member reports of itself. @returns whether its contact has changed */
  report(peer: number, { clusterAddr, forwardingAddr, pins }: ReportedContact): boolean {
    if (!this.#isPeer(peer) || clusterAddr === "") return false;
    const before = this.contactOf(peer);
    this.#reported.set(peer, { clusterAddr, forwardingAddr, pins });
    const now = this.contactOf(peer);
    return JSON.stringify(before) !== JSON.stringify(now);
  }

  /**
   * Addresses in the list of another member that differ from those known here, for members that have not
   * reported their own since the start of this node. They may be newer or older than the records here.
   */
  otherAddresses({ members }: KnownMembers): MemberAddress[] {
    return members.filter(({ incarnation, clusterAddr }) => {
      if (this.#reported.has(incarnation) || !this.#isPeer(incarnation)) return false;
      return this.contactOf(incarnation)?.clusterAddr !== clusterAddr;
    });
  }

  contactOf(peer: number): MemberContact | undefined {
    const recorded =
      this.#successors?.get(peer) ??
      this.#applied.get(peer) ??
      this.#received.members.find((one) => one.incarnation === peer);
    if (recorded === undefined) return undefined;
    const { incarnation, clusterAddr, forwardingAddr, pins } = recorded;
    const reported = this.#reported.get(peer);
    if (reported === undefined) return { incarnation, clusterAddr, forwardingAddr, pins };
    return { incarnation, ...reported, pins: [...new Set([...pins, ...reported.pins])] };
  }

  /** The member whose certificate has this pin. */
  memberOf(pin: string): number | undefined {
    return this.peers.find((id) => this.contactOf(id)?.pins.includes(pin));
  }

  #isPeer(id: number): boolean {
    return this.peers.includes(id);
  }
}

export type MemberAddress = Pick<MemberContact, "incarnation" | "clusterAddr">;

/** Per member. A new address replaces the one that would be tried last. */
const MAX_ADDRESSES = 8;

/**
 * Addresses to try before those of the table when several members have moved together. A search or another
 * member found them. They are not trusted: the certificate presented there decides.
 */
export class AlternativeAddresses {
  /** Each member's addresses, in the order in which they are tried. */
  readonly #addresses = new Map<number, HostPort[]>();

  /** @returns false when it is not an address */
  add({ incarnation, clusterAddr }: MemberAddress): boolean {
    const address = parseMemberAddress(clusterAddr);
    if (address === undefined) return false;
    const { host, port } = address;
    const known = this.#addresses.get(incarnation) ?? [];
    const others = known.filter((one) => one.host !== host || one.port !== port);
    this.#addresses.set(incarnation, [address, ...others.slice(0, MAX_ADDRESSES - 1)]);
    return true;
  }

  /** Called when the member has reported its own address. */
  forget(peer: number): void {
    this.#addresses.delete(peer);
  }

  /**
   * Dials the member at an alternative address, and after a failure at the address of the table.
   * @param dial called with `undefined` for the address of the table; throws when the member is not there
   */
  async dial<T>(peer: number, dial: (address: HostPort | undefined) => Promise<T>): Promise<T> {
    const addresses = this.#addresses.get(peer) ?? [];
    const [address] = addresses;
    if (address === undefined) return dial(undefined);
    try {
      return await dial(address);
    } catch {
      // It is kept for a later attempt: the member may only have been slow, or not have started yet.
      if (addresses[0] === address) addresses.push(...addresses.splice(0, 1));
      return dial(undefined);
    }
  }
}
