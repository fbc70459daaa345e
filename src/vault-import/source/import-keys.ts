// The JSON before the data of an import request. It cannot be in the query, which writes ignore.
import { utf8Text } from "#lib/base/bytes.ts";
import { isMembers } from "#lib/base/json/merge-patch.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { OldLimits } from "../checks/server-limits.ts";
import type { GivenChoice } from "../import-choice.ts";

export interface ImportKeys extends GivenChoice {
  /** The import's ID, for progress requests: 16 hex digits. Default: random. */
  readonly id?: string;
  /** Unseal keys in base64 or hexadecimal. */
  readonly shares?: readonly string[];
  /** The `seal` block of the old server's configuration, if it uses auto-unseal. */
  readonly seal?: string;
  /** `snapshot` is an archive, `entries` its content alone. Default: snapshot. */
  readonly format?: "snapshot" | "entries";
  /** Import only what has changed since the last import. */
  readonly since?: boolean;
  /** With `entries`: the Raft index of the data, if it has one. */
  readonly index?: number;
  readonly limits?: OldLimits;
}

export const NO_KEYS = "the request does not start with the keys of the data";

type Shape = readonly [expected: string, matches: (value: unknown) => boolean];

const isString = (value: unknown): boolean => typeof value === "string";
const STRING: Shape = ["a string", isString];
const STRINGS: Shape = ["a list of strings", (value) => Array.isArray(value) && value.every(isString)];
const BOOLEAN: Shape = ["true or false", (value) => typeof value === "boolean"];

const SHAPES: Readonly<Record<keyof ImportKeys, Shape>> = {
  id: STRING,
  shares: STRINGS,
  seal: STRING,
  format: ["snapshot or entries", (value) => value === "snapshot" || value === "entries"],
  since: BOOLEAN,
  index: ["a number", (value) => typeof value === "number"],
  limits: ["an object", isMembers],
  only: STRINGS,
  rename: STRINGS,
  replace: STRINGS,
  keep: STRINGS,
  allow_rotation: BOOLEAN,
  allow_merge: BOOLEAN,
  skip_unknown: BOOLEAN,
};

/** A null counts as absent. @throws VaultError */
export function readImportKeys(bytes: Uint8Array): ImportKeys {
  const given = parsed(bytes);
  if (!isMembers(given)) throwInvalid(NO_KEYS);
  const keys: Record<string, unknown> = {};
  for (const [name, [expected, matches]] of Object.entries(SHAPES)) {
    const value = given[name];
    if (value === undefined || value === null) continue;
    if (!matches(value)) throwInvalid(`${name}: expected ${expected}`);
    keys[name] = value;
  }
  return keys as ImportKeys;
}

function parsed(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(utf8Text(bytes));
  } catch {
    return undefined;
  }
}
