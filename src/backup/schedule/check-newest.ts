// Checks that a new cluster with the current seal could use a schedule's newest snapshot.
import type { SealProbe } from "#core/sealing/replaced-keys.ts";
import { ROOT_KEY_KEY } from "#core/state/seal-keys.ts";
import { damageOf, type SnapshotStorage } from "./snapshot-storage.ts";

/** @returns "" if there is none. @throws Error if the storage fails */
export async function problemOfNewest(
  storage: SnapshotStorage,
  url: string,
  probe: SealProbe,
): Promise<string> {
  const file = url.slice(url.lastIndexOf("/") + 1);
  // After a change of location, the run that the change started reports its own result.
  if (storage.urlOf(file) !== url) return "";
  if (!(await storage.has(file))) return `the newest snapshot is missing: ${url}`;
  let wrappedRootKey: Uint8Array | undefined;
  const damage = await damageOf(storage.open(file), ({ key, value }) => {
    if (key === ROOT_KEY_KEY) wrappedRootKey = Uint8Array.from(value);
  });
  if (damage !== "") return `the newest snapshot is truncated or damaged: ${url}: ${damage}`;
  const reason = wrappedRootKey && (await probe(wrappedRootKey));
  return reason === undefined ? "" : `the current seal cannot decrypt the newest snapshot: ${url}: ${reason}`;
}
