// Renames the fields of `dataFrom` by the rules of `rewrite`, and replaces characters that a Secret does not
// allow in keys.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { type JsonObject, stringifyJson } from "#lib/client/json-text.ts";
import { renderData } from "#lib/templates/data-template.ts";
import { replacePattern } from "../pattern.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData } from "../target/target.ts";
import { dataOf, jsonObjectIn } from "./source.ts";
import { withinTimeLimit } from "./time-limit.ts";

interface Merge {
  readonly into?: string;
  readonly priority?: readonly string[];
  readonly priorityPolicy?: "Strict" | "IgnoreNotFound";
  readonly conflictPolicy?: "Error" | "Ignore";
  readonly strategy?: "Extract" | "JSON";
}

export interface RewriteRule {
  readonly regexp?: { readonly source: string; readonly target: string };
  readonly transform?: { readonly template: string };
  readonly merge?: Merge;
}

/** Each rule gets the result of the one before. @throws Rejection */
export function rewritten(fields: SecretData, rules: readonly RewriteRule[] = []): SecretData {
  if (rules.length === 0) return fields;
  return withinTimeLimit(() =>
    rules.reduce((data, rule) => (rule.merge ? merged(data, rule.merge) : renamed(data, rule)), fields),
  );
}

function renamed(data: SecretData, { regexp, transform }: RewriteRule): SecretData {
  const rename = (name: string): string => {
    if (regexp) return replacePattern(name, regexp.source, regexp.target);
    const input = JSON.stringify({ value: name });
    return utf8Text(renderData(transform?.template ?? "", input, { name: "rewrite" }));
  };
  return new Map([...data].map(([name, bytes]) => [rename(name), bytes]));
}

/** Merges several secrets, each a JSON object. Those in `priority` take precedence, the last one most. */
function merged(data: SecretData, rule: Merge): SecretData {
  const { into = "", priority = [], priorityPolicy, conflictPolicy, strategy = "Extract" } = rule;
  const others = [...data.keys()].filter((name) => !priority.includes(name)).sort();
  const fields = new Map<string, JsonObject[string]>();
  const conflicts: string[] = [];
  for (const name of [...others, ...priority]) {
    const bytes = data.get(name);
    if (!bytes && priorityPolicy === "IgnoreNotFound") continue;
    if (!bytes) throw rejection(`priority contains "${name}", which does not exist`);
    for (const [key, value] of Object.entries(objectIn(name, bytes))) {
      if (fields.has(key)) conflicts.push(key);
      fields.set(key, value);
    }
  }
  if (conflicts.length > 0 && conflictPolicy !== "Ignore")
    throw rejection(`several secrets have ${conflicts.join(", ")}: see conflictPolicy`);
  const whole: JsonObject = Object.fromEntries(fields);
  if (strategy === "Extract") return dataOf(whole);
  if (into === "") throw rejection("into is missing");
  return new Map([...data, [into, utf8(stringifyJson(whole))]]);
}

function rejection(reason: string): Rejection {
  return new Rejection("SecretSyncedError", `dataFrom.rewrite.merge: ${reason}`);
}

function objectIn(name: string, bytes: Uint8Array): JsonObject {
  const value = jsonObjectIn(bytes);
  if (value) return value;
  throw rejection(`"${name}" is not a JSON object`);
}

/** Characters that a Kubernetes Secret does not allow in keys. */
const NOT_ALLOWED = /[^-._a-zA-Z0-9]/gu;

export function converted(name: string, strategy = "Default"): string {
  return strategy === "Unicode"
    ? name.replace(
        NOT_ALLOWED,
        (character) => `_U${character.codePointAt(0)?.toString(16).padStart(4, "0")}_`,
      )
    : name.replace(NOT_ALLOWED, "_");
}

/** The original of a name that the strategy `Unicode` has changed. */
export function restored(name: string): string {
  return name.replace(/_U([0-9a-fA-F]{4,5})_/g, (_whole, code: string) =>
    String.fromCodePoint(Number.parseInt(code, 16)),
  );
}
