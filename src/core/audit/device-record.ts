// Stored records of audit devices. The list of their paths acts as a generation key: every change of the set
// rewrites it, so that no two devices overlap.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

/** A device as requested by a client or the configuration. */
export interface DeviceRequest {
  /** With trailing slash. */
  path: string;
  type: string;
  description: string;
  options: Readonly<Record<string, string>>;
  local: boolean;
}

export interface StoredDevice extends DeviceRequest {
  /** HMAC key of the device: 32 random bytes, base64. Never shown. */
  salt: string;
}

interface DeviceList {
  paths: readonly string[];
}

export const deviceRecord = jsonRecord<StoredDevice>("audit-device", 1);
export const deviceListRecord = jsonRecord<DeviceList>("audit-devices", 1);

export const SALT_BYTES = 32;
/** Devices enabled through the API, without those of the configuration. */
export const DEVICE_LIST_KEY = clusterKey("guard", "audit-devices");

/** Devices of the leader's configuration file. */
export const DECLARED_LIST_KEY = clusterKey("guard", "audit-declared");

/** @param path with trailing slash */
export function deviceKey(path: string): string {
  return clusterKey("audit", path);
}

/** Whether both write the same entries to the same place. */
export function isSameDevice(one: DeviceRequest, other: DeviceRequest): boolean {
  const text = ({ type, options }: DeviceRequest): string =>
    JSON.stringify([type, Object.entries(options).toSorted()]);
  return text(one) === text(other);
}
