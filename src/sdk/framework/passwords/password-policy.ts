// Vault's password policy language: a length, and rules that each require characters from a set.
import { HclError } from "#lib/base/hcl/ast.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

const MIN_LENGTH = 4;
const MAX_LENGTH = 100;
const MAX_TEXT_LENGTH = 64 * 1024;
const PRINTABLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]*$/u;

export interface CharsetRule {
  /** Without duplicates. */
  readonly characters: readonly string[];
  readonly minimum: number;
}

export interface PasswordPolicy {
  readonly length: number;
  /** Passwords use the union of these character sets. */
  readonly rules: readonly CharsetRule[];
}

const LETTERS = "abcdefghijklmnopqrstuvwxyz";

/** For passwords without a policy, as in Vault: needs no escapes in any shell, URL or statement. */
export const DEFAULT_PASSWORD_POLICY: PasswordPolicy = {
  length: 20,
  rules: [LETTERS, LETTERS.toUpperCase(), "0123456789", "-"].map((charset) => ({
    characters: [...charset],
    minimum: 1,
  })),
};

/** @param text HCL or JSON. @throws VaultError invalid_request, also for rules without effect */
export function newPasswordPolicy(text: string): PasswordPolicy {
  return checked(readPolicy(text, rejectMeaningless));
}

/** Parses a stored policy, which may contain unknown keys if an earlier release wrote it. */
export function parsePasswordPolicy(text: string): PasswordPolicy {
  return checked(readPolicy(text, () => {}));
}

function checked(policy: PasswordPolicy): PasswordPolicy {
  const faults = faultsOf(policy);
  if (faults.length > 0) {
    const count = faults.length === 1 ? "1 error" : `${faults.length} errors`;
    // Go's multierror format, which clients match on.
    rejectText(`${count} occurred:\n${faults.map((fault) => `\t* ${fault}\n`).join("")}\n`);
  }
  if (policy.length < MIN_LENGTH || policy.length > MAX_LENGTH)
    throwInvalid(`passwords must be between ${MIN_LENGTH} and ${MAX_LENGTH} characters`);
  return policy;
}

/** Inspects a policy object after its known keys are read. */
type Inspect = (reader: HclReader) => void;

function readPolicy(text: string, inspect: Inspect): PasswordPolicy {
  try {
    const reader = new HclReader(parseHcl(text, { maxLength: MAX_TEXT_LENGTH }));
    const rules = reader.blocks("rule", 1).map((block) => readRule(block, inspect));
    const policy = { length: reader.integer("length") ?? 0, rules };
    inspect(reader);
    return policy;
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    rejectText(`unable to decode: ${error.message}`);
  }
}

/** A misspelled `min-chars` would silently disable the rule. */
function rejectMeaningless(reader: HclReader): void {
  const [unknown] = reader.unread();
  if (unknown) {
    const { name, position } = unknown.keys[0];
    rejectText(`line ${position.line}: unknown key ${JSON.stringify(name.slice(0, 50))}`);
  }
  if ((reader.integer("min-chars") ?? 0) < 0) rejectText("min-chars must not be negative");
}

function readRule({ labels, object }: HclBlock, inspect: Inspect): CharsetRule {
  const [type = ""] = labels;
  if (type !== "charset") {
    const shown = type.slice(0, 50);
    rejectText(`unable to parse rules: unable to parse rule ${shown}: unrecognized rule type ${shown}`);
  }
  const reader = new HclReader(object);
  const characters = [...new Set(reader.text("charset") ?? "")];
  const minimum = Math.max(0, reader.integer("min-chars") ?? 0);
  inspect(reader);
  return { characters, minimum };
}

function faultsOf({ length, rules }: PasswordPolicy): string[] {
  const faults: string[] = [];
  const least = rules.reduce((sum, { minimum }) => sum + minimum, 0);
  if (length <= 0) faults.push("length must be > 0");
  else if (length < least) {
    faults.push(`specified rules require at least ${least} characters but ${length} is specified`);
  }
  const charset = rules.flatMap(({ characters }) => characters).join("");
  if (charset === "") faults.push("no charset specified");
  if (!PRINTABLE.test(charset)) faults.push("non-printable character in charset");
  return faults;
}

function rejectText(reason: string): never {
  throwInvalid(`invalid password policy: ${reason}`);
}
