// Makes one node the only voter after the other voters are lost, and commits its whole log. No other node
// will ever confirm those entries, so the caller starts a new lineage first. Pure.
import { assert } from "#lib/base/assert.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { applyChange } from "#raft/core/confchange/changer.ts";
import type { ConfChange, ConfChangeStep } from "#raft/core/confchange/conf-change.ts";
import { decodeConfChange, encodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import { allMembers, isJoint, type Membership } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { LogPort, LogWork } from "#raft/node/ports.ts";
import { withoutAcknowledgements } from "./recovery-marks.ts";

const PAGE_BYTES = 1 << 20;
/** The most entries that `changesToSoleVoter` returns. A lineage's other members get their votes later. */
export const MAX_CHANGES = 3;
const LEAVE_JOINT: ConfChange = { transition: "auto", steps: [], context: EMPTY_BYTES };

export interface SoleVoterOptions {
  readonly survivor: number;
  /** Others stay as members without a vote, instead of being removed. */
  readonly keepsOthers?: boolean;
  /** Writes that take effect with the change of the members. */
  readonly context?: Uint8Array;
}

type ReadLog = Pick<LogPort, "hardState" | "lastIndex" | "mark" | "term" | "entries">;

/** The membership after the last entry, committed or not. @param start that of the log's mark */
export function membershipAtEnd(log: ReadLog, start: Membership): Membership {
  let membership = start;
  const end = log.lastIndex + 1;
  for (let index = (log.mark?.index ?? 0) + 1; index < end;) {
    const entries = log.entries(index, end, PAGE_BYTES);
    if (entries === undefined) throw new Error(`entry ${index} is missing in its log`);
    for (const entry of entries) membership = after(membership, entry);
    index += entries.length;
  }
  return membership;
}

/** @param membership after the last entry */
export function workToSoleVoter(log: ReadLog, membership: Membership, options: SoleVoterOptions): LogWork {
  const { hardState, lastIndex } = log;
  const term = Math.max(hardState.term, log.term(lastIndex) ?? 0) + 1;
  const entries = changesToSoleVoter(membership, options).map(
    (change, at): Entry => ({
      term,
      index: lastIndex + 1 + at,
      kind: "conf-change",
      data: encodeConfChange(change),
    }),
  );
  const commit = lastIndex + entries.length;
  return { hardState: { term, vote: 0, commit }, entries, ...withoutAcknowledgements(log) };
}

/**
 * The membership changes that leave one node as the only voter, whatever change was under way when the others
 * were lost. In this order; none when it is the only member already.
 */
export function changesToSoleVoter(
  membership: Membership,
  { survivor, keepsOthers = false, context = EMPTY_BYTES }: SoleVoterOptions,
): readonly ConfChange[] {
  const changes: ConfChange[] = [];
  let now = membership;
  const make = (change: ConfChange): void => {
    const outcome = applyChange(now, change);
    assert(outcome.ok, "a membership cannot be left to one node");
    now = outcome.membership;
    changes.push(change);
  };
  if (isJoint(now)) make(LEAVE_JOINT);
  const steps = stepsTo(now, survivor, keepsOthers);
  if (steps.length > 0) make({ transition: "auto", steps, context });
  if (isJoint(now)) make(LEAVE_JOINT);
  return changes;
}

function stepsTo(membership: Membership, survivor: number, keepsOthers: boolean): readonly ConfChangeStep[] {
  const { voters } = membership;
  const others = (keepsOthers ? voters : allMembers(membership)).filter((id) => id !== survivor);
  const action = keepsOthers ? "add-learner" : "remove";
  const steps = others.map((nodeId): ConfChangeStep => ({ action, nodeId }));
  return voters.includes(survivor) ? steps : [{ action: "add-voter", nodeId: survivor }, ...steps];
}

function after(membership: Membership, { kind, data }: Entry): Membership {
  const change = kind === "conf-change" ? decodeConfChange(data) : undefined;
  const outcome = change && applyChange(membership, change);
  return outcome?.ok ? outcome.membership : membership;
}
