// The capabilities of a rule as bits, since every request checks them.
import type { Capability, Operation } from "#sdk/logical/operation.ts";

/** Bits of `CAPABILITY_BITS`. With DENY no other bit is set. */
export type CapabilitySet = number;

const CAPABILITY_BITS = {
  deny: 1,
  sudo: 2,
  read: 4,
  list: 8,
  update: 16,
  delete: 32,
  create: 64,
  patch: 128,
  scan: 256,
  subscribe: 512,
  recover: 1024,
} as const;

export const NOTHING: CapabilitySet = 0;
export const DENY: CapabilitySet = CAPABILITY_BITS.deny;
export const READ: CapabilitySet = CAPABILITY_BITS.read;
export const LIST: CapabilitySet = CAPABILITY_BITS.list;
export const SCAN: CapabilitySet = CAPABILITY_BITS.scan;
export const UPDATE: CapabilitySet = CAPABILITY_BITS.update;
export const SUDO: CapabilitySet = CAPABILITY_BITS.sudo;
export const SUBSCRIBE: CapabilitySet = CAPABILITY_BITS.subscribe;
/** Either reveals that a path exists. Without one of them, a caller receives no events about the path. */
export const SHOWS_NAME: CapabilitySet = CAPABILITY_BITS.list | CAPABILITY_BITS.read;

/** The order of capabilities in sys/capabilities responses. */
const RESPONSE_ORDER = [
  "sudo",
  "read",
  "list",
  "update",
  "delete",
  "create",
  "patch",
  "scan",
  "subscribe",
  "recover",
] as const;

/** The `policy = "…"` words that rules used before there were capabilities. */
const LEGACY_WORDS: ReadonlyMap<string, readonly (keyof typeof CAPABILITY_BITS)[]> = new Map([
  ["deny", ["deny"]],
  ["read", ["read", "list"]],
  ["write", ["create", "read", "update", "delete", "list"]],
  ["sudo", ["create", "read", "update", "delete", "list", "sudo"]],
]);

/** The bit of a capability as a policy spells it; `undefined`: there is no such capability. */
export function bitOfWord(word: string): CapabilitySet | undefined {
  return Object.hasOwn(CAPABILITY_BITS, word)
    ? CAPABILITY_BITS[word as keyof typeof CAPABILITY_BITS]
    : undefined;
}

/** The bits of all words that name a capability. */
export function bitsOfWords(words: readonly string[]): CapabilitySet {
  return words.reduce((bits, word) => bits | (bitOfWord(word) ?? NOTHING), NOTHING);
}

export function bitsOfLegacyWord(word: string): CapabilitySet | undefined {
  return LEGACY_WORDS.get(word)?.reduce((bits, name) => bits | CAPABILITY_BITS[name], NOTHING);
}

export function bitOfOperation(operation: Exclude<Operation, "help">): CapabilitySet {
  return CAPABILITY_BITS[operation];
}

/** Union of both; a deny in either removes everything else. */
export function unite(a: CapabilitySet, b: CapabilitySet): CapabilitySet {
  const both = a | b;
  return (both & DENY) === 0 ? both : DENY;
}

export function grantsSomething(bits: CapabilitySet): boolean {
  return bits !== NOTHING && (bits & DENY) === 0;
}

/** In the order of sys/capabilities; `["deny"]` when nothing is granted. */
export function wordsOf(bits: CapabilitySet): Capability[] {
  if (!grantsSomething(bits)) return ["deny"];
  return RESPONSE_ORDER.filter((word) => (bits & CAPABILITY_BITS[word]) !== 0);
}
