// The connections between a node and the other members: listens for them, dials them, carries Raft's
// messages, and follows changes of the membership.
import { Server } from "@grpc/grpc-js";
import { plainAddress } from "#lib/address/cidr.ts";
import { type HostPort, parseMemberAddress } from "#lib/address/host-port.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { DialError } from "#raft/grpc/peer-dialer.ts";
import type {
  Introduction,
  KnownMembers,
  Lineage,
  MemberContact,
  PeerDescription,
  PeerView,
} from "#raft/grpc/peer-protocol.ts";
import { RUNS_AT } from "#raft/grpc/raft-service.ts";
import { RaftTransport } from "#raft/grpc/raft-transport.ts";
import type { TransportEvents } from "#raft/grpc/transport-events.ts";
import { withWideWindows } from "#raft/grpc/wire/receive-window.ts";
import type { PeerBatch, Transport } from "#raft/node/ports.ts";
import type { Member } from "../member.ts";
import { MemberDialer, type MemberDialerOptions } from "./member-dialer.ts";
import { addMemberStatusService, MAX_STATUS_BYTES } from "./member-status.ts";
import { AlternativeAddresses, type MemberAddress, MemberTable } from "./member-table.ts";
import type { NodeCredentials } from "./node-credentials.ts";
import { type DialOptions, dialTimeouts } from "./pinned-dial.ts";
import { PinnedListener } from "./pinned-listener.ts";
import { type Rejection, RejectionLog } from "./rejection-log.ts";
import { StandingExchange } from "./standing-exchange.ts";

/** This node's report to other members, without the list of members, which this class adds. */
export type OwnFacts = Omit<PeerDescription, "members">;

export interface PeerNetworkOptions extends MemberDialerOptions {
  readonly self: number;
  /** Where members connect. An empty host stands for every interface. */
  readonly address: HostPort;
  readonly credentials: NodeCredentials;
  /** `undefined` while this node belongs to no cluster. */
  readonly cluster: () => Lineage | undefined;
  /** See `NodeRecord.earlierFailovers`. */
  readonly earlierFailovers?: readonly Lineage[] | undefined;
  readonly facts: () => OwnFacts;
  /** The node ID, which operators use. */
  readonly nameOf: (peer: number) => string;
  readonly received: (from: number, batch: PeerBatch) => void;
  /** The peer's process has exited. */
  readonly lost: (peer: number) => void;
  readonly unreachable: (peer: number) => void;
  readonly greeted: (peer: number, theirs: Lineage) => void;
  /** A peer has reported new facts about itself. */
  readonly learned: (peer: number, facts: PeerDescription) => void;
  /** Also finds former members. */
  readonly recordOf: (
    incarnation: number,
  ) => Pick<Member, "pins" | "removedAtMs" | "retiredPins"> | undefined;
  /** A member has responded that this node was removed from the cluster. */
  readonly removed: () => void;
  /** A member rejects this process, because another one runs with a copy of the same data directory. */
  readonly duplicate: (reason: string) => void;
  /** Added to timeouts while the cluster is slow. */
  readonly slackMs: () => number;
  readonly clock: Clock;
  readonly random: (bound: number) => number;
  readonly logger: Logger;
}

/** How often the log repeats which members cannot be reached. */
const REMINDER_MS = 60_000;

export class PeerNetwork implements Transport {
  readonly dialer: MemberDialer;
  readonly #options: PeerNetworkOptions;
  readonly #table: MemberTable;
  readonly #transport: RaftTransport;
  readonly #listener: PinnedListener;
  readonly #standing: StandingExchange;
  readonly #impostors: RejectionLog;
  readonly #alternatives = new AlternativeAddresses();
  readonly #reminder: NodeJS.Timeout;
  /** Last logged state by peer. The two connections of a peer, messages and heartbeats, are logged as one. */
  readonly #loggedUp = new Map<number, boolean>();
  /** Why each peer's last connection or dial failed. */
  readonly #failures = new Map<number, string>();
  /** The IP address of each peer's last accepted greeting. A rejected copy of it must attract no dials. */
  readonly #sources = new Map<number, string>();
  #credentials: NodeCredentials;
  #isClosed = false;

  constructor(options: PeerNetworkOptions) {
    const { self, cluster, clock, random, logger, slackMs } = options;
    this.#options = options;
    this.#credentials = options.credentials;
    this.#table = new MemberTable(self);
    this.dialer = new MemberDialer(options);
    this.#standing = new StandingExchange({
      ...options,
      table: this.#table,
      dialer: this.dialer,
      dial: () => this.#dialOptions(),
      introduced: (peer, theirs) => this.#introduced(peer, theirs),
    });
    this.#transport = new RaftTransport({
      self,
      cluster,
      facts: () => ({ ...options.facts(), members: this.#table.known }),
      addressOf: (peer) => this.#table.contactOf(peer)?.clusterAddr,
      dialer: {
        dial: (peer) =>
          this.#alternatives.dial(peer, async (address) =>
            this.dialer.dial(peer, { ...this.#target(peer), ...address }, this.#dialOptions()),
          ),
      },
      events: this.#events(),
      slackMs,
      clock,
      random,
    });
    this.#reminder = setInterval(() => this.#remind(), REMINDER_MS).unref();
    this.#impostors = new RejectionLog(
      ({ source, reason }) => logger.error(reason, { refused: source }),
      () => clock.monotonicMs(),
    );
    this.#listener = new PinnedListener({
      address: options.address,
      isShared: false,
      credentials: options.credentials,
      memberOf: (pin) => this.#table.memberOf(pin),
      services: this.#services(),
      clock,
      rejected: (rejection) => logger.warn("rejected a connection from another node", { ...rejection }),
    });
  }

  /** @returns the port */
  listen(): Promise<number> {
    return this.#listener.listen();
  }

  get table(): MemberTable {
    return this.#table;
  }

  get rejections(): number {
    return this.#listener.rejections;
  }

  view(peer: number): PeerView | undefined {
    return this.#transport.view(peer);
  }

  send(peer: number, batch: PeerBatch): void {
    // A replaced node already greets with the new lineage, while its Raft node runs until a restore finishes.
    if (!this.#table.isSuperseded) this.#transport.send(peer, batch);
  }

  /** Sets the members from entry `index` on, and closes the connections of all others. */
  apply(index: number, members: readonly Member[]): void {
    this.#change(() => this.#table.apply(index, members));
    this.#transport.announce();
  }

  /** Takes the list of another member; the first one comes from the cluster that admitted this node. */
  receiveMembers(known: KnownMembers): void {
    if (this.#changes(() => this.#table.receive(known))) this.#follow();
    for (const address of this.#table.otherAddresses(known)) this.#alternatives.add(address);
  }

  /** Reports this node's facts to the members again. */
  announce(): void {
    this.#transport.announce();
  }

  /** Exchanges lineages with a removed member, which may have become the primary by a DR failover. */
  async askFormerMember(contact: MemberContact): Promise<void> {
    await this.#standing.ask(contact.incarnation, () => this.#target(contact.incarnation, contact));
  }

  /** Whether the applied members are those of a replaced lineage: see `MemberTable.isSuperseded`. */
  setSuperseded(isSuperseded: boolean): void {
    this.#change(() => this.#table.setSuperseded(isSuperseded));
  }

  /** Greets all members again after this node switched to another lineage. */
  restart(): void {
    for (const peer of this.#table.peers) this.#transport.restart(peer);
  }

  /** Replaces the credentials. Each old connection is closed once its replacement is open. */
  setCredentials(credentials: NodeCredentials): void {
    if (credentials.pin === this.#credentials.pin) return;
    this.#credentials = credentials;
    this.#listener.setCredentials(credentials);
    this.#transport.renew();
  }

  /** Dials members at these addresses too. @returns how many of the addresses are those of members */
  tryAddresses(addresses: readonly MemberAddress[]): number {
    const peers = this.#table.peers;
    const theirs = addresses.filter(
      (address) => peers.includes(address.incarnation) && this.#alternatives.add(address),
    );
    for (const { incarnation } of theirs) {
      if (!this.view(incarnation)?.isConnected) this.#transport.restart(incarnation);
    }
    return theirs.length;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#reminder);
    this.#transport.close();
    await this.#listener.close();
  }

  #change(change: () => void): void {
    this.#changes(() => {
      change();
      return true;
    });
    this.#follow();
  }

  /** Applies `change`, and reconnects to peers whose address it changed. */
  #changes(change: () => boolean): boolean {
    // A new certificate alone needs no reconnect: the one that the peer presented is still valid.
    const before = new Map(this.#table.peers.map((peer) => [peer, this.#addressOf(peer)]));
    if (!change()) return false;
    for (const [peer, address] of before) {
      if (this.#table.contactOf(peer) && this.#addressOf(peer) !== address) this.#transport.restart(peer);
    }
    return true;
  }

  #follow(): void {
    this.#transport.setPeers(this.#table.peers);
    this.#listener.rejudge();
  }

  #remind(): void {
    for (const peer of this.#table.peers) {
      if (this.view(peer)?.isConnected) continue;
      const member = this.#options.nameOf(peer);
      this.#options.logger.warn("still no connection to a member", {
        member,
        address: this.#addressOf(peer),
        reason: this.#failures.get(peer),
      });
    }
  }

  #addressOf(peer: number): string {
    return this.#table.contactOf(peer)?.clusterAddr ?? "unknown";
  }

  #target(
    peer: number,
    contact = this.#table.contactOf(peer),
  ): HostPort & { readonly pins: readonly string[] } {
    const address = contact && parseMemberAddress(contact.clusterAddr);
    if (!contact || !address) throw new DialError("unknown-peer", "its address is unknown");
    return { ...address, pins: contact.pins };
  }

  #suggestSource(member: number): void {
    const host = parseMemberAddress(this.#addressOf(member))?.host;
    const address = this.#sources.get(member);
    if (host !== undefined && address !== undefined) this.dialer.suggest({ member, host, address });
  }

  #dialOptions(): DialOptions {
    const wallMs = this.#options.clock.wallMs();
    return { credentials: this.#credentials, ...dialTimeouts(this.#options.slackMs()), wallMs };
  }

  #services(): { members: Server; strangers: Server } {
    const limits = {
      "grpc.max_receive_message_length": this.#transport.maxFrameBytes,
      "grpc.enable_channelz": 0,
    };
    const members = withWideWindows(new Server(limits));
    this.#transport.addTo(members);
    const strangers = new Server({ ...limits, "grpc.max_receive_message_length": MAX_STATUS_BYTES });
    for (const server of [members, strangers])
      addMemberStatusService(server, (question) => this.#standing.respond(question));
    return { members, strangers };
  }

  #introduced(peer: number, { lineage, members }: Introduction): void {
    const { greeted, cluster } = this.#options;
    if (this.#isClosed) return;
    greeted(peer, lineage);
    const isFollowed = this.#table.isSuperseded && cluster()?.lineageId === lineage.lineageId;
    if (isFollowed && members) this.receiveMembers(members);
  }

  /** @param rejection the witness's message, which names the address of the process that was there first */
  #duplicateOf(witness: number, rejection: string): string {
    const { self, nameOf, facts } = this.#options;
    const name = this.#table.members.get(self)?.nodeId ?? nameOf(self);
    const place = rejection.startsWith(RUNS_AT) ? rejection.slice(RUNS_AT.length) : "another address";
    return `another process is the member "${name}" and runs at ${place}, as "${nameOf(witness)}" reports; this process, at ${facts().clusterAddr}, exits. One data directory is a copy of the other: stop the process that should not run, and restart this one with an empty data directory to rejoin`;
  }

  #impostorOf(peer: number, theirs: PeerDescription | undefined): Rejection {
    const { clusterAddr, hostname } = theirs ?? { clusterAddr: "an unknown address", hostname: "unknown" };
    const place = this.#addressOf(peer);
    const reason = `two processes are the member "${this.#options.nameOf(peer)}", one of them on a copy of the other's data directory: the one at ${place} stays, and this one is rejected`;
    return { source: `${clusterAddr} (host ${hostname})`, reason };
  }

  #events(): TransportEvents {
    const { received, lost, unreachable, greeted, learned, logger } = this.#options;
    return {
      received,
      lost,
      unreachable,
      greeted,
      accepted: (peer, source) => this.#sources.set(peer, plainAddress(source)),
      facts: (peer, facts) => {
        if (this.#changes(() => this.#table.report(peer, facts))) this.#follow();
        this.#alternatives.forget(peer);
        this.#suggestSource(peer);
        if (facts.members) this.receiveMembers(facts.members);
        learned(peer, facts);
      },
      notAdmitted: (peer) => void this.#standing.queryMember(peer, () => this.#target(peer)),
      duplicate: (peer, reason) => this.#options.duplicate(this.#duplicateOf(peer, reason)),
      impostor: (peer, theirs) => this.#impostors.rejected(this.#impostorOf(peer, theirs)),
      malformed: (peer, reason) => logger.error("a member sent a malformed message", { peer, reason }),
      linkChanged: (peer, { isUp, reason }) => {
        if (!isUp) this.#failures.set(peer, reason);
        if (this.#loggedUp.get(peer) === isUp) return;
        this.#loggedUp.set(peer, isUp);
        const link = { member: this.#options.nameOf(peer), address: this.#addressOf(peer) };
        if (isUp) logger.info("connected to a member", link);
        else logger.warn("no connection to a member", { ...link, reason });
      },
    };
  }
}
