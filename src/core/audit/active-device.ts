// An enabled device on this thread: its salt, the format of its entries, and the destination.
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { andThen, isPromise, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { type AuditDevice, type AuditMeter, BacklogError } from "./audit-device.ts";
import type { StoredDevice } from "./device-record.ts";
import type { DeviceSettings } from "./device-settings.ts";
import { AuditEntry, type EntryOptions } from "./entry/audit-entry.ts";
import { CLEAR_VALUES, HashedValues } from "./entry/value-text.ts";
import type { FailureLog } from "./failure-log.ts";

export interface ActiveDeviceOptions {
  path: string;
  device: AuditDevice;
  /** Undefined: entries cannot be built, for lack of a salt or for the reason that `device` throws. */
  entry: AuditEntry | undefined;
  /** It records nothing yet, but counts as ready if its destination opens. */
  awaitsSalt: boolean;
  failures: FailureLog;
  meter: AuditMeter;
  monotonicMs(): number;
}

/** How long the device counts as failed after a write error: opening a file also works on a full disk. */
const LOST_MS = 60_000;

export class ActiveDevice {
  readonly path: string;
  readonly entry: AuditEntry | undefined;
  readonly #options: ActiveDeviceOptions;
  #lostAtMs = Number.NEGATIVE_INFINITY;
  /** Unlike `#lostAtMs`, also for a backlog or a failed check. */
  #failedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ActiveDeviceOptions) {
    this.path = options.path;
    this.entry = options.entry;
    this.#options = options;
  }

  /** @returns whether the device has all lines. Never throws: failures are counted and logged here. */
  append(lines: Uint8Array, count: number, decided: Promise<unknown>): MaybePromise<boolean> {
    const startedAtMs = this.#options.monotonicMs();
    try {
      if (this.#options.awaitsSalt) throw new Error("its salt is not stored yet: waiting for the leader");
      const taken = this.#options.device.append(lines, decided);
      if (!isPromise(taken)) return this.#took(count, startedAtMs);
      return taken.then(
        () => this.#took(count, startedAtMs),
        (error: unknown) => this.#failed(error, count, startedAtMs),
      );
    } catch (error) {
      return this.#failed(error, count, startedAtMs);
    }
  }

  /** Takes over one line, and frees it once it is written, before the response needs memory of its own. */
  appendLarge(line: Uint8Array, decided: Promise<unknown>): MaybePromise<boolean> {
    return andThen(this.append(line, 1, decided), (isWritten) => {
      const isPooled = line.length <= Buffer.poolSize;
      if (isWritten && this.#options.device.releasesLines && !isPooled)
        (line.buffer as ArrayBuffer).transfer(0);
      return isWritten;
    });
  }

  /** Whether it would accept entries now. Opens its destination, but writes nothing. */
  isReady(): MaybePromise<boolean> {
    const { device, failures } = this.#options;
    return orElse(
      () =>
        andThen(device.append(EMPTY_BYTES), () => {
          if (this.#options.awaitsSalt) return true;
          failures.foundReady();
          return !this.#hasFailedRecently;
        }),
      (error) => {
        failures.foundUnready(error);
        this.#failedAtMs = this.#options.monotonicMs();
        return false;
      },
    );
  }

  /** Its latest write or check has failed, not long ago. */
  get isFailing(): boolean {
    const { failures, monotonicMs } = this.#options;
    return failures.isFailing && monotonicMs() - this.#failedAtMs < LOST_MS;
  }

  reopen(): void {
    this.#quietly(() => this.#options.device.reopen());
  }

  close(): void {
    this.#quietly(() => this.#options.device.close());
  }

  get #hasFailedRecently(): boolean {
    return this.#options.monotonicMs() - this.#lostAtMs < LOST_MS;
  }

  #took(count: number, startedAtMs: number): true {
    const { meter, failures, monotonicMs } = this.#options;
    this.#lostAtMs = Number.NEGATIVE_INFINITY;
    failures.worked();
    meter.device(this.path, count, monotonicMs() - startedAtMs, true);
    return true;
  }

  #failed(error: unknown, count: number, startedAtMs: number): false {
    const { meter, failures, monotonicMs } = this.#options;
    if (!(error instanceof BacklogError)) this.#lostAtMs = monotonicMs();
    this.#failedAtMs = monotonicMs();
    failures.failed(error);
    meter.device(this.path, count, monotonicMs() - startedAtMs, false);
    return false;
  }

  #quietly(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#options.failures.failed(error);
    }
  }
}

/** @throws TypeError when the salt is damaged */
export function hashedValuesOf({ salt }: Pick<StoredDevice, "salt">): HashedValues {
  const bytes = decodeBase64(salt);
  if (!bytes) throw new TypeError("the salt of an audit device is not valid base64");
  return new HashedValues(bytes);
}

/** `log_raw` is for one device: values and headers stay hashed for the others (CVE-2024-0831). */
export function entryOf(
  settings: DeviceSettings,
  stored: Pick<StoredDevice, "salt">,
  shared: Pick<EntryOptions, "mounts" | "headers">,
): AuditEntry {
  const hashed = hashedValuesOf(stored);
  const { prefix, hmacAccessor, elideListResponses, logRaw } = settings;
  const values = logRaw ? CLEAR_VALUES : hashed;
  return new AuditEntry({
    ...shared,
    values,
    hashedValues: hashed,
    prefix,
    hmacAccessor,
    elideListResponses,
  });
}
