export interface Spot {
  /** `path` and `capability` are within quotes. */
  readonly kind: "path" | "capability" | "setting" | "rule";
  /** Start of the word that is completed. */
  readonly from: number;
  readonly typed: string;
  /** Capabilities that are already in the list. */
  readonly taken: readonly string[];
}

export interface Suggestion {
  /** The replacement for the word. */
  readonly text: string;
  /** Position of the cursor in the replacement; the default is its end. */
  readonly cursor?: number;
}

export const CAPABILITIES = [
  "create",
  "read",
  "update",
  "patch",
  "delete",
  "list",
  "scan",
  "sudo",
  "deny",
] as const;
const IN_CAPABILITIES = /\bcapabilities"?\s*[=:]\s*\[([^\]]*)$/;

/** @returns `undefined` if there is nothing to complete */
export function spotAt(text: string, cursor: number): Spot | undefined {
  const before = text.slice(0, cursor);
  const line = before.slice(before.lastIndexOf("\n") + 1);
  if (/^\s*(#|\/\/)/.test(line)) return undefined;
  const quotes = [...line.matchAll(/(?<!\\)"/g)];
  if (quotes.length % 2 === 1) {
    const from = cursor - line.length + (quotes.at(-1)?.index ?? 0) + 1;
    return spotInQuotes(before.slice(0, from - 1), { from, typed: text.slice(from, cursor) });
  }
  const typed = /^\s*(\w*)$/.exec(line)?.[1];
  if (typed === undefined) return undefined;
  const outside = before.replace(/"(?:\\.|[^"\\])*"/g, "");
  const depth = outside.split("{").length - outside.split("}").length;
  if (depth > 1) return undefined;
  return { kind: depth === 0 ? "rule" : "setting", from: cursor - typed.length, typed, taken: [] };
}

function spotInQuotes(before: string, at: Pick<Spot, "from" | "typed">): Spot | undefined {
  if (/(^|[\s}])path\s*$/.test(before)) return { ...at, kind: "path", taken: [] };
  const list = IN_CAPABILITIES.exec(before)?.[1];
  if (list === undefined) return undefined;
  return { ...at, kind: "capability", taken: [...list.matchAll(/"(\w+)"/g)].map(([, word = ""]) => word) };
}

function withCursor(text: string): Suggestion {
  return { text: text.replace("|", ""), cursor: text.indexOf("|") };
}

/** A complete rule, with the cursor in its path. */
export const RULE = withCursor('path "|" {\n  capabilities = ["read"]\n}');
const SETTINGS = [
  'capabilities = ["|"]',
  "required_parameters = [|]",
  "allowed_parameters = {\n    |\n  }",
  "denied_parameters = {\n    |\n  }",
  'min_wrapping_ttl = "|"',
  'max_wrapping_ttl = "|"',
  "pagination_limit = |",
  'list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}|"',
  'control_group = {\n    factor "approvers" {\n      identity {\n        group_names = ["|"]\n        approvals   = 1\n      }\n    }\n  }',
].map(withCursor);

/** @param paths of the server that are candidates at this position */
export function suggestionsFor(
  { kind, typed, taken }: Spot,
  paths: readonly string[],
): readonly Suggestion[] {
  const all = {
    path: () => paths.map((text) => ({ text })),
    capability: () => CAPABILITIES.filter((word) => !taken.includes(word)).map((text) => ({ text })),
    setting: () => SETTINGS,
    rule: () => [RULE],
  }[kind]();
  return all.filter(({ text }) => text.startsWith(typed) && text !== typed);
}
