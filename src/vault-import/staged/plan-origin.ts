// Detects a restore or another import during one request. The plan's base cannot, because it is recorded only
// after the upload.
import { oldestVersion } from "#core/sealing/seal-records.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { IMPORTED_KEY } from "./earlier-import.ts";

/** Changes with a restore, and with a full import, which replaces the entries that a plan compares with. */
export function currentOrigin(store: Pick<KvReader, "get">): string {
  return `${oldestVersion(store)} ${store.get(IMPORTED_KEY)?.version ?? 0}`;
}

export function superseded(cause?: unknown): VaultError {
  const reason = "not imported: a restore or another import has replaced this cluster's data: import again";
  return new VaultError("invalid_request", reason, { cause });
}
