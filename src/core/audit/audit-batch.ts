// Appends several audit entries at once. They count as recorded if any device has them.
import { andThen, isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { ActiveDevice } from "./active-device.ts";
import type { AuditMeter } from "./audit-device.ts";
import type { EntryKind } from "./entry/audit-entry.ts";

interface AuditBatchOptions {
  devices: readonly ActiveDevice[];
  meter: AuditMeter;
  monotonicMs(): number;
}

/** The entries of one event loop turn: one append per device, one result for all waiting requests. */
export class AuditBatch {
  readonly devices: readonly ActiveDevice[];
  readonly #options: AuditBatchOptions;
  readonly #lines: string[];
  readonly #counts = { request: 0, response: 0 };
  readonly #waiting: Partial<Record<EntryKind, Promise<void>>> = {};
  readonly #verdict = Promise.withResolvers<boolean>();
  readonly #startedAtMs: number;
  #length = 0;

  constructor(options: AuditBatchOptions) {
    this.#options = options;
    this.devices = options.devices;
    this.#lines = options.devices.map(() => "");
    this.#startedAtMs = options.monotonicMs();
  }

  /** Number of characters that are waiting to be written. */
  get length(): number {
    return this.#length;
  }

  /**
   * @param lines one for each device, in their order
   * @returns resolves once a device has recorded the entry. Rejects with VaultError audit_failed
   */
  add(kind: EntryKind, lines: readonly string[]): Promise<void> {
    lines.forEach((line, at) => {
      this.#lines[at] += line;
      this.#length += line.length;
    });
    this.#counts[kind]++;
    this.#waiting[kind] ??= this.#verdict.promise.then((isKept) => {
      if (!isKept) throw auditFailed(kind);
    });
    return this.#waiting[kind];
  }

  write(): void {
    const count = this.#counts.request + this.#counts.response;
    const taken = this.devices.map((device, at) =>
      device.append(Buffer.from(this.#lines[at] ?? ""), count, this.#verdict.promise),
    );
    this.#lines.length = 0;
    void andThen(isAnyRecorded(taken), (isKept) => this.#decide(isKept));
  }

  #decide(isKept: boolean): void {
    const { meter, monotonicMs } = this.#options;
    const tookMs = monotonicMs() - this.#startedAtMs;
    for (const kind of ["request", "response"] as const) {
      if (this.#counts[kind] > 0) meter.entries(kind, this.#counts[kind], tookMs, isKept);
    }
    this.#verdict.resolve(isKept);
  }
}

export function auditFailed(kind: EntryKind): VaultError {
  return new VaultError("audit_failed", `failed to audit ${kind}, cannot continue`);
}

/** Does not wait for the other devices once one has succeeded. */
export function isAnyRecorded(results: readonly MaybePromise<boolean>[]): MaybePromise<boolean> {
  if (results.includes(true)) return true;
  const later = results.filter((each) => isPromise(each));
  let open = later.length;
  if (open === 0) return false;
  return new Promise((resolve) => {
    for (const each of later)
      void each.then((isRecorded) => {
        open--;
        if (isRecorded || open === 0) resolve(isRecorded);
      });
  });
}
