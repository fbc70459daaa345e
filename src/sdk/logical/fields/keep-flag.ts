// Lets a write that replaces all settings keep a write-only secret.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Field } from "./field.ts";
import { boolean } from "./scalars.ts";

/** The field `NAME_set`, for paths whose write replaces all settings. */
export function keepFlag(name: string): Field<boolean> {
  return boolean(`Keep the stored ${name}, which a write without it deletes.`);
}

/**
 * @returns the stored secret if the request asks for it with `keepFlag` and sends no new one
 * @throws VaultError invalid_request if it cannot be kept
 */
export function keptOnRequest(
  sent: Readonly<Record<string, unknown>>,
  name: string,
  { value, isSamePlace }: { readonly value: string | undefined; readonly isSamePlace: boolean },
): string | undefined {
  if (sent[`${name}_set`] !== true || sent[name] !== undefined) return undefined;
  if (!value) throwInvalid(`${name} is missing: no stored value can be kept`);
  if (!isSamePlace)
    throwInvalid(`${name} is missing: a stored secret is kept only for the same server and account`);
  return value;
}
