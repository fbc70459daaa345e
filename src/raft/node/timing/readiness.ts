// How fit this node and its peers are to lead, and the election timeout: what notes carry between nodes.
import type { RawNode } from "#raft/core/raw-node.ts";
import type { NodeRole, PeerNote } from "../ports.ts";
import type { LogTimeNote, NodeTiming } from "../raft-node-options.ts";
import { ElectionTiming } from "./election-timing.ts";
import { RoundTrips } from "./round-trips.ts";

/** The measurements are not evaluated for every note. */
const REQUIRED_AGE_MS = 250;
/** A failover takes up to two election timeouts to begin, and one to complete. */
const SLACK_FACTOR = 3;
/** This many terms without a leader can be split votes. More indicate that the timeout is too short. */
const UNLUCKY_TERMS = 3;

export class Readiness {
  readonly timing: ElectionTiming;
  readonly roundTrips = new RoundTrips();
  readonly #raw: RawNode;
  readonly #tickMs: number;
  readonly #floorMs: number;
  readonly #eligible = new Set<number>();
  /** The other voters, as of this node's last round as leader. */
  #voters: readonly number[] = [];
  #neededAfter = Number.MAX_SAFE_INTEGER;
  #isReluctant = false;
  #isLeaving = false;
  #diskStalls = false;
  #requestFault: string | undefined;
  #role: NodeRole = { role: "follower", term: 0, leader: 0 };
  #termsWithoutLeader = 0;
  #commitsStick = false;
  #required = { ms: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor({ raw, timing }: { raw: RawNode; timing: NodeTiming }) {
    this.#raw = raw;
    this.#tickMs = timing.tickMs;
    this.#floorMs = timing.electionFloorMs;
    this.timing = new ElectionTiming({
      floorMs: timing.electionFloorMs,
      ceilingMs: timing.electionCeilingMs,
    });
  }

  get stalls(): { readonly disk: boolean; readonly requests: string | undefined } {
    return { disk: this.#diskStalls, requests: this.#requestFault };
  }

  /** Added to the cluster's other timeouts while it or this node is slow; 0 on healthy machines. */
  slackMs(nowMs: number): number {
    const slowestMs = Math.max(this.timing.agreedMs, this.#requiredMs(nowMs));
    return Math.round(SLACK_FACTOR * (slowestMs - this.#floorMs));
  }

  /** Only a leader adapts the timeout to measurements, so elections that keep failing must lengthen it. */
  roleChanged(role: NodeRole): void {
    const isNewTerm = role.term > this.#role.term;
    this.#change(() => {
      this.#role = role;
      if (role.role === "leader") this.#commitsStick = false;
    });
    if (role.leader !== 0) this.#termsWithoutLeader = 0;
    else if (isNewTerm && ++this.#termsWithoutLeader > UNLUCKY_TERMS) {
      if (this.timing.follow(2 * this.timing.agreedMs)) this.adoptTimeout();
    }
  }

  get isFit(): boolean {
    const isStuck = this.#diskStalls || this.#requestFault !== undefined || this.#commitsStick;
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

  setRequestFault(fault: string | undefined): void {
    this.#change(() => {
      this.#requestFault = fault;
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
    const { agreedMs } = this.timing;
    return {
      electionWishMs: this.#requiredMs(nowMs),
      electionMs: agreedMs,
      isEligible: this.isFit,
      ...logTime,
    };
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

  #requiredMs(nowMs: number): number {
    if (nowMs - this.#required.atMs >= REQUIRED_AGE_MS)
      this.#required = { ms: this.timing.requiredMs(nowMs), atMs: nowMs };
    return this.#required.ms;
  }

  /** The core hands a reluctant leader's role to any eligible voter, so stalls are left to `StallWatch`. */
  #change(set: () => void): void {
    set();
    this.#raw.setReluctant(this.#role.role === "leader" ? this.#isReluctant || this.#isLeaving : !this.isFit);
  }
}
