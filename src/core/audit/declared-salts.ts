// What the leader stores about the audit devices of its configuration file. Each needs a salt that survives
// restarts and is the same on all nodes; until it has one, it records nothing. Their paths tell a standby
// which devices it needs before it may serve reads. Their settings serve a node that has no device at all.
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { Random } from "#lib/base/random.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  DECLARED_LIST_KEY,
  DEVICE_LIST_KEY,
  type DeviceRequest,
  deviceKey,
  deviceListRecord,
  deviceRecord,
  isSameDevice,
  SALT_BYTES,
} from "./device-record.ts";

/** @returns whether the transaction has writes to commit */
export function storeDeclaredSalts(
  transaction: Transaction,
  declared: readonly DeviceRequest[],
  random: Random,
): boolean {
  const enabled = transaction.read(deviceListRecord, DEVICE_LIST_KEY)?.paths ?? [];
  // A missing block must not end auditing: the stored devices stay until they are disabled or replaced.
  if (declared.length + enabled.length === 0) return false;
  const paths = declared.map(({ path }) => path);
  const listed = transaction.read(deviceListRecord, DECLARED_LIST_KEY)?.paths;
  let isChanged = new Set(listed).symmetricDifference(new Set(paths)).size > 0;
  if (isChanged) transaction.write(deviceListRecord, DECLARED_LIST_KEY, { paths });
  for (const device of declared) {
    const key = deviceKey(device.path);
    const stored = transaction.read(deviceRecord, key);
    if (stored && (enabled.includes(device.path) || isSameDevice(stored, device))) continue;
    const salt = stored?.salt ?? encodeBase64(random.bytes(SALT_BYTES));
    transaction.write(deviceRecord, key, { ...device, salt });
    isChanged = true;
  }
  return isChanged;
}
