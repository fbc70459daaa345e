// The interface of audit destinations. Every kind must pass the test suite audit-device-contract.ts.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { EntryKind } from "./entry/audit-entry.ts";

/** Lines were dropped because the queue is full. An empty append shows whether it still is. */
export class BacklogError extends Error {}

export interface AuditDevice {
  /** After a successful `append`, nothing uses the memory of its lines. */
  readonly releasesLines?: true;
  /**
   * Accepts whole lines, in order and without interleaving.
   * @param decided resolves once no request waits for the lines. A device that is far behind then drops them
   * @throws (or rejects) when it cannot guarantee that all are written
   */
  append(lines: Uint8Array, decided?: Promise<unknown>): MaybePromise<void>;
  /** Closes the destination, which may have been renamed. The next append reopens the original path. */
  reopen(): void;
  close(): void;
}

/** Metrics of audit: `vault_audit_log_request`, `…_response`, `…_failure` and the same for each device. */
export interface AuditMeter {
  /** `count` entries were recorded by at least one device (or by none) `tookMs` after their creation. */
  entries(kind: EntryKind, count: number, tookMs: number, isKept: boolean): void;
  /** A device accepted (or failed) a batch of `count` entries. @param path with trailing slash */
  device(path: string, count: number, tookMs: number, isKept: boolean): void;
}

export interface Scheduler {
  /** Runs once, at the end of this turn of the event loop (`setImmediate`). */
  atEndOfTurn(run: () => void): void;
  /** Runs once, later, unless the returned function is called before. */
  after(ms: number, run: () => void): () => void;
}

/**
 * `file_path=discard` or `/dev/null`: discards all entries. For benchmarks, and for operators who want
 * requests to continue when other devices fail.
 */
export const DISCARD_DEVICE: AuditDevice = {
  append() {},
  reopen() {},
  close() {},
};

const NEWLINE = 0x0a;

/** Lines of `bytes`, each with its newline; they share memory with it. */
export function linesOf(bytes: Uint8Array): Uint8Array[] {
  const lines: Uint8Array[] = [];
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length;
    lines.push(bytes.subarray(start, end));
    start = end;
  }
  return lines;
}
