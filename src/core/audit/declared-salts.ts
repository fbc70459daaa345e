// What the leader stores about the audit devices of its configuration file. Each needs a salt that survives
// restarts and is the same on all nodes; until it has one, it records nothing. Their paths tell a standby
// which devices it needs before it may serve reads.
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { Random } from "#lib/base/random.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  DECLARED_LIST_KEY,
  type DeviceRequest,
  deviceKey,
  deviceListRecord,
  deviceRecord,
  SALT_BYTES,
} from "./device-record.ts";

/** @returns whether the transaction has writes to commit */
export function storeDeclaredSalts(
  transaction: Transaction,
  declared: readonly DeviceRequest[],
  random: Random,
): boolean {
  const paths = declared.map(({ path }) => path);
  const stored = transaction.read(deviceListRecord, DECLARED_LIST_KEY)?.paths;
  let isChanged = new Set(stored).symmetricDifference(new Set(paths)).size > 0;
  if (isChanged) transaction.write(deviceListRecord, DECLARED_LIST_KEY, { paths });
  for (const device of declared) {
    const key = deviceKey(device.path);
    if (transaction.read(deviceRecord, key)) continue;
    const salt = encodeBase64(random.bytes(SALT_BYTES));
    transaction.write(deviceRecord, key, { ...device, salt });
    isChanged = true;
  }
  return isChanged;
}
