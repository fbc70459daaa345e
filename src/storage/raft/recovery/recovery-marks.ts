// Data that a node stores with a checkpoint or snapshot: the membership there, whether it stopped cleanly,
// and how far each member had acknowledged the log.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { LogMark, LogPort, LogWork } from "#raft/node/ports.ts";
import { UnknownFormatError } from "../../entry-payload.ts";
import type { StateWrite } from "../../state/applied-state.ts";

const NODE_MARK_LAYOUT = 1;
const CLEAN = 1;
const AUTO_LEAVE = 2;

export interface NodeMark {
  /** The membership after the marked entry. */
  readonly membership: Membership;
  /** Nothing was applied to the state store after it was made durable here. */
  readonly isClean: boolean;
  /** How far each member had acknowledged the log. Older versions neither write nor read it. */
  readonly acknowledged?: readonly Acknowledgement[];
}

export function encodeNodeMark({ membership, isClean, acknowledged = [] }: NodeMark): Uint8Array {
  const flags = (isClean ? CLEAN : 0) | (membership.autoLeave ? AUTO_LEAVE : 0);
  const out = new ByteWriter(128).u8(NODE_MARK_LAYOUT).u8(flags);
  const { voters, votersOutgoing, learners, learnersNext } = membership;
  for (const ids of [voters, votersOutgoing, learners, learnersNext]) {
    out.u16(ids.length);
    for (const id of ids) out.u64(id);
  }
  out.u16(acknowledged.length);
  for (const { member, term, index } of acknowledged) out.u64(member).u64(term).u64(index);
  return out.finish().slice();
}

/** @throws UnknownFormatError, RangeError when truncated */
export function decodeNodeMark(bytes: Uint8Array): NodeMark {
  const input = new ByteReader(bytes);
  const layout = input.u8();
  if (layout !== NODE_MARK_LAYOUT) throw new UnknownFormatError("a checkpoint's mark", layout);
  const flags = input.u8();
  const ids = (): number[] => Array.from({ length: input.u16() }, () => input.u64());
  const membership = {
    voters: ids(),
    votersOutgoing: ids(),
    learners: ids(),
    learnersNext: ids(),
    autoLeave: (flags & AUTO_LEAVE) !== 0,
  };
  const acknowledged = Array.from({ length: input.remaining > 0 ? input.u16() : 0 }, () => {
    return { member: input.u64(), term: input.u64(), index: input.u64() };
  });
  return { membership, isClean: (flags & CLEAN) !== 0, acknowledged };
}

/** Nodes that switch to another lineage may discard entries that they acknowledged in this one. */
export function withoutAcknowledgements({ mark }: Pick<LogPort, "mark">): Pick<LogWork, "snapshot"> {
  if (mark === undefined) return {};
  return { snapshot: { ...mark, data: encodeNodeMark({ ...decodeNodeMark(mark.data), acknowledged: [] }) } };
}

/**
 * A record of the state store that names the snapshot from which the store began. A snapshot replaces the
 * state first and the log second; a node that stopped in between reads here how to replace its log.
 */
export const STATE_MARK_KEY = "!mark";
const STATE_MARK_LAYOUT = 1;

export function stateMarkWrite({ index, term, data }: LogMark): StateWrite {
  const out = new ByteWriter(160).u8(STATE_MARK_LAYOUT).u64(index).u64(term).u16(data.length).raw(data);
  return { key: STATE_MARK_KEY, value: out.finish().slice() };
}

/** @throws UnknownFormatError, RangeError when truncated */
export function decodeStateMark(bytes: Uint8Array): LogMark {
  const input = new ByteReader(bytes);
  const layout = input.u8();
  if (layout !== STATE_MARK_LAYOUT) throw new UnknownFormatError("the state's mark", layout);
  return { index: input.u64(), term: input.u64(), data: input.raw(input.u16()).slice() };
}
