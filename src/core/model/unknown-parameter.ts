// Vault ignores unknown parameters with a warning, and clients rely on that. But ignoring a restriction would
// grant more than intended. Paths declare the known ones as `unsupported`; the name is only a fallback, for
// misspellings and for parameters of later releases.

import leven from "leven";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { nearestWord } from "#lib/base/nearest-word.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { Parameter } from "#sdk/logical/request.ts";

const MAX_SHOWN = 64;
/** Words that occur in the names of restricting parameters in Vault, OpenBao and Coffer. */
const BOUNDING =
  /(^|_)(allow|allowed|deny|denied|disallow|disallowed|forbid|forbidden|permitted|excluded|only|bound|bind|max|min|limit|limits|require|required|enforce|restrict|restricted|constraints|cidr|cidrs|disable|disabled|expiration|control_group|mfa_methods)(_|$)/;
/** Ignoring these would weaken a key or a connection. */
const PROTECTING = /^(managed_key_(name|id)|tls_cipher_suites)$/;

/** @param field declared as `unsupported` @throws VaultError invalid_request unless the value is harmless */
export function rejectUnsupported(name: string, field: Field<unknown>, value: Parameter): void {
  if (field.parse(value) === undefined) throwInvalid(`${name} is not supported: ${field.unsupportedReason}`);
}

export function mayRestrict(name: string): boolean {
  return BOUNDING.test(name);
}

export function rejectBound(name: string, known: readonly string[]): void {
  if (name.length > MAX_SHOWN) return;
  const near = misspelled(name, known);
  if (near === undefined && !BOUNDING.test(name) && !PROTECTING.test(name)) return;
  const advice = near === undefined ? "Coffer does not support it" : `did you mean ${near}?`;
  throwInvalid(
    `unknown parameter ${JSON.stringify(name)}: nothing was written, since it may be a restriction; ${advice}`,
  );
}

function misspelled(name: string, known: readonly string[]): string | undefined {
  const near = nearestWord(name, known);
  return near !== undefined && leven(near, name) * 3 <= near.length ? near : undefined;
}

/** Some clients, such as Terraform's provider, send all fields, with these values for unset ones. */
export function isEmpty(value: unknown): boolean {
  return value === null || value === "" || (typeof value === "object" && Object.keys(value).length === 0);
}

/** For the members of an object that is a parameter. @throws VaultError invalid_request */
export function rejectBounds(given: JsonObject, known: readonly string[]): void {
  for (const [name, value] of Object.entries(given)) {
    const isOff = value === false && !name.startsWith("allow_");
    if (!known.includes(name) && !isOff && !isEmpty(value)) rejectBound(name, known);
  }
}
