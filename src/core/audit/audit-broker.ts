// Writes every request and response to all enabled audit devices, and fails requests that no device has
// recorded. Each request thread has its own broker; all of them append to the same files.

import { EMPTY_BYTES, utf8 } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { awaitRoom, requireReader } from "#sdk/framework/await-room.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { AuditLog, AuditOutcome, AuditSubject } from "../model/audit-log.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { ActiveDevice, entryOf, hashedValuesOf } from "./active-device.ts";
import { AuditBatch, auditFailed, isAnyRecorded } from "./audit-batch.ts";
import type { AuditDevice, AuditMeter, Scheduler } from "./audit-device.ts";
import { AuditedHeaders } from "./audited-headers.ts";
import type { DeviceRequest, StoredDevice } from "./device-record.ts";
import { type DesiredDevice, DeviceSet } from "./device-set.ts";
import { readDeviceSettings } from "./device-settings.ts";
import type { DeviceFactory } from "./devices/device-factory.ts";
import { type AuditEntry, type EntryKind, hasLargeData } from "./entry/audit-entry.ts";
import { MountTexts } from "./entry/mount-text.ts";
import { TimeText } from "./entry/timestamp.ts";
import { FailureLog } from "./failure-log.ts";

export interface AuditBrokerOptions extends Pick<CoreThread, "cache" | "logger" | "clock"> {
  factory: DeviceFactory;
  scheduler: Scheduler;
  meter: AuditMeter;
  /** Devices of the configuration file. */
  declared: readonly DeviceRequest[];
  /** The version of every engine in audit entries, like `v1.2.3+builtin.coffer`. */
  engineVersion: string;
}

export interface WrittenLog {
  readonly device: string;
  /** Undefined: not a file device. */
  readonly file: string | undefined;
  /** Encodes a value as the device does. */
  hash(text: string): string;
}

/** Longer batches are written immediately, without waiting for the end of the event loop's turn. */
const MAX_TURN_LENGTH = 4 * 1024 * 1024;

export class AuditBroker implements AuditLog {
  readonly #options: AuditBrokerOptions;
  readonly #set: DeviceSet;
  readonly #shared: { mounts: MountTexts; headers: () => AuditedHeaders["rules"] };
  readonly #time = new TimeText();
  #turn: AuditBatch | undefined;

  constructor(options: AuditBrokerOptions) {
    this.#options = options;
    const headers = new AuditedHeaders(options.cache);
    this.#shared = { mounts: new MountTexts(options.engineVersion), headers: () => headers.rules };
    this.#set = new DeviceSet({
      cache: options.cache,
      declared: options.declared,
      activate: (wanted) => this.#activate(wanted),
      beforeChange: () => this.#flush(),
    });
  }

  /** @throws VaultError sealed, DamagedRecordError */
  get isEnabled(): boolean {
    return this.deviceCount > 0;
  }

  /** @throws VaultError sealed, DamagedRecordError */
  get deviceCount(): number {
    return this.#set.devices.length;
  }

  get declared(): readonly DeviceRequest[] {
    return this.#set.declared;
  }

  /** The logs of the enabled devices. @throws VaultError sealed, DamagedRecordError */
  get logs(): readonly WrittenLog[] {
    return this.#set.desired.flatMap(({ request, isDeclared, stored }) => {
      if (!stored) return [];
      const file = this.#options.factory.fileOf(readDeviceSettings(request), isDeclared);
      const values = hashedValuesOf(stored);
      return [{ device: request.path, file, hash: (text) => values.hash(text) }];
    });
  }

  /** Whether the leader has yet to store a declared device's salt or settings. @throws VaultError sealed */
  get lacksRecords(): boolean {
    return this.#set.lacksRecords;
  }

  /** Paths of the devices that stay in use without a block, as the last ones. @throws VaultError sealed */
  get retained(): readonly string[] {
    return this.#set.retained;
  }

  /** @throws VaultError sealed */
  get lacksLeaderDevices(): boolean {
    return this.#set.missing.length > 0;
  }

  /**
   * How the `audit` blocks of this node differ from those that the leader stored. @throws VaultError sealed
   */
  get mismatch(): { readonly missing: readonly string[]; readonly extra: readonly string[] } | undefined {
    const { missing, extra } = this.#set;
    return missing.length + extra.length > 0 ? { missing, extra } : undefined;
  }

  /** Their paths. @throws VaultError sealed */
  get failingDevices(): string[] {
    return this.#set.devices.filter(({ isFailing }) => isFailing).map(({ path }) => path);
  }

  /** Whether all devices fail, so that no request can be served. @throws VaultError sealed */
  async isBlocked(): Promise<boolean> {
    const { devices } = this.#set;
    if (devices.length === 0) return false;
    return !(await Promise.all(devices.map((device) => device.isReady()))).includes(true);
  }

  request(subject: AuditSubject, outcome: AuditOutcome): MaybePromise<void> {
    return this.#record("request", subject, outcome);
  }

  response(subject: AuditSubject, outcome: AuditOutcome): MaybePromise<void> {
    return this.#record("response", subject, outcome);
  }

  /** Reopens files after log rotation (SIGHUP), even while sealed. */
  reopen(): void {
    this.#flush();
    for (const device of this.#set.inUse) device.reopen();
  }

  /** Called after a configuration reload (SIGHUP). */
  declare(declared: readonly DeviceRequest[]): void {
    this.#set.declare(declared);
  }

  /**
   * Writes a test entry to a device before it is enabled. @param requestId absent: only opens it @throws the
   * device's error
   */
  probe(device: StoredDevice, requestId?: string): MaybePromise<void> {
    const settings = readDeviceSettings(device);
    const probed = this.#options.factory.make(settings, false);
    const entry = entryOf(settings, device, this.#shared);
    const line = requestId === undefined ? EMPTY_BYTES : utf8(entry.testLine(requestId, this.#now()));
    const tried = orElse<void>(
      () => probed.append(line),
      (error) => {
        probed.close();
        throw error;
      },
    );
    return andThen(tried, () => probed.close());
  }

  /** Writes waiting entries and closes all devices. */
  close(): void {
    this.#set.drop();
  }

  #record(kind: EntryKind, subject: AuditSubject, outcome: AuditOutcome): MaybePromise<void> {
    const { devices } = this.#set;
    if (devices.length === 0) return undefined;
    if (!hasLargeData(subject, outcome)) return this.#append(kind, subject, outcome);
    return this.#recordLarge(kind, subject, outcome);
  }

  async #recordLarge(kind: EntryKind, subject: AuditSubject, outcome: AuditOutcome): Promise<void> {
    let fitsOneTurn: boolean;
    try {
      if (outcome.response) await awaitRoom(subject.request, outcome.response);
      fitsOneTurn = await this.#prepare(subject, outcome);
    } catch (error) {
      if (outcome.response) await this.#record(kind, subject, { error });
      throw error;
    }
    if (fitsOneTurn) return await this.#append(kind, subject, outcome);
    const decided = Promise.withResolvers<void>();
    await this.#appendSingly(kind, subject, outcome, decided.promise).finally(decided.resolve);
  }

  /** @returns whether all entries fit into one turn @throws VaultError for an abandoned read */
  async #prepare(subject: AuditSubject, outcome: AuditOutcome): Promise<boolean> {
    const requireUseful = (): void => outcome.response && requireReader(subject.request, outcome.response);
    const pause = timeSlices(requireUseful);
    let length = 0;
    for (const { entry } of this.#set.devices) {
      // Any other failure recurs in `#line`, which reports it.
      length += (await entry?.prepare(subject, outcome, pause).catch(requireUseful)) ?? 0;
      if (length > MAX_TURN_LENGTH) return false;
    }
    return true;
  }

  /** One device at a time, so that neither the stall nor the memory in use grows with their number. */
  async #appendSingly(
    kind: EntryKind,
    subject: AuditSubject,
    outcome: AuditOutcome,
    decided: Promise<void>,
  ): Promise<void> {
    const { meter, clock } = this.#options;
    const [pause, startedAtMs] = [timeSlices(), clock.monotonicMs()];
    const results = new Map<ActiveDevice, MaybePromise<boolean>>();
    // The devices may change during each pause.
    const next = (): ActiveDevice | undefined => this.#set.devices.find((one) => !results.has(one));
    for (let device = next(); device !== undefined; device = next()) {
      const { path, entry } = device;
      await entry?.prepare(subject, outcome, pause).catch(() => 0);
      await pause();
      const bytes = await this.#line(
        path,
        () => entry?.bytes(kind, subject, outcome, this.#now()) ?? EMPTY_BYTES,
        kind,
      );
      await pause();
      if (device === next()) results.set(device, device.appendLarge(bytes, decided));
      await pause();
    }
    const isKept = results.size === 0 || (await isAnyRecorded([...results.values()]));
    meter.entries(kind, 1, clock.monotonicMs() - startedAtMs, isKept);
    if (!isKept) throw auditFailed(kind);
  }

  #append(kind: EntryKind, subject: AuditSubject, outcome: AuditOutcome): MaybePromise<void> {
    // The devices may have changed while the entry was prepared.
    const { devices } = this.#set;
    if (devices.length === 0) return undefined;
    const time = this.#now();
    const lines = devices.map(({ path, entry }) =>
      entry === undefined ? "" : this.#line(path, () => entry.line(kind, subject, outcome, time), kind),
    );
    const turn = this.#openTurn(devices);
    const verdict = turn.add(kind, lines);
    if (turn.length > MAX_TURN_LENGTH) this.#flush();
    return verdict;
  }

  /** An unrecorded request is not executed. The error may contain a secret, so only its name is logged. */
  #line<T>(device: string, make: () => T, kind: EntryKind): T {
    try {
      return make();
    } catch (error) {
      const reason = error instanceof Error ? error.name : "unknown";
      this.#options.logger.error("cannot create an audit entry", { device, kind, reason });
      this.#options.meter.entries(kind, 1, 0, false);
      throw auditFailed(kind);
    }
  }

  #openTurn(devices: readonly ActiveDevice[]): AuditBatch {
    if (this.#turn) return this.#turn;
    const { meter, clock, scheduler } = this.#options;
    const turn = new AuditBatch({ devices, meter, monotonicMs: () => clock.monotonicMs() });
    this.#turn = turn;
    scheduler.atEndOfTurn(() => {
      if (this.#turn === turn) this.#flush();
    });
    return turn;
  }

  #flush(): void {
    const turn = this.#turn;
    this.#turn = undefined;
    turn?.write();
  }

  #now(): string {
    return this.#time.of(this.#options.clock.wallMs());
  }

  #activate(wanted: DesiredDevice): ActiveDevice {
    const { logger, meter, clock } = this.#options;
    const { path } = wanted.request;
    const monotonicMs = () => clock.monotonicMs();
    const failures = new FailureLog({ logger, device: path, monotonicMs });
    const awaitsSalt = wanted.stored === undefined;
    return new ActiveDevice({ path, failures, meter, monotonicMs, awaitsSalt, ...this.#open(wanted) });
  }

  #open({ request, isDeclared, stored }: DesiredDevice): {
    device: AuditDevice;
    entry: AuditEntry | undefined;
  } {
    try {
      const settings = readDeviceSettings(request);
      const device = this.#options.factory.make(settings, isDeclared);
      return { device, entry: stored && entryOf(settings, stored, this.#shared) };
    } catch (error) {
      return { device: unusable(error), entry: undefined };
    }
  }
}

/** An enabled device that cannot be created counts as a failing one. */
function unusable(error: unknown): AuditDevice {
  return {
    append() {
      throw error;
    },
    reopen() {},
    close() {},
  };
}
