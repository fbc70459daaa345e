// How fit this node and its peers are to lead, and the election timeout: what notes carry between nodes.
import type { RawNode } from "#raft/core/raw-node.ts";
import type { PeerNote } from "../ports.ts";
import type { LogTimeNote, NodeTiming } from "../raft-node-options.ts";
import { ElectionTiming } from "./election-timing.ts";
import { RoundTrips } from "./round-trips.ts";

/** The measurements are not evaluated for every note. */
const REQUIRED_AGE_MS = 250;

export class Readiness {
  readonly timing: ElectionTiming;
  readonly roundTrips = new RoundTrips();
  readonly #raw: RawNode;
  readonly #tickMs: number;
  readonly #eligible = new Set<number>();
  /** The other voters, as of this node's last round as leader. */
  #voters: readonly number[] = [];
  #neededAfter = Number.MAX_SAFE_INTEGER;
  #isReluctant = false;
  #isLeaving = false;
  #diskStalls = false;
  #requestsStall = false;
  #commitsStick = false;
  #required = { ms: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor({ raw, timing }: { raw: RawNode; timing: NodeTiming }) {
    this.#raw = raw;
    this.#tickMs = timing.tickMs;
    this.timing = new ElectionTiming({
      floorMs: timing.electionFloorMs,
      ceilingMs: timing.electionCeilingMs,
    });
  }

  get stalls(): { readonly disk: boolean; readonly requests: boolean } {
    return { disk: this.#diskStalls, requests: this.#requestsStall };
  }

  get isFit(): boolean {
    const isStuck = this.#diskStalls || this.#requestsStall || this.#commitsStick;
    return !this.#isReluctant && !this.#isLeaving && !isStuck;
  }

  /** The part of the log that the leader keeps for non-voters. */
  get neededAfter(): number {
    return this.#neededAfter;
  }

  setVoters(voters: readonly number[]): void {
    this.#voters = voters;
  }

  /** Elections and commits wait for voters only: how far away others are must not slow a failover. */
  measuredRoundTrip(peer: number, ms: number, nowMs: number): void {
    if (this.#voters.includes(peer)) this.timing.measuredRoundTrip(ms, nowMs);
  }

  isEligible(peer: number): boolean {
    return this.#eligible.has(peer);
  }

  setReluctant(isReluctant: boolean): void {
    this.#change(() => {
      this.#isReluctant = isReluctant;
    });
  }

  /** This leader was asked to transfer leadership. */
  setLeaving(isLeaving: boolean): void {
    this.#change(() => {
      this.#isLeaving = isLeaving;
    });
  }

  diskIsStalled(isStalled: boolean): void {
    this.#change(() => {
      this.#diskStalls = isStalled;
    });
  }

  requestsAreStalled(isStalled: boolean): void {
    this.#change(() => {
      this.#requestsStall = isStalled;
    });
  }

  /** Set after stepping down for lack of acknowledgements, until this node leads or an entry commits. */
  commitsAreStuck(areStuck: boolean): void {
    if (areStuck === this.#commitsStick) return;
    this.#change(() => {
      this.#commitsStick = areStuck;
    });
  }

  note(logTime: LogTimeNote, nowMs: number): PeerNote {
    if (nowMs - this.#required.atMs >= REQUIRED_AGE_MS)
      this.#required = { ms: this.timing.requiredMs(nowMs), atMs: nowMs };
    const { agreedMs } = this.timing;
    return { electionWishMs: this.#required.ms, electionMs: agreedMs, isEligible: this.isFit, ...logTime };
  }

  heard(from: number, note: PeerNote, isFromLeader: boolean): void {
    this.timing.heardRequirement(from, note.electionWishMs);
    if (isFromLeader) this.#neededAfter = note.neededAfter ?? Number.MAX_SAFE_INTEGER;
    if (isFromLeader && this.timing.follow(note.electionMs)) this.adoptTimeout();
    if (note.isEligible === this.#eligible.has(from)) return;
    if (note.isEligible) this.#eligible.add(from);
    else this.#eligible.delete(from);
    this.#raw.setEligiblePeers(this.#eligible);
  }

  /** Tells the core of a changed timeout. */
  adoptTimeout(): void {
    this.#raw.setElectionTicks(Math.ceil(this.timing.agreedMs / this.#tickMs));
  }

  forgetPeersBut(peers: ReadonlySet<number>): void {
    this.timing.forgetPeersBut(peers);
    this.roundTrips.forgetPeersBut(peers);
    for (const peer of this.#eligible) if (!peers.has(peer)) this.#eligible.delete(peer);
  }

  #change(set: () => void): void {
    const wasFit = this.isFit;
    set();
    if (wasFit !== this.isFit) this.#raw.setReluctant(!this.isFit);
  }
}
