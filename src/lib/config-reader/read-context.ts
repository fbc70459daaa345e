import type { NetworkAddress } from "#lib/address/network-address.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import type { HclPosition, HclString } from "#lib/base/hcl/ast.ts";
import { Secret } from "#lib/base/secret.ts";
import type { ProblemList } from "./config-problem.ts";
import type { EnvironmentRule, KeyRule, StanzaShape } from "./key-table.ts";
import type { UnknownKey } from "./unknown-key.ts";

/** Shared by all stanzas of one reading. */
export interface ReadContext {
  readonly problems: ProblemList;
  readonly settings: Map<string, Setting>;
  readonly environment: Environment;
  /** Values of the command line, by flag. */
  readonly flags: ReadonlyMap<string, HclString>;
  /** Whether a running server reads its files again (SIGHUP). */
  readonly reloading: boolean;
  /** Variables only fill in what the file omits, because they belong to another server than the file. */
  readonly prefersFile?: boolean;
  readonly networkAddresses: readonly NetworkAddress[];
  /** The message for a key that a stanza does not know. */
  readonly adviseOnUnknown: (key: string, shape: StanzaShape) => UnknownKey;
}

/** A context for settings other than this server's own: no flags and no reload. */
export function foreignContext(
  problems: ProblemList,
  variables: EnvironmentVariables,
  adviseOnUnknown: ReadContext["adviseOnUnknown"] = () => ({ advice: "is unknown" }),
): ReadContext {
  return {
    problems,
    settings: new Map(),
    environment: new Environment(variables),
    flags: new Map(),
    reloading: false,
    networkAddresses: [],
    adviseOnUnknown,
  };
}

export type SettingValue = string | number | boolean | Secret | readonly string[];

export interface Setting {
  /** Durations are in milliseconds, sizes in bytes. */
  readonly value: SettingValue;
  readonly rule: KeyRule;
  readonly position: HclPosition;
  /** For messages: `listener.tcp.tls_key_file`. */
  readonly field: string;
}

/** All keys of a configuration by path, such as `listener[0].tls_key_file`. A reload compares two of them. */
export type Settings = ReadonlyMap<string, Setting>;

export function sameSetting(a: SettingValue, b: SettingValue): boolean {
  if (a instanceof Secret || b instanceof Secret) {
    return a instanceof Secret && b instanceof Secret && sameBytes(a.reveal(), b.reveal());
  }
  return JSON.stringify(a) === JSON.stringify(b);
}

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

export class Environment {
  readonly #variables: EnvironmentVariables;
  /** `_` and the name of a seal, a possible suffix of variable names. */
  readonly #suffix: string;
  /** Another seal has the same type: only variables with the suffix override the file. */
  readonly #isShared: boolean;

  constructor(variables: EnvironmentVariables, suffix = "", isShared = false) {
    this.#variables = variables;
    this.#suffix = suffix;
    this.#isShared = isShared;
  }

  /** The variables for one of several seals. @param sharesType whether another seal has the same type */
  forSeal(name: string, sharesType: boolean): Environment {
    return new Environment(this.#variables, `_${name}`, sharesType);
  }

  /** Looks up BAO_X, then VAULT_X, for each of `names` in order. An empty variable counts as unset. */
  find(...names: readonly string[]): HclString | undefined {
    for (const name of names) {
      for (const variable of [`BAO_${name}`, `VAULT_${name}`]) {
        const value = this.exactly(variable);
        if (value !== undefined) return value;
      }
    }
    return undefined;
  }

  findFor({ names, foreign = [], wins }: EnvironmentRule): HclString | undefined {
    const wholeNames = [...names.flatMap((name) => [`BAO_${name}`, `VAULT_${name}`]), ...foreign];
    const own =
      this.#suffix === "" ? undefined : this.#firstOf(wholeNames.map((name) => name + this.#suffix));
    if (own !== undefined || (this.#isShared && wins === "over the file")) return own;
    return this.#firstOf(wholeNames);
  }

  #firstOf(variables: readonly string[]): HclString | undefined {
    for (const variable of variables) {
      const value = this.exactly(variable);
      if (value !== undefined) return value;
    }
    return undefined;
  }

  /** The variable of exactly this name, for `env://NAME`. */
  exactly(variable: string): HclString | undefined {
    const value = Object.hasOwn(this.#variables, variable) ? this.#variables[variable] : undefined;
    if (value === undefined || value === "") return undefined;
    return { kind: "string", value, position: { source: `environment:${variable}`, line: 0, column: 0 } };
  }
}
