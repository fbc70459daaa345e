// For stores that cannot make a write depend on another record, or only at twice the price.
import { sameBytes } from "#lib/base/bytes.ts";
import type { SharedStore, StoreRecord } from "#storage/shared-log/shared-store.ts";

/** Reads `after` during the write, to save time. @returns whether it was written with `after` still there */
export async function writeAndCheck(
  store: Pick<SharedStore, "get">,
  write: Promise<boolean>,
  after: StoreRecord | undefined,
): Promise<boolean> {
  const [isWritten, found] = await Promise.all([write, after && store.get(after.key)]);
  return isWritten && (after === undefined || (found !== undefined && sameBytes(found, after.value)));
}
