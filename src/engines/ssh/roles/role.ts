// A role limits certificates or one-time passwords. It is stored as the API shows it.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { itemsIn, textMap } from "#sdk/logical/fields/collections.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { DEFAULT_REFERENCE } from "../issuers/stored-issuers.ts";
import type { RsaAlgorithm } from "../keys/private-key.ts";
import type { KeyFamily, SshPublicKey } from "../keys/public-key.ts";

export interface OtpRole {
  key_type: "otp";
  default_user: string;
  allowed_users: string;
  cidr_list: string;
  exclude_cidr_list: string;
  port: number;
}

/** Defaults of a CA role. */
export const NEW_CA_ROLE = {
  allow_user_certificates: false,
  allow_host_certificates: false,
  allow_bare_domains: false,
  allow_subdomains: false,
  allow_user_key_ids: false,
  allow_empty_principals: false,
  allow_commas_in_identity_templates: false,
  allowed_users_template: false,
  allowed_domains_template: false,
  default_user_template: false,
  default_extensions_template: false,
  allowed_users: "",
  allowed_domains: "",
  default_user: "",
  allowed_critical_options: "",
  allowed_extensions: "",
  default_critical_options: {} as Readonly<Record<string, string>>,
  default_extensions: {} as Readonly<Record<string, string>>,
  allowed_user_key_lengths: {} as KeyLengths,
  key_id_format: "",
  algorithm_signer: "default" as RsaAlgorithm | "default",
  ttl: 0,
  max_ttl: 0,
  not_before_duration: 30,
  issuer_ref: DEFAULT_REFERENCE,
};
export type CaRole = typeof NEW_CA_ROLE & {
  key_type: "ca";
  /** Set by an import: as in Vault, a missing template value denies the whole request. */
  requiresValues?: true;
};

export type Role = OtpRole | CaRole;

export const storedRoles = new StoredFolder("role/", jsonRecord<Role>("ssh-role", 1));

/** @throws VaultError invalid_request for an unknown role or one of the other type */
export function requireRole<T extends Role["key_type"]>(
  cachedStorage: ReadStorageView,
  name: string,
  type: T,
): Extract<Role, { key_type: T }> {
  const role = storedRoles.find(cachedStorage, name) ?? throwInvalid("unknown role");
  if (role.key_type === type) return role as Extract<Role, { key_type: T }>;
  return throwInvalid(
    type === "ca"
      ? "the role issues one-time passwords: its key_type must be ca to sign keys"
      : "the role signs keys: its key_type must be otp to issue one-time passwords",
  );
}

type KeyLengths = Readonly<Record<string, readonly number[]>>;

const FAMILY_NAMES: Readonly<Record<KeyFamily, readonly string[]>> = {
  rsa: ["rsa", "ssh-rsa"],
  ecdsa: ["ecdsa", "ec"],
  ed25519: ["ed25519", "ssh-ed25519"],
};

/** Each length may be a number, a list of them, or their text. */
export function parseKeyLengths(values: JsonObject): KeyLengths {
  const entries = Object.entries(values).map(([type, value]) => [type, lengthsOf(value ?? null)]);
  return Object.fromEntries(entries);
}

function lengthsOf(value: JsonValue): readonly number[] {
  const items = Array.isArray(value) ? value : itemsIn(String(value));
  const lengths = items.map((item) => (/^\s*\d{1,5}\s*$/.test(String(item)) ? Number(item) : Number.NaN));
  if (lengths.some(Number.isNaN)) {
    throwInvalid(
      'allowed_user_key_lengths must contain bit lengths by key type, like {"rsa": [2048, 4096], "ed25519": 0}',
    );
  }
  return lengths;
}

/** @param hasUsualSize the size was chosen here, which a length of 0 allows. */
export function requireAllowedKey(allowed: KeyLengths, key: SshPublicKey, hasUsualSize = false): void {
  if (Object.keys(allowed).length === 0) return;
  const lengths = FAMILY_NAMES[key.family].flatMap((name) => allowed[name] ?? []);
  const isNamed = Object.hasOwn(allowed, key.type);
  const hasOneSize = key.family === "ed25519" || (key.family === "ecdsa" && isNamed);
  if (isNamed && hasOneSize) return;
  if (lengths.length === 0)
    throwInvalid(`public_key is of type ${key.family}, not allowed by the role: ${ruleOf(allowed)}`);
  if (hasOneSize || lengths.includes(key.bits) || (hasUsualSize && lengths.includes(0))) return;
  throwInvalid(`public_key has ${key.bits} bits, not allowed by the role: ${ruleOf(allowed)}`);
}

function ruleOf(allowed: KeyLengths): string {
  const types = Object.entries(allowed).map(([type, lengths]) => `${type}: ${lengths.join(" or ")}`);
  return `allowed_user_key_lengths = [${types.join(", ")}]`;
}

/** Accepts a list of objects as well, the form in which Vault's manual shows them. */
export function optionMap(description: string): Field<Readonly<Record<string, string>>> {
  const plain = textMap(description);
  return {
    ...plain,
    parse(parameter) {
      const value = jsonOf(parameter);
      const isList = Array.isArray(value) && value.length > 0 && value.every(isObject);
      const options = plain.parse(isList ? Object.assign({}, ...value) : (value as typeof parameter));
      return options && withinOptionLimit("a map of default options or extensions", options);
    },
  };
}

const MAX_OPTIONS = 1000;

/** @throws VaultError invalid_request */
export function withinOptionLimit<T extends object>(field: string, options: T): T {
  if (Object.keys(options).length > MAX_OPTIONS)
    throwInvalid(`${field} exceeds the limit of ${MAX_OPTIONS} entries`);
  return options;
}

function isObject(value: JsonValue): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
