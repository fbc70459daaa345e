import { REPLACE_DATA } from "../storage-errors.ts";

/**
 * Acknowledged data of the log is damaged or missing. A starting node that cannot discard the damage must not
 * vote, and rejoins under a new Raft ID (docs/internals/log-format.md).
 */
export class LogDamageError extends Error {
  readonly file: string;
  /** Start of the damaged or missing part, in bytes from the file's start. */
  readonly offset: number;
  /** The file, the offset and what is wrong there. */
  readonly finding: string;

  constructor(file: string, offset: number, reason: string) {
    const finding = `${file} at offset ${offset}: ${reason}`;
    super(`the Raft log is damaged: ${finding}; ${REPLACE_DATA}`);
    this.finding = finding;
    this.name = "LogDamageError";
    this.file = file;
    this.offset = offset;
  }
}

/**
 * A write or sync of the log failed, now or earlier. After a failed fdatasync a later one may report success
 * with pages dropped (Rebello et al., ATC '20), so the log rejects everything from then on and the owning
 * thread must stop the process. Reopening the log finds out what is durable.
 */
export class LogFailure extends Error {
  constructor(reason: string, options?: ErrorOptions) {
    super(`the Raft log stops: ${reason}`, options);
    this.name = "LogFailure";
  }
}

/** The log's directory holds a file of a kind that this version does not know. Nothing was changed. */
export class LogFormatError extends Error {
  readonly file: string;

  constructor(file: string, reason: string) {
    super(`cannot open the Raft log: ${file}: ${reason}`);
    this.name = "LogFormatError";
    this.file = file;
  }

  static unknownVersion(file: string, what: string, version: number): LogFormatError {
    const advice = "upgrade this node to the version that wrote it, or newer";
    return new LogFormatError(
      file,
      `${what} ${version} is not supported by this version of Coffer: ${advice}`,
    );
  }
}

/** Damage that a running node has found in its log. */
export interface LogDamage {
  /** The file, the offset and what is wrong there. */
  readonly reason: string;
  /** The node has deleted the damaged segment, so it can restart. */
  readonly isDiscarded: boolean;
}
