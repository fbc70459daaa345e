// Follows the cluster's members on the consensus thread: their records in the applied state, what they report
// of themselves, and their connections. Other threads get the result as a ClusterView.
import { hostname } from "node:os";
import { FEATURE_LEVEL } from "#lib/base/feature-levels.ts";
import { COFFER_BUILD } from "#lib/base/version.ts";
import { allMembers, allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { KnownMembers, Lineage, PeerDescription } from "#raft/grpc/peer-protocol.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { ClusterView, MemberProgress, MemberView } from "./cluster-view.ts";
import { FormerMembers } from "./former-members.ts";
import { type Member, memberKey, memberRecord } from "./member.ts";
import type { ClusterAddresses } from "./network/addresses.ts";
import { openCredentials } from "./network/node-credentials.ts";
import { type OwnFacts, PeerNetwork, type PeerNetworkOptions } from "./network/peer-network.ts";
import { RouteFile } from "./network/route-file.ts";
import type { ClusterIds, Halt, NodeRecord } from "./node-file.ts";
import { OwnObservation } from "./own-observation.ts";

/** A removed leader keeps leading for this long, until the other members know of its removal. */
const LEAVE_DELAY_MS = 500;
/** How many membership changes are remembered. Snapshots need only recent ones. */
const MAX_HISTORY = 256;

export interface MemberTrackerOptions
  extends Pick<
    PeerNetworkOptions,
    | "credentials"
    | "random"
    | "received"
    | "lost"
    | "unreachable"
    | "removed"
    | "duplicate"
    | "slackMs"
    | "clock"
    | "logger"
  > {
  readonly record: NodeRecord;
  readonly dataDirectory: string;
  readonly addresses: ClusterAddresses;
  readonly placement?: Pick<PeerDescription, "host" | "zone">;
  /**
   * Each start creates a new member. The previous one may still be recorded at this address and is skipped.
   */
  readonly isNewAtEachStart?: boolean;
  readonly store: () => Pick<KvReader, "get" | "entries">;
  readonly isSealed: () => boolean;
  /** The node has started at another place, and may belong to a copy. */
  readonly isMoved?: () => boolean;
  /** Why this node does not replicate, during a DR failover. */
  readonly halt: () => Halt["kind"] | undefined;
  readonly greeted: (theirs: Lineage) => void;
  readonly changed: (view: ClusterView) => void;
}

export class MemberTracker {
  readonly network: PeerNetwork;
  readonly observation = new OwnObservation(
    () => this.network.announce(),
    () => this.#options.isMoved?.() === true,
  );
  readonly #options: MemberTrackerOptions;
  readonly #facts = new Map<number, PeerDescription>();
  /** When each connected peer connected. A lost connection removes the entry. */
  readonly #connectedAtMs = new Map<number, number>();
  readonly #history: { readonly index: number; readonly membership: Membership }[] = [];
  #cluster: ClusterIds | undefined;
  #pins: readonly string[];
  #isRemoved: boolean;
  #voters: ReadonlySet<number> = new Set();
  #membersIndex = 0;
  readonly #former: FormerMembers | undefined;
  #announced: string;
  #isRemovalLogged = false;
  #isChangeDue = false;

  constructor(options: MemberTrackerOptions) {
    const { record, credentials } = options;
    const routeFile = new RouteFile(options.dataDirectory);
    this.#options = options;
    this.#cluster = record.cluster;
    this.#pins = [credentials.pin];
    this.#isRemoved = record.isRemoved === true;
    this.#announced = this.#condition;
    this.network = new PeerNetwork({
      ...options,
      self: record.incarnation,
      address: options.addresses.listen,
      cluster: () => this.#cluster,
      earlierFailovers: record.earlierFailovers,
      facts: () => this.#ownFacts(),
      nameOf: (peer) => this.nameOf(peer),
      greeted: (_peer, theirs) => options.greeted(theirs),
      learned: (peer, facts) => this.#learned(peer, facts),
      recordOf: (incarnation) => this.#recordOf(incarnation),
      removed: () => this.#toldOfRemoval(),
      storedRoutes: options.isMoved?.() ? [] : routeFile.read(),
      routesChanged: (routes) => {
        void routeFile.write(routes);
        this.#announceChange();
      },
    });
    this.#former = this.#watchFormerMembers();
    if (record.halt?.kind === "follows") this.network.setSuperseded(true);
    if (record.introduction && !this.#isRemoved) this.network.receiveMembers(record.introduction);
  }

  #watchFormerMembers(): FormerMembers | undefined {
    const { record, store, clock } = this.#options;
    if (record.site === undefined) return undefined;
    return new FormerMembers({
      site: record.site,
      store,
      membersIndex: () => this.#membersIndex,
      current: () => this.network.table.members.values(),
      ask: (member) => this.network.askFormerMember(member),
      wallMs: () => clock.wallMs(),
    });
  }

  /** Index of the entry that last changed the members. */
  get membersIndex(): number {
    return this.#membersIndex;
  }

  /** The node ID, which operators use. */
  nameOf(incarnation: number): string {
    const { record } = this.#options;
    if (incarnation === record.incarnation) return record.nodeId;
    const known = this.network.table.members.get(incarnation) ?? this.#facts.get(incarnation);
    return known?.nodeId ?? String(incarnation);
  }

  /** Whether another member last reported itself as sealed. */
  isSealed(incarnation: number): boolean {
    return this.#facts.get(incarnation)?.isSealed === true;
  }

  get lineage(): ClusterIds | undefined {
    return this.#cluster;
  }

  /** True even after all other sites were removed: one that was unreachable may still fail over. */
  get mayBeFailedOver(): boolean {
    if (this.#options.record.site !== undefined) return true;
    return new Set([...this.network.table.members.values()].map(({ site }) => site)).size > 1;
  }

  /** Wall time of the last contact with any member of another site; `undefined`: none since the start. */
  get otherSitesHeardAtMs(): number | undefined {
    const { members } = this.network.table;
    const { clock, record } = this.#options;
    const own = members.get(record.incarnation)?.site;
    const others = [...members.values()].filter(({ site }) => site !== own);
    const heardAtMs = Math.max(
      0,
      ...others.map((one) => this.network.view(one.incarnation)?.reachedAtMs ?? 0),
    );
    return heardAtMs === 0 ? undefined : clock.wallMs() - clock.monotonicMs() + heardAtMs;
  }

  /** Called when this node creates a cluster, switches to another lineage, or learns of its predecessors. */
  belongTo(ids: ClusterIds): void {
    // Within one lineage, the node still needs the history to send its state.
    if (ids.lineageId !== this.#cluster?.lineageId) this.#history.length = 0;
    this.#cluster = ids;
    this.#announceChange();
  }

  /** Accepts connections from the members of the cluster that admitted this node. */
  introduce(ids: ClusterIds, members: KnownMembers): void {
    this.#cluster = ids;
    this.network.receiveMembers(members);
  }

  /** The membership from entry `index` on. */
  apply(index: number, membership: Membership): void {
    this.#remember(index, membership);
    this.#membersIndex = index;
    this.#voters = new Set(allVoters(membership));
    const members = allMembers(membership).flatMap((id) => this.#liveRecordOf(id) ?? []);
    const ids = new Set(allMembers(membership));
    for (const known of [this.#facts, this.#connectedAtMs]) {
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
    }
    if (this.#isRemoved) return;
    this.network.apply(index, members);
    this.#announceChange();
    const { incarnation } = this.#options.record;
    if (members.length === 0 || ids.has(incarnation)) return;
    if (this.#recordOf(incarnation)?.removedAtMs === undefined) return;
    setTimeout(() => this.#leave(), LEAVE_DELAY_MS).unref();
  }

  /** The membership after entry `index`, if that is remembered. */
  membershipAt(index: number): Membership | undefined {
    return this.#history.findLast((change) => change.index <= index)?.membership;
  }

  /** To be called every tick. Reports to the members when this node was sealed, unsealed or pledged. */
  tick(): void {
    this.#noteConnections();
    if (!this.#isRemoved) this.#former?.tick(this.#options.clock.monotonicMs());
    if (this.#condition === this.#announced) return;
    this.#announced = this.#condition;
    this.network.announce();
    this.#announceChange();
  }

  get #condition(): "sealed" | "pledged" | "sealed and pledged" | "normal" {
    const isPledged = this.#options.halt() === "pledged";
    if (this.#options.isSealed()) return isPledged ? "sealed and pledged" : "sealed";
    return isPledged ? "pledged" : "normal";
  }

  /**
   * Uses the credentials that are in the node's file now.
   * @param pins of the certificates that members have to accept: the one in use, the next, and the one before
   */
  async credentialsChanged(pins: readonly string[]): Promise<void> {
    const { dataDirectory, record } = this.#options;
    const credentials = await openCredentials(dataDirectory, record.nodeId);
    this.#pins = pins;
    this.network.setCredentials(credentials);
    this.network.announce();
    this.#announceChange();
  }

  /**
   * Names of the members that would not accept the certificate yet: this node itself until its record has the
   * pin, then the members that have not applied that record.
   */
  membersWithout(pin: string): readonly string[] {
    const { incarnation, nodeId } = this.#options.record;
    const { members, peers } = this.network.table;
    if (!members.get(incarnation)?.pins.includes(pin)) return [nodeId];
    const applied = (peer: number): number => this.#facts.get(peer)?.members?.index ?? 0;
    return peers.filter((peer) => applied(peer) < this.#membersIndex).map((peer) => this.nameOf(peer));
  }

  get view(): ClusterView {
    const members = [...this.network.table.members.values()].map((member) => this.#viewOf(member));
    members.sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
    return { ids: this.#cluster, members, routes: this.network.dialer.routes };
  }

  progressOf(incarnation: number, match: number): MemberProgress {
    const view = this.network.view(incarnation);
    const nowMs = this.#options.clock.monotonicMs();
    const connectedAtMs = this.#connectedAtMs.get(incarnation) ?? nowMs;
    const heardAtMs = view?.heardAtMs;
    return {
      incarnation,
      match,
      isConnected: view?.isConnected ?? false,
      connectedMs: nowMs - connectedAtMs,
      heardMsAgo: heardAtMs === undefined ? undefined : nowMs - heardAtMs,
      reachedMsAgo: view?.reachedAtMs === undefined ? undefined : nowMs - view.reachedAtMs,
      roundTripMs: view?.roundTripMs,
    };
  }

  /** Monotonic time of the peer's last message in whole milliseconds; 0: none since the start. */
  heardAtMs(peer: number): number {
    return Math.floor(this.network.view(peer)?.heardAtMs ?? 0);
  }

  /** The request that fetches the state from a member, up to entry `atLeast` or further. */
  snapshotRequest(from: number, atLeast: number) {
    const contact = this.network.table.contactOf(from);
    return contact && this.#cluster && { from: contact, atLeast, ids: this.#cluster };
  }

  #remember(index: number, membership: Membership): void {
    const last = this.#history.at(-1);
    // A snapshot or an archive has replaced the state.
    if (last !== undefined && index < last.index) this.#history.length = 0;
    this.#history.push({ index, membership });
    if (this.#history.length > MAX_HISTORY) this.#history.shift();
  }

  #noteConnections(): void {
    for (const peer of this.network.table.peers) {
      const isConnected = this.network.view(peer)?.isConnected === true;
      if (isConnected === this.#connectedAtMs.has(peer)) continue;
      if (isConnected) this.#connectedAtMs.set(peer, this.#options.clock.monotonicMs());
      else this.#connectedAtMs.delete(peer);
      this.#announceChange();
    }
  }

  #ownFacts(): OwnFacts {
    const { record, addresses, isSealed } = this.#options;
    const { apiAddr, clusterAddr, forwardingAddr } = addresses;
    return {
      nodeId: record.nodeId,
      site: record.site ?? "",
      apiAddr,
      clusterAddr,
      forwardingAddr,
      hostname: hostname(),
      ...this.#options.placement,
      version: COFFER_BUILD,
      isSealed: isSealed(),
      featureLevel: FEATURE_LEVEL,
      pins: this.#pins,
      ...(this.#options.halt() === "pledged" && { isFailoverPending: true }),
      observation: this.observation.current,
    };
  }

  #learned(peer: number, facts: PeerDescription): void {
    this.#facts.set(peer, facts);
    this.#announceChange();
  }

  #viewOf(member: Member): MemberView {
    const { incarnation } = member;
    const isSelf = incarnation === this.#options.record.incarnation;
    const facts = isSelf ? this.#ownFacts() : this.#facts.get(incarnation);
    return {
      ...member,
      ...this.network.table.contactOf(incarnation),
      ...(isSelf && { pins: this.#pins }),
      isVoter: this.#voters.has(incarnation),
      reported: facts && {
        nodeId: facts.nodeId,
        site: facts.site || undefined,
        clusterAddr: facts.clusterAddr,
        forwardingAddr: facts.forwardingAddr,
        pins: facts.pins,
      },
      apiAddr: facts?.apiAddr ?? member.redirectAddr ?? "",
      hostname: facts?.hostname ?? "",
      host: facts?.host,
      zone: facts?.zone,
      version: facts?.version ?? "",
      isSealed: facts?.isSealed ?? false,
      featureLevel: facts?.featureLevel ?? this.#recordedLevel(member),
      isConnected: isSelf || this.#connectedAtMs.has(incarnation),
      isFailoverPending: facts?.isFailoverPending === true,
      ...(facts?.observation && { observation: facts.observation }),
    };
  }

  /** Without a cluster port no report arrives. Each start writes a new record, so its level is current. */
  #recordedLevel({ featureLevel, redirectAddr }: Member): number | undefined {
    const { addresses, isNewAtEachStart } = this.#options;
    if (!isNewAtEachStart || (addresses.isClustered && redirectAddr === undefined)) return undefined;
    return featureLevel;
  }

  #liveRecordOf(incarnation: number): Member | undefined {
    const { record, addresses, isNewAtEachStart } = this.#options;
    const found = this.#recordOf(incarnation);
    const isHere = found?.clusterAddr === addresses.clusterAddr && incarnation !== record.incarnation;
    // Nodes without a cluster port can share an address, such as a load balancer's.
    const isFormer = isHere && (addresses.isClustered || found.nodeId === record.nodeId);
    return isNewAtEachStart && isFormer ? undefined : found;
  }

  /** `undefined` for the first member until the cluster is initialized. */
  #recordOf(incarnation: number): Member | undefined {
    const { store, logger } = this.#options;
    const stored = store().get(memberKey(incarnation));
    if (stored === undefined) return undefined;
    try {
      return memberRecord.decode(stored.value);
    } catch (error) {
      logger.error("the record of a member cannot be read", {
        member: incarnation,
        reason: (error as Error).message,
      });
      return undefined;
    }
  }

  /** A halted node stays unsealed: it may be about to become the primary, or hold the list of lost writes. */
  #toldOfRemoval(): void {
    const { halt, logger } = this.#options;
    if (halt() === undefined) this.#leave();
    else if (halt() === "follows" && !this.#isRemovalLogged) {
      this.#isRemovalLogged = true;
      logger.error(
        "the new primary has removed this node: run `coffer operator site missing-writes`, copy the snapshot that it names, then restart the node with an empty data directory",
      );
    }
  }

  /** Withdraws this node from the cluster permanently. */
  #leave(): void {
    if (this.#isRemoved) return;
    this.#isRemoved = true;
    this.network.close().catch(() => {});
    this.#options.removed();
  }

  /** Notifies the other threads once for all changes of a turn. */
  #announceChange(): void {
    if (this.#isChangeDue) return;
    this.#isChangeDue = true;
    setImmediate(() => {
      this.#isChangeDue = false;
      this.#options.changed(this.view);
    });
  }
}
