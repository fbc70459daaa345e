import { oneError, VaultError } from "#lib/base/vault-error.ts";

/** Terraform matches the message against "invalid accessor". */
export function badAccessor(reason: "missing accessor" | "invalid accessor"): VaultError {
  return new VaultError("invalid_request", oneError(reason));
}
