// Guesses from names and help text what external plugins do not declare.
import type { FormCase, FormHints } from "#sdk/logical/fields/field.ts";
import type { WriteEffect } from "#sdk/logical/operation.ts";

const VERBS =
  /\b(delete|destroy|revoke|remove|rotate|tidy|trim|seal|restore|merge|remount|replace|rollback|rekey|promote|demote|take-over|step-down|lock)\b(?!-)|\b(revoke|rotate|remove)-/i;

/** Destructive actions that have no such verb, or whose status can be read. */
const OTHERS =
  /(take-over|^releases\/\{.*|^(sys\/)?import\/[^/]+|leases\/release|keyid\/.*|check-in|set-certificate|(rekey(-recovery-key)?|rotate\/(root|recovery))\/(update|verify))$/;

/** @param text a path or the summary of an operation */
export function namesDestruction(text: string): boolean {
  return VERBS.test(text) || OTHERS.test(text);
}

/** Paths that overwrite settings, but cannot be read. */
const WRITE_ONLY =
  /^(config\/connection|users\/\{username\}\/policies|(entity|group)(-alias)?|alias|persona|mfa\/method\/\w+)$/;

export function guessedEffect(template: string, summary: string, isReadable: boolean): WriteEffect {
  // Other paths that can be read store settings, and their forms list the changes instead.
  if (OTHERS.test(template) || (!isReadable && namesDestruction(`${template} ${summary}`))) return "destroys";
  if (/^(generate-root.*|(rekey|rotate).*\/init|init)$/.test(template)) return "runs";
  return !isReadable && WRITE_ONLY.test(template) ? "overwrites" : "ordinary";
}

export function guessedUnsupported(summary: string): boolean {
  return /^(Not supported|Refused)/.test(summary);
}

interface Described {
  readonly type: string;
  readonly description: string;
  readonly isDuration: boolean;
}

export function guessedHints(field: Described): FormHints {
  const { type, description } = field;
  const number = defaultNumber(field);
  const defaultFrom = type === "integer" && /default: (\w+_\w+)\./i.exec(description)?.[1];
  const aliasOf = /^Deprecated alias of (\w+)\.$/.exec(description)?.[1];
  return {
    choices: type === "string" && OPEN_ENDED.test(description) ? [] : optionsOf(description),
    hidden: IDLE.test(description),
    multiline: multilineOf(description),
    cases: description.split(SENTENCES).map(caseOf),
    ...(description.includes("Cannot be disabled again") && { irreversible: true }),
    ...(number && { default: number }),
    ...(defaultFrom && { defaultFrom }),
    ...(aliasOf && { aliasOf }),
  };
}

function multilineOf(description: string): boolean | "pem" {
  return description.includes("PEM") ? "pem" : /PEM|HCL|\btemplate\b|statement|document/i.test(description);
}

/** Matches "MySQL, MongoDB: …" and "With auto_rebuild: …". */
const CONDITION = /^(?:With |Type )?([\w -]+(?:, [\w -]+)*): /;
/** Several choices may each have a sentence. */
const SENTENCES = /(?<=\.) (?!Default: )(?=[A-Z][\w ]+: )/;

function caseOf(sentence: string): FormCase {
  const description = sentence.replace(CONDITION, "");
  return {
    when: CONDITION.exec(sentence)?.[1]?.split(", ") ?? [],
    description,
    hidden: IDLE.test(description.replace(/^./, (first) => first.toUpperCase())),
    multiline: multilineOf(description),
  };
}

function defaultNumber({ type, isDuration, description }: Described): string | undefined {
  if (isDuration)
    return /default:? (\d+) ?([smhd])(?:inutes|ours|ays)?[.;]/i.exec(description)?.slice(1).join("");
  // Key sizes have a default for each key type, separated by semicolons.
  const found = /default:? (\d+)[.;,]|^[^;]*\b(\d+) \(default\)[^;]*$/i.exec(description);
  return type === "integer" ? (found?.[1] ?? found?.[2]) : undefined;
}

/** The quoted words are examples, so a choice among them would exclude valid values. */
const OPEN_ENDED = /such as|\{"|, or a number/;

/** Finds the values in `"a" or "b"`, and in `a (default), b or c`. */
function optionsOf(description: string): readonly string[] {
  const quoted = [...description.matchAll(/"([\w-]+)"/g)].flatMap(([, word]) => word ?? []);
  const listed = description.match(LIST)?.find((list) => list.includes(DEFAULT));
  return listed ? listed.replace(DEFAULT, "").split(/,? or |, /) : quoted;
}

const DEFAULT = " (default)";
const LIST = /(?:[\w-]+(?: \(default\))?, )*[\w-]+(?: \(default\))?,? or [\w-]{2,}(?![\w'-])/g;

/** Parameters that exist only for other operations than writes, or for compatibility with clients. */
const IDLE =
  /^((LIST|SCAN|GET|DELETE):|Old (name|form)|Deprecated|Accepted|Not (used|supported|in Coffer)|Stored, but not used|Refused|Kept|Only (empty|false))|has no effect/;
