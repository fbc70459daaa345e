// Checks what clients attach to entities, groups and aliases: names, metadata, policies.
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  type GrantablePolicyNames,
  holdsRoot,
  normalizePolicyNames,
  rejectRoot,
} from "#sdk/logical/policy-names.ts";

export type Metadata = Readonly<Record<string, string>>;

const MAX_NAME_LENGTH = 1024;
const MAX_PAIRS = 64;
const MAX_KEY_LENGTH = 128;
const MAX_VALUE_LENGTH = 512;
const CONTROL = /\p{Cc}/u;

export function requireName(name: string): void {
  if (name.length > MAX_NAME_LENGTH) throwInvalid(`name is longer than ${MAX_NAME_LENGTH} characters`);
  if (CONTROL.test(name)) throwInvalid("name contains a control character");
}

/** @param what such as `entity metadata`. @throws VaultError invalid_request */
export function requireMetadata(what: string, metadata: Metadata): void {
  const pairs = Object.entries(metadata);
  const wrong = (reason: string): never => throwInvalid(`invalid ${what}: ${reason}`);
  if (pairs.length > MAX_PAIRS) wrong(`metadata cannot contain more than ${MAX_PAIRS} key/value pairs`);
  for (const [key, value] of pairs) {
    if (key === "") wrong("key cannot be blank");
    if (CONTROL.test(key)) wrong("key contains invalid characters");
    if (key.length > MAX_KEY_LENGTH) wrong(`key is too long (limit: ${MAX_KEY_LENGTH} characters)`);
    if (value.length > MAX_VALUE_LENGTH) wrong(`value is too long (limit: ${MAX_VALUE_LENGTH} characters)`);
  }
}

/** @throws VaultError invalid_request when `root` or an internal policy is among them */
export function policiesOf(given: readonly string[]): GrantablePolicyNames {
  const names = normalizePolicyNames(given);
  if (holdsRoot(names)) throwInvalid("policies cannot contain root");
  return rejectRoot(names);
}
