import { oneError, VaultError } from "#lib/base/vault-error.ts";

/** Terraform searches it for "invalid accessor". */
export function badAccessor(reason: "missing accessor" | "invalid accessor"): VaultError {
  return new VaultError("invalid_request", oneError(reason));
}
