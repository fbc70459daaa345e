// meta.json of an archive. The names are Vault's, for tools that read them. Format, Created and ClockOffset
// are Coffer's.
import type { ClockOffset } from "#raft/node/ports.ts";
import { isClockOffset } from "../replicated/clock-offset.ts";
import { ArchiveError } from "../storage-errors.ts";
import { CONTENT_FORMAT, CONTENT_NAME } from "./state-content.ts";

export interface ArchiveMeta {
  /** Version of the state, as are index and term. */
  readonly id: string;
  readonly index: number;
  readonly term: number;
  readonly stateBytes: number;
  /** By the wall clock. */
  readonly createdMs: number;
  readonly clockOffset?: ClockOffset | undefined;
}

const FORMAT = `${CONTENT_NAME}/${CONTENT_FORMAT}`;
/** Includes the format of earlier releases. */
const READ = [`${CONTENT_NAME}/1`, FORMAT];

export function encodeMeta({ id, index, term, stateBytes, createdMs, clockOffset }: ArchiveMeta): string {
  const created = new Date(createdMs).toISOString();
  const meta = { Version: 1, ID: id, Index: index, Term: term, Size: stateBytes, Format: FORMAT };
  return `${JSON.stringify({ ...meta, Created: created, ClockOffset: clockOffset })}\n`;
}

/** @throws ArchiveError when the archive is not one of Coffer's; the message names its origin */
export function requireOwnMeta(text: string): void {
  const meta = parsed(text);
  const format = meta.Format;
  if (typeof format === "string" && READ.includes(format)) return;
  if (typeof format === "string" && format.startsWith(`${CONTENT_NAME}/`)) {
    throw new ArchiveError(`the snapshot has format ${quoted(format)}, which this version does not support`);
  }
  throw new ArchiveError("this is a Vault or OpenBao snapshot: migrate its data with `coffer import`");
}

/** When the snapshot was taken; `undefined` if its metadata has no valid time. */
export function createdMsOf(text: string): number | undefined {
  return Date.parse(String(parsed(text).Created)) || undefined;
}

export function clockOffsetOf(text: string): ClockOffset | undefined {
  const offset = parsed(text).ClockOffset;
  return isClockOffset(offset) ? offset : undefined;
}

function parsed(text: string): Record<string, unknown> {
  try {
    const meta: unknown = JSON.parse(text);
    if (typeof meta === "object" && meta !== null && !Array.isArray(meta))
      return meta as Record<string, unknown>;
  } catch {
    // Uses a fixed message, since the JSON parser's would quote the input.
  }
  throw new ArchiveError("meta.json is not a JSON object");
}

function quoted(format: string): string {
  return JSON.stringify(format.slice(0, 40));
}
