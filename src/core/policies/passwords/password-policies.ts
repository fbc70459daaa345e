// Stored password policies, and password generation for all engines of a thread.
import type { Random } from "#lib/base/random.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { PasswordMaker } from "#sdk/framework/passwords/password-maker.ts";
import { DEFAULT_PASSWORD_POLICY, parsePasswordPolicy } from "#sdk/framework/passwords/password-policy.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { StateCache } from "../../state/state-cache.ts";

interface PasswordPolicyRecord {
  /** HCL or JSON as its author wrote it, decoded from base64. */
  text: string;
  /** As submitted. Absent: not set. */
  entropySource?: string;
}

export const passwordPolicyRecord = jsonRecord<PasswordPolicyRecord>("password-policy", 1);

/** Names may contain slashes. */
export function passwordPolicyPrefix(namespace: string): string {
  return storageKey("policy", namespace, "password/");
}

export interface PasswordPoliciesOptions {
  cache: StateCache;
  random: Random;
}

export class PasswordPolicies {
  readonly #options: PasswordPoliciesOptions;
  /** Created on first use, since it takes ten milliseconds. */
  #withoutPolicy: PasswordMaker | undefined;
  /** Keyed by the cached record, which is a new object after the policy has changed. */
  readonly #makers = new WeakMap<PasswordPolicyRecord, PasswordMaker>();

  constructor(options: PasswordPoliciesOptions) {
    this.#options = options;
  }

  /** @param name empty: without a policy @throws VaultError when there is none of that name */
  makePassword(namespace: string, name: string): string {
    const { random } = this.#options;
    if (name === "") {
      this.#withoutPolicy ??= new PasswordMaker(DEFAULT_PASSWORD_POLICY);
      return this.#withoutPolicy.make(random);
    }
    const maker = this.#makerOf(namespace, name);
    if (!maker) throwInvalid(`no password policy found: ${JSON.stringify(name)} does not exist`);
    return maker.make(random);
  }

  #makerOf(namespace: string, name: string): PasswordMaker | undefined {
    const { value } = this.#options.cache.read(passwordPolicyRecord, passwordPolicyPrefix(namespace) + name);
    if (!value) return undefined;
    const known = this.#makers.get(value);
    if (known) return known;
    const maker = new PasswordMaker(parsePasswordPolicy(value.text));
    this.#makers.set(value, maker);
    return maker;
  }
}
