// Declares the keys of a stanza: the reader, the documentation and reloads use the same declaration.

export interface KeyRule {
  /** Whether the key has an effect, is accepted without one, or prevents the start. */
  readonly use: "used" | "ignored" | "refused";
  /** For the documentation. For an ignored or rejected key, the reason. */
  readonly description: string;
  /** The default value, as it would be written in a file. */
  readonly defaultValue?: string;
  readonly environment?: EnvironmentRule;
  /** The flag of the command line, without its dash. */
  readonly flag?: string;
  /** Changes take effect at SIGHUP, without a restart. */
  readonly reloads?: boolean;
  /** From the first SIGHUP on, the file takes precedence over flag and environment, as in Vault. */
  readonly fileWinsOnReload?: boolean;
  /** Never shown in a message, the log or a response. */
  readonly secret?: boolean;
  /** For a rejected key whose empty value has a meaning, and so cannot be treated as unset. */
  readonly rejectsEmpty?: boolean;
  /** For a rejected boolean key whose value `false` restricts nothing, and so can be treated as unset. */
  readonly acceptsFalse?: boolean;
  /** The value is read under another name, outside this block. */
  readonly isReadElsewhere?: boolean;
}

export interface EnvironmentRule {
  /** The names after BAO_ or VAULT_. The first that is set applies. */
  readonly names: readonly string[];
  /** Variables of other vendors, by their whole names. They apply where none of `names` is set. */
  readonly foreign?: readonly string[];
  /** Whether the variable takes precedence over the file, or applies only where the file has no value. */
  readonly wins: "over the file" | "under the file";
}

export type KeyTable<Key extends string = string> = Readonly<Record<Key, KeyRule>>;

/** A type of block: its keys, and its title in the documentation. */
export interface StanzaShape<Key extends string = string> {
  /** As written in a file: `listener "tcp"`. Empty for the top level. */
  readonly title: string;
  readonly description: string;
  readonly keys: KeyTable<Key>;
}

type Details = Omit<KeyRule, "use" | "description">;

export function used(description: string, details: Details = {}): KeyRule {
  return { use: "used", description, ...details };
}

/** @param why completes "accepted and ignored: …" */
export function ignored(why: string, details: Details = {}): KeyRule {
  return { use: "ignored", description: why, ...details };
}

/** @param why completes "is rejected: …" */
export function rejected(why: string, details: Details = {}): KeyRule {
  return { use: "refused", description: why, ...details };
}

/** A variable of another vendor, which applies only if the file does not set the key. */
export function filledByForeign(...foreign: readonly string[]): { readonly environment: EnvironmentRule } {
  return { environment: { names: [], foreign, wins: "under the file" } };
}

/** Like `filledByForeign`, but overrides the file. */
export function overriddenByForeign(...foreign: readonly string[]): {
  readonly environment: EnvironmentRule;
} {
  return { environment: { names: [], foreign, wins: "over the file" } };
}

/** The variable takes precedence over the file, as Vault's own variables do. */
export function overriddenBy(...names: readonly string[]): { readonly environment: EnvironmentRule } {
  return { environment: { names, wins: "over the file" } };
}

/** The variable applies only where the file has no value, because clients set it too (VAULT_ADDR). */
export function filledBy(...names: readonly string[]): { readonly environment: EnvironmentRule } {
  return { environment: { names, wins: "under the file" } };
}

/** Marks the keys as reloadable at SIGHUP. */
export function reloading<Key extends string>(keys: KeyTable<Key>): KeyTable<Key> {
  const rules = Object.entries<KeyRule>(keys).map(([key, rule]) => [key, { ...rule, reloads: true }]);
  return Object.fromEntries(rules) as KeyTable<Key>;
}
