// The enabled devices, as this thread knows them: those of the configuration file and those enabled through
// the API. Where both have the same path, the configuration's is used. A node with neither retains the
// devices that a leader last declared, so that a missing block does not end auditing.
import type { CachedRecord, StateCache } from "../state/state-cache.ts";
import type { ActiveDevice } from "./active-device.ts";
import {
  DECLARED_LIST_KEY,
  DEVICE_LIST_KEY,
  type DeviceRequest,
  deviceKey,
  deviceListRecord,
  deviceRecord,
  isSameDevice,
  type StoredDevice,
} from "./device-record.ts";

export interface DesiredDevice {
  request: DeviceRequest;
  isDeclared: boolean;
  /** Undefined: no salt is stored for it yet. */
  stored: StoredDevice | undefined;
}

export interface DeviceSetOptions {
  cache: StateCache;
  declared: readonly DeviceRequest[];
  activate(wanted: DesiredDevice): ActiveDevice;
  /** Called just before the set of devices changes. */
  beforeChange(): void;
}

interface StoredRequest extends Pick<DesiredDevice, "request" | "isDeclared"> {
  record: CachedRecord<StoredDevice>;
}

interface Enabled {
  device: ActiveDevice;
  /** The device is replaced when this changes. */
  version: string;
}

export class DeviceSet {
  readonly #options: DeviceSetOptions;
  #declared: readonly DeviceRequest[];
  #enabled = new Map<string, Enabled>();
  #devices: readonly ActiveDevice[] = [];
  #isStale = true;

  constructor(options: DeviceSetOptions) {
    this.#options = options;
    this.#declared = options.declared;
    options.cache.onChange("audit", (key) => this.#changed(key));
    options.cache.onChange("guard", (key) => {
      if (key === undefined || key === DEVICE_LIST_KEY || key === DECLARED_LIST_KEY) this.#changed(key);
    });
  }

  /** The same array as long as the set is unchanged. @throws VaultError sealed, DamagedRecordError */
  get devices(): readonly ActiveDevice[] {
    if (this.#isStale) this.#rebuild();
    return this.#devices;
  }

  /** The devices in use now, without looking for new ones. */
  get inUse(): readonly ActiveDevice[] {
    return this.#devices;
  }

  get declared(): readonly DeviceRequest[] {
    return this.#declared;
  }

  /** @throws VaultError sealed, DamagedRecordError */
  get desired(): readonly DesiredDevice[] {
    return [...this.#desired()].map(({ request, isDeclared, record }) => ({
      request,
      isDeclared,
      stored: record.value,
    }));
  }

  /**
   * Whether the record of a declared device is missing or outdated. @throws VaultError sealed,
   * DamagedRecordError
   */
  get lacksRecords(): boolean {
    return this.#declared.some((device) => {
      const stored = this.#read(device.path).value;
      return !stored || !(this.#enabledByApi().includes(device.path) || isSameDevice(stored, device));
    });
  }

  /**
   * Paths of the devices that are in use although this node has no block for them. @throws VaultError sealed
   */
  get retained(): readonly string[] {
    return this.#declared.length + this.#enabledByApi().length === 0 ? this.#declaredByLeader() : [];
  }

  /** Paths that the leader's configuration declares and this node's does not. @throws VaultError sealed */
  get missing(): readonly string[] {
    return this.#declaredByLeader().filter((path) => !this.#declared.some((own) => own.path === path));
  }

  /** Paths that only this node's configuration declares. @throws VaultError sealed */
  get extra(): readonly string[] {
    const ofLeader = this.#declaredByLeader();
    return this.#declared.map(({ path }) => path).filter((path) => !ofLeader.includes(path));
  }

  #declaredByLeader(): readonly string[] {
    return this.#options.cache.read(deviceListRecord, DECLARED_LIST_KEY).value?.paths ?? [];
  }

  #enabledByApi(): readonly string[] {
    return this.#options.cache.read(deviceListRecord, DEVICE_LIST_KEY).value?.paths ?? [];
  }

  /** Called after a configuration reload. */
  declare(declared: readonly DeviceRequest[]): void {
    this.#declared = declared;
    this.#isStale = true;
  }

  /** Closes all devices and forgets their salts. */
  drop(): void {
    this.#replace(new Map());
    this.#isStale = true;
  }

  #changed(key: string | undefined): void {
    if (key === undefined) this.drop();
    else this.#isStale = true;
  }

  #rebuild(): void {
    const next = new Map<string, Enabled>();
    for (const wanted of this.#desired()) next.set(wanted.request.path, this.#enable(wanted));
    this.#replace(next);
    this.#isStale = false;
  }

  *#desired(): Generator<StoredRequest> {
    // A restored snapshot can bring any record, so a retained device has the API's limits on its file.
    for (const path of [...this.#enabledByApi(), ...this.retained]) {
      const record = this.#read(path);
      const isReplaced = this.#declared.some((declared) => declared.path === path);
      if (record.value && !isReplaced) yield { request: record.value, isDeclared: false, record };
    }
    for (const request of this.#declared)
      yield { request, isDeclared: true, record: this.#read(request.path) };
  }

  #read(path: string): CachedRecord<StoredDevice> {
    return this.#options.cache.read(deviceRecord, deviceKey(path));
  }

  #enable(wanted: StoredRequest): Enabled {
    const { request, isDeclared, record } = wanted;
    const version = isDeclared ? JSON.stringify([record.version, request]) : `${record.version}`;
    const known = this.#enabled.get(request.path);
    if (known?.version === version) return known;
    return { version, device: this.#options.activate({ request, isDeclared, stored: record.value }) };
  }

  #replace(next: Map<string, Enabled>): void {
    const devices = [...next.values()].map(({ device }) => device);
    const isSame =
      devices.length === this.#devices.length && devices.every((device, at) => device === this.#devices[at]);
    if (isSame) return;
    this.#options.beforeChange();
    for (const device of this.#devices) if (!devices.includes(device)) device.close();
    this.#enabled = next;
    this.#devices = devices;
  }
}
