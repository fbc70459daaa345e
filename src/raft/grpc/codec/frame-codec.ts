// The frames of a stream between peers (proto/cluster.proto), in both directions.

import { coffer } from "#proto/cluster.js";
import { entriesBytes } from "#raft/core/entry.ts";
import type { AppliedVoters } from "#raft/core/inputs/applied-voters.ts";
import type { Message } from "#raft/core/message.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { ClockOffset, PeerBatch, PeerNote } from "#raft/node/ports.ts";
import { LANES, type Lane, laneOf } from "../lanes.ts";
import {
  FRAME_FORMAT,
  type Greeting,
  type Introduction,
  type KnownMembers,
  type MemberContact,
  type Observation,
  type PeerDescription,
  type ReplacedLineage,
} from "../peer-protocol.ts";
import { FrameError } from "../wire/message-splitter.ts";
import { decodeMessages } from "./decode-messages.ts";
import { encodeMessages } from "./encode-message.ts";
import { ReusedWriter } from "./reused-writer.ts";

const { Frame, FrameReply: FrameResponse } = coffer.cluster.v1;

/** Longer than any string that a node sends. */
const MAX_TEXT = 512;
/** Above the number of voters, learners and leaving members of any cluster. */
const MAX_MEMBERS = 1024;
/** A cluster gains an epoch with each DR failover or quorum recovery. */
const MAX_LINEAGES = 256;
/** The current certificate and the next one. */
const MAX_PINS = 4;
const MAX_CONDITIONS = 64;

/** The content of one frame; each frame of a peer has one kind of content. */
export interface ReceivedFrame {
  readonly hello: Greeting | undefined;
  readonly facts: PeerDescription | undefined;
  readonly batch: PeerBatch | undefined;
}

export function encodeGreeting(hello: Greeting, facts: PeerDescription): Uint8Array {
  return Frame.encode({ hello: helloProto(hello), facts: factsProto(facts) }).finish();
}

export function encodeFacts(facts: PeerDescription): Uint8Array {
  return Frame.encode({ facts: factsProto(facts) }).finish();
}

const writer = new ReusedWriter(Frame);

/** Valid until the next call: repeated frames produce no garbage. */
export function encodeBatch({ messages, note }: PeerBatch): Uint8Array {
  return writer.encode({ note: noteProto(note), batch: encodeMessages(messages) });
}

export function encodeResponse(hello: Greeting, facts: PeerDescription): Uint8Array {
  return FrameResponse.encode({ hello: helloProto(hello), facts: factsProto(facts) }).finish();
}

/** @throws FrameError */
export function decodeFrame(bytes: Uint8Array): ReceivedFrame {
  const { hello, facts, note, batch } = parsed(() => Frame.decode(bytes));
  return {
    hello: hello ? helloOf(hello) : undefined,
    facts: facts ? factsOf(facts) : undefined,
    batch: note ? { messages: decodeMessages(batch), note: noteOf(note) } : undefined,
  };
}

export function encodeIntroduction({ lineage, members }: Introduction): Uint8Array {
  const hello = helloProto({ ...lineage, from: 0, to: 0, process: 0 });
  return Frame.encode({ hello, ...(members && { facts: { members: membersProto(members) } }) }).finish();
}

/** @throws FrameError */
export function decodeIntroduction(bytes: Uint8Array): Introduction | undefined {
  const { hello, facts } = decodeFrame(bytes);
  return hello && { lineage: hello, members: facts?.members };
}

/** @throws FrameError */
export function decodeResponse(bytes: Uint8Array): Pick<ReceivedFrame, "hello" | "facts"> {
  const { hello, facts } = parsed(() => FrameResponse.decode(bytes));
  return { hello: hello ? helloOf(hello) : undefined, facts: facts ? factsOf(facts) : undefined };
}

function parsed<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    throw new FrameError(`the frame cannot be decoded: ${error instanceof Error ? error.message : error}`);
  }
}

function helloProto({
  replaced = [],
  proof = "",
  signature = "",
  ...hello
}: Greeting): coffer.cluster.v1.Hello.$Properties {
  const ends = replaced.map((end) => ({ ...end, terms: [...end.terms], signature: end.signature ?? "" }));
  return { format: FRAME_FORMAT, ...hello, proof, ...(signature && { signature }), replaced: ends };
}

function helloOf(hello: coffer.cluster.v1.Hello.$Properties): Greeting {
  const { format = 0, clusterId = "", lineageId = "", from = 0, to = 0, process = 0 } = hello;
  if (format !== FRAME_FORMAT) throw new FrameError(`frames of format ${format} are unknown here`);
  const greeting = {
    clusterId: checkedText(clusterId),
    lineageId: checkedText(lineageId),
    from,
    to,
    process,
  };
  if (!hello.replaced?.length) return greeting;
  if (hello.replaced.length > MAX_LINEAGES) throw new FrameError("too many lineages are named");
  return {
    ...greeting,
    replaced: hello.replaced.map(lineageOf),
    proof: checkedText(hello.proof ?? ""),
    ...(hello.signature && { signature: checkedText(hello.signature) }),
  };
}

function lineageOf(lineage: coffer.cluster.v1.ReplacedLineage.$Properties): ReplacedLineage {
  const { id = "", forkIndex = 0, terms = [], atMs = 0, by = "", signature } = lineage;
  const places = terms.map(({ index = 0, term = 0 }) => ({ index: whole(index), term: whole(term) }));
  const fork = { forkIndex: whole(forkIndex), terms: places };
  const signed = signature && { signature: checkedText(signature) };
  return { id: checkedText(id), ...fork, atMs: whole(atMs), by: checkedText(by), ...signed };
}

function factsProto({
  isSealed,
  pins,
  members,
  observation,
  ...facts
}: PeerDescription): coffer.cluster.v1.Facts.$Properties {
  return {
    sealed: isSealed,
    ...facts,
    pins: [...pins],
    ...(members && { members: membersProto(members) }),
    ...(observation && { observation: copyOfObservation(observation) }),
  };
}

/** Too much is cut off rather than rejected, because a report must not end replication. */
function copyOfObservation({
  conditions = [],
  withoutRaft = [],
  withoutForwarding = [],
}: Partial<Observation>) {
  return {
    conditions: conditions.slice(0, MAX_CONDITIONS).map((name) => name.slice(0, MAX_TEXT)),
    withoutRaft: withoutRaft.slice(0, MAX_MEMBERS),
    withoutForwarding: withoutForwarding.slice(0, MAX_MEMBERS),
  };
}

function membersProto({ index, members }: KnownMembers): coffer.cluster.v1.Members.$Properties {
  return { index, members: members.map(({ pins, ...member }) => ({ ...member, pins: [...pins] })) };
}

function factsOf(facts: coffer.cluster.v1.Facts.$Properties): PeerDescription {
  return {
    nodeId: checkedText(facts.nodeId ?? ""),
    site: checkedText(facts.site ?? ""),
    apiAddr: checkedText(facts.apiAddr ?? ""),
    hostname: checkedText(facts.hostname ?? ""),
    version: checkedText(facts.version ?? ""),
    isSealed: facts.sealed ?? false,
    featureLevel: facts.featureLevel ?? 0,
    clusterAddr: checkedText(facts.clusterAddr ?? ""),
    forwardingAddr: checkedText(facts.forwardingAddr ?? ""),
    pins: checkedPins(facts.pins ?? []),
    members: facts.members ? membersOf(facts.members) : undefined,
    ...(facts.host && { host: checkedText(facts.host) }),
    ...(facts.zone && { zone: checkedText(facts.zone) }),
    ...(facts.isFailoverPending && { isFailoverPending: true }),
    ...(facts.observation && { observation: copyOfObservation(facts.observation) }),
  };
}

function membersOf({ index = 0, members = [] }: coffer.cluster.v1.Members.$Properties): KnownMembers {
  if (members.length > MAX_MEMBERS) throw new FrameError("too many members are named");
  return { index: whole(index), members: members.map(contactOf) };
}

function contactOf(member: coffer.cluster.v1.Member.$Properties): MemberContact {
  const { incarnation = 0, clusterAddr = "", forwardingAddr = "", pins = [] } = member;
  return {
    incarnation: whole(incarnation),
    clusterAddr: checkedText(clusterAddr),
    forwardingAddr: checkedText(forwardingAddr),
    pins: checkedPins(pins),
  };
}

function checkedPins(pins: readonly string[]): readonly string[] {
  if (pins.length > MAX_PINS || !pins.every((pin) => /^[0-9a-f]{64}$/.test(pin)))
    throw new FrameError("what should be the hash of a certificate is none");
  return pins;
}

function whole(value: number): number {
  if (!Number.isSafeInteger(value) || value < 0) throw new FrameError("a number is too large");
  return value;
}

function noteProto(note: PeerNote): coffer.cluster.v1.Note.$Properties {
  const { electionWishMs, electionMs, isEligible, logTimeMs, isLogTimeWarm, wallMs, diskRoom } = note;
  const { neededAfter = Number.MAX_SAFE_INTEGER, acknowledged = [] } = note;
  return {
    electionWishMs,
    electionMs,
    eligible: isEligible,
    logTimeMs: Math.floor(logTimeMs),
    logTimeWarm: isLogTimeWarm,
    wallMs: Math.max(0, Math.floor(wallMs)),
    ...(note.offset && { offset: note.offset }),
    diskRoom,
    ...(note.opensTerm && { opensTerm: true }),
    neededAfter: neededAfter === Number.MAX_SAFE_INTEGER ? 0 : neededAfter,
    acknowledged: [...acknowledged],
    ...(note.appliedVoters && { appliedVoters: votersProto(note.appliedVoters) }),
  };
}

function noteOf(note: coffer.cluster.v1.Note.$Properties): PeerNote {
  return {
    electionWishMs: finite(note.electionWishMs ?? 0),
    electionMs: finite(note.electionMs ?? 0),
    isEligible: note.eligible ?? false,
    logTimeMs: time(note.logTimeMs ?? 0),
    isLogTimeWarm: note.logTimeWarm ?? false,
    wallMs: time(note.wallMs ?? 0),
    ...(note.offset && { offset: offsetOf(note.offset) }),
    diskRoom: note.diskRoom ?? 0,
    ...(note.opensTerm && { opensTerm: true }),
    neededAfter: whole(note.neededAfter ?? 0) || Number.MAX_SAFE_INTEGER,
    acknowledged: acknowledgedOf(note.acknowledged ?? []),
    ...(note.appliedVoters && { appliedVoters: votersOf(note.appliedVoters) }),
  };
}

function votersProto(applied: AppliedVoters): coffer.cluster.v1.AppliedVoters.$Properties {
  return { ...applied, voters: [...applied.voters], votersOutgoing: [...applied.votersOutgoing] };
}

function votersOf(applied: coffer.cluster.v1.AppliedVoters.$Properties): AppliedVoters {
  const { index = 0, term = 0, senderTerm = 0, voters = [], votersOutgoing = [] } = applied;
  if (voters.length + votersOutgoing.length > MAX_MEMBERS) throw new FrameError("too many members are named");
  return {
    index: whole(index),
    term: whole(term),
    senderTerm: whole(senderTerm),
    voters: voters.map(whole),
    votersOutgoing: votersOutgoing.map(whole),
  };
}

function offsetOf(offset: coffer.cluster.v1.ClockOffset.$Properties): ClockOffset {
  return {
    ms: time(offset.ms ?? 0),
    undoableMs: time(offset.undoableMs ?? 0),
    undoableUntilMs: time(offset.undoableUntilMs ?? 0),
    confirmedAtMs: time(offset.confirmedAtMs ?? 0),
    ...(offset.skippedMs && { skippedMs: time(offset.skippedMs) }),
    ...(offset.doubtfulMs && { doubtfulMs: time(offset.doubtfulMs) }),
    ...(typeof offset.rewoundMs === "number" && { rewoundMs: time(offset.rewoundMs) }),
  };
}

function acknowledgedOf(
  acknowledged: readonly coffer.cluster.v1.Acknowledgement.$Properties[],
): readonly Acknowledgement[] {
  if (acknowledged.length > MAX_MEMBERS) throw new FrameError("too many members are named");
  return acknowledged.map(({ member = 0, term = 0, index = 0 }) => {
    return { member: whole(member), term: whole(term), index: whole(index) };
  });
}

function finite(value: number): number {
  if (!Number.isFinite(value) || value < 0) throw new FrameError("a note has an invalid duration");
  return value;
}

/** Log time decides TTLs, so an invalid value must not reach it. */
function time(value: number): number {
  if (!Number.isSafeInteger(value)) throw new FrameError("a note has an invalid time");
  return value;
}

function checkedText(text: string): string {
  if (text.length > MAX_TEXT) throw new FrameError("a text is too long");
  return text;
}

// Splits a turn's messages to one peer into frames: by lane, and of bounded size.
export interface OutgoingFrame {
  readonly lane: Lane;
  /** Valid until the next frame is encoded. */
  encode(): Uint8Array;
}

export function splitBatch({ messages, note }: PeerBatch, frameBytes: number): OutgoingFrame[] {
  const frames: OutgoingFrame[] = [];
  for (const lane of LANES) {
    const those = messages.filter((message) => laneOf(message) === lane);
    for (const part of parts(those, frameBytes)) {
      frames.push({ lane, encode: () => encodeBatch({ messages: part, note }) });
    }
  }
  return frames;
}

function parts(messages: readonly Message[], frameBytes: number): Message[][] {
  const all: Message[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const message of messages) {
    const size = message.kind === "append" ? entriesBytes(message.entries) : 0;
    if (bytes + size > frameBytes) {
      all.push([]);
      bytes = 0;
    }
    all.at(-1)?.push(message);
    bytes += size;
  }
  return all;
}
