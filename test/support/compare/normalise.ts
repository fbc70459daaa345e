// Makes answers of two servers comparable: what must differ from one server to another (ids, times, keys) becomes its kind.
import type { SeenResponse } from "./compared-server.ts";
import { describePem } from "./describe-pem.ts";

const KINDS: readonly [RegExp, string][] = [
  [/\b(?:[0-9a-f]{2}:){15,19}[0-9a-f]{2}\b/g, "<serial>"],
  [/\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g, "<uuid>"],
  [/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g, "<time>"],
  [/\b(?:hv)?[sbr]\.[\w-]{24,}/g, "<token>"],
  [/\bhmac-sha256:[0-9a-f]{64}/g, "<hmac>"],
  [/\bhvo_secret_\w+/g, "<client secret>"],
  [/\b(entity|group)_(?:[0-9a-f]{8}){1,2}\b(\.root\b)?/g, "$1_<random>"],
  // Accounts that the database engine makes.
  [/\b([vV][-_][\w-]+[-_])[A-Za-z0-9]{20}([-_])\d{10}\b/g, "$1<random>$2<unix time>"],
  [/\b([a-z]\w*)_[0-9a-f]{8}\b/g, "$1_<accessor>"],
  [/\bOpenBao\b/g, "Vault"],
  [/'bao /g, "'vault "],
  [/\bvault-cluster-\w+/g, "<cluster>"],
  [/\bv?(?:2\.0\.\d+(?:-HEAD)?|1\.21\.\d+)(?:\+builtin\.vault)?(?![\w.])/g, "<version>"],
  [/\bAAAA[\w+/=]{50,}/g, "<SSH key>"],
  [/\b[0-9a-f]{64}\b/g, "<digest>"],
  [/\b[0-9a-f]{14,16}\b/g, "<serial>"],
  [/\biVBORw0KGgo[\w+/=]+/g, "<PNG>"],
  [/\bsecret=[A-Z2-7]{32}\b/g, "secret=<key>"],
  [/\b[A-Za-z0-9]{24}\b/g, "<accessor>"],
  [/(?<![\w-])[\w-]{43}(?![\w-])/g, "<key>"],
];
const COMPARED_HEADERS = [
  "content-type",
  "cache-control",
  "location",
  "allow",
  "retry-after",
  "x-vault-namespace",
];

export function normalise(response: SeenResponse, kept: ReadonlyMap<string, string>): string[] {
  const lines = [`status ${response.status}`];
  for (const name of COMPARED_HEADERS) {
    if (response.headers[name] !== undefined) lines.push(`${name}: ${plain(response.headers[name], kept)}`);
  }
  const json = parsed(response.text);
  if (json === undefined) lines.push(...textLines("body", response.text, kept));
  else describe("", json, kept, lines);
  return lines;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function describe(place: string, value: unknown, kept: ReadonlyMap<string, string>, lines: string[]): void {
  if (Array.isArray(value)) {
    if (value.length === 0) lines.push(`${place} = []`);
    inSameOrder(value, kept).forEach((item, at) => {
      describe(`${place}[${at}]`, item, kept, lines);
    });
  } else if (value !== null && typeof value === "object") {
    const names = Object.keys(value).sort();
    if (names.length === 0) lines.push(`${place} = {}`);
    for (const name of names) {
      const part = (value as Record<string, unknown>)[name];
      describe(`${place}.${plain(name, kept)}`, part, kept, lines);
    }
  } else if (typeof value === "string") lines.push(...textLines(`${place} =`, value, kept));
  else if (typeof value === "number" && value > 1_700_000_000) lines.push(`${place} = <unix time>`);
  else lines.push(`${place} = ${JSON.stringify(value)}`);
}

function textLines(place: string, text: string, kept: ReadonlyMap<string, string>): string[] {
  const parts = describePem(text) ?? [JSON.stringify(text)];
  return parts.map((part) => `${place} ${plain(part, kept)}`);
}

/** Lists are in the order of ids, which each server chooses itself. */
function inSameOrder(list: readonly unknown[], kept: ReadonlyMap<string, string>): unknown[] {
  if (!list.every((item): item is string => typeof item === "string" && !describePem(item))) return [...list];
  const names = list.map((item) => plain(item, kept));
  return names.some((name, at) => name !== list[at]) ? names.sort() : [...list];
}

function plain(text: string, kept: ReadonlyMap<string, string>): string {
  let result = text;
  // Go wraps one error in the frame of several, or does not, as its code happens to be written.
  for (let whole = ""; whole !== result;) {
    whole = result;
    result = result.replace(/^1 error occurred:\n\t\* (.*?)\n\n$/s, "$1");
  }
  for (const [name, value] of kept) if (value.length > 8) result = result.replaceAll(value, `{${name}}`);
  for (const [pattern, kind] of KINDS) result = result.replaceAll(pattern, kind);
  return result;
}
