// Decides how a node recovers at startup, given its log and state store. Pure.
import { EMPTY_MEMBERSHIP, type Membership } from "#raft/core/confchange/membership.ts";
import type { HardState, Snapshot } from "#raft/core/log-storage.ts";
import type { LogMark, LogPort, LogWork } from "#raft/node/ports.ts";
import type { AppliedState } from "../../state/applied-state.ts";
import { LogBehindStateError, REPLACE_DATA, StateDamageError } from "../../storage-errors.ts";
import { decodeNodeMark, encodeNodeMark } from "./recovery-marks.ts";

export interface Found {
  readonly log: Pick<LogPort, "hardState" | "lastIndex" | "mark" | "term">;
  readonly applied: Pick<AppliedState, "index" | "term">;
  /** The snapshot from which the state store began. */
  readonly stateMark: LogMark | undefined;
}

export type RecoveryPlan =
  /** Neither log nor state: waits for a snapshot, unless it is to start a cluster. */
  | { readonly kind: "empty" }
  /** The node stopped while a snapshot was installed. Make this durable, then plan again. */
  | { readonly kind: "finish-install"; readonly work: LogWork }
  | {
      readonly kind: "go-on";
      /** Entries after this one are applied again: the store is durable only up to here. */
      readonly replayFrom: number;
      readonly membership: Membership;
      /** The state needs no scan: it stopped cleanly, or has just begun. */
      readonly isVerified: boolean;
    };

/** Index 1 is reserved for the start itself, so that every joining node begins with a snapshot. */
export const BEGINNING = { index: 1, term: 1 };

/** @throws StateDamageError when log and state store contradict each other */
export function planRecovery({ log, applied, stateMark }: Found): RecoveryPlan {
  const mark = log.mark;
  if (stateMark !== undefined && isMissingFrom(log, stateMark)) {
    if (stateMark.index !== applied.index) {
      throw new LogBehindStateError(`it was at entry ${applied.index}, but the log that led there is gone`);
    }
    return { kind: "finish-install", work: installWork(stateMark, log.hardState) };
  }
  if (mark === undefined) {
    if (log.lastIndex > 0) {
      throw new Error(`the log is damaged and contains no members: ${REPLACE_DATA}`);
    }
    return { kind: "empty" };
  }
  if (applied.index < mark.index) {
    throw new StateDamageError(`it ends at entry ${applied.index} but was durable up to ${mark.index}`);
  }
  if (applied.index > log.lastIndex) {
    throw new LogBehindStateError(`it is at entry ${applied.index}, but the log ends at ${log.lastIndex}`);
  }
  if (log.term(applied.index) !== applied.term) {
    throw new LogBehindStateError(
      `its entry ${applied.index} of term ${applied.term} is another one in the log`,
    );
  }
  const { membership, isClean } = decodeNodeMark(mark.data);
  const isVerified = isClean && applied.index === mark.index;
  return { kind: "go-on", replayFrom: mark.index, membership, isVerified };
}

/** An interrupted repair may have moved the checkpoint back, behind a snapshot that the log contains. */
function isMissingFrom(log: Found["log"], { index, term }: LogMark): boolean {
  return log.mark === undefined || (index > log.mark.index && log.term(index) !== term);
}

/**
 * To be made durable before a peer's state replaces a damaged one. If the log has the state's last entry, it
 * keeps all later ones, which this node may have acknowledged. Otherwise the state covers everything that is
 * committed in the log, and `planRecovery` installs it like any snapshot.
 *
 * The checkpoint only moves back. A power loss may leave the old state in use, and without writes that only
 * a replay from its own checkpoint restores.
 */
export function workToContinueFrom(log: Found["log"], { index, term, membership }: Snapshot): LogWork {
  if (log.mark === undefined || index >= log.mark.index || log.term(index) !== term) return {};
  const data = encodeNodeMark({ ...decodeNodeMark(log.mark.data), membership, isClean: false });
  return { hardState: log.hardState, snapshot: { index, term, data }, checkpoint: index };
}

/** The first state of a cluster's first member. */
export function beginningMark(members: Pick<Membership, "voters">): LogMark {
  const membership = { ...EMPTY_MEMBERSHIP, ...members };
  return { ...BEGINNING, data: encodeNodeMark({ membership, isClean: true }) };
}

/** An entry of a later term proves that this node has seen that term; it has not voted in it. */
function installWork(install: LogMark, { term, vote }: HardState): LogWork {
  const hardState =
    install.term > term
      ? { term: install.term, vote: 0, commit: install.index }
      : { term, vote, commit: install.index };
  return { install, hardState };
}
