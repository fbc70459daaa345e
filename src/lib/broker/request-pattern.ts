// Matches HTTP requests against rules such as `POST /repos/*/merges`. Servers disagree on how often they
// decode a path and on the meaning of `%2F`, `//` and `;`, so a rule is checked against every interpretation.
// Rules, interpretations and path length multiply, so each function throws a VaultError above a budget.
import { MatchBudget } from "#lib/base/match-budget.ts";

/** Empty lists allow everything. */
export interface RequestRules {
  readonly methods: readonly string[];
  /** Decoded. `*` matches one segment, or any suffix at the end. */
  readonly paths: readonly string[];
}

export interface NamedRequest {
  readonly method: string;
  /** As it was sent, without the query. */
  readonly path: string;
}

const MAX_PATH_LENGTH = 8192;
const MAX_DECODINGS = 4;

type Rewrite = (path: string) => string;

const withoutParameters: Rewrite = (path) => path.replace(/;[^/]*/g, "");
/** A gateway that decodes a path and forwards it turns `%23` and `%3F` into delimiters. */
const beforeDelimiter: Rewrite = (path) => path.split(/[#?]/, 1)[0] ?? "";
const REWRITES: readonly Rewrite[] = [
  (path) => path,
  // Servlet containers.
  withoutParameters,
  beforeDelimiter,
  (path) => withoutParameters(beforeDelimiter(path)),
  // Routers that start the query at a semicolon.
  (path) => path.split(/[;#?]/, 1)[0] ?? "",
];

const singleSlashes: Rewrite = (path) => path.replaceAll(/\/{2,}/g, "/");
const decodedOnce: Rewrite = (path) => path.replace(/%(?!2f)[\da-f]{2}/gi, decodeByte);

/** @returns `undefined` if it is encoded more than `MAX_DECODINGS` times */
function fullyDecoded(path: string): string | undefined {
  let decoded = path;
  for (let round = 0; round <= MAX_DECODINGS; round++) {
    const next = decoded.replace(/%[\da-f]{2}/gi, decodeByte);
    if (next === decoded) return decoded;
    decoded = next;
  }
  return undefined;
}

function decodeByte(code: string): string {
  return String.fromCharCode(Number.parseInt(code.slice(1), 16));
}

/** Why no rule can be applied to the path. Completes "the path …". */
export function pathProblem(path: string): string | undefined {
  if (path.length > MAX_PATH_LENGTH) return `is longer than ${MAX_PATH_LENGTH} characters`;
  if (!path.startsWith("/")) return "must start with a slash";
  if (/[#?]/.test(path)) return 'must not contain "#" or "?"';
  const decoded = fullyDecoded(path);
  if (decoded === undefined) return `is percent-encoded more than ${MAX_DECODINGS} times`;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: some servers truncate a path at them
  if (/[\\\x00-\x1f\x7f]/.test(decoded)) return "must not contain a backslash or a control character";
  // IIS decodes this notation, and other servers do not.
  if (/%u[\da-f]{4}/i.test(decoded)) return "must not contain a %uXXXX escape";
  return /\/\.{1,2}(?=[/;#?]|$)/.test(decoded) ? 'must not contain a "." or ".." segment' : undefined;
}

/** Well-formed multibyte UTF-8 (RFC 3629 §4). Catching the decoder's errors instead is far too slow. */
const UTF8 =
  /^(?:(?:[\xc2-\xdf]|\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf])+$/;

/** Decoding yields one character per byte, while rules are written as Unicode text. */
const asUnicode: Rewrite = (path) =>
  path.replace(/[\x80-\xff]{2,}/g, (bytes) =>
    UTF8.test(bytes)
      ? decodeURIComponent(bytes.replace(/./gs, (byte) => `%${byte.charCodeAt(0).toString(16)}`))
      : bytes,
  );

const DECODINGS: readonly Rewrite[] = [
  (path) => asUnicode(decodedOnce(path)),
  (path) => asUnicode(fullyDecoded(path) ?? path),
];

function readingsOf(path: string): readonly string[] {
  return [...new Set(DECODINGS.map((decode) => decode(path)))];
}

/** Resolved as a URL, as with `new URL(target, base)`, `//x/orders` is the path `/orders` on the host `x`. */
function withAndWithoutHost(path: string): readonly string[] {
  return path.startsWith("//") ? [path, path.replace(/^\/+[^/]*/, "") || "/"] : [path];
}

/**
 * The path to check against a service's rules. S3 keys may contain encoded backslashes, control
 * characters and percent signs, which are harmless where no rule depends on the path.
 */
export function pathToCheck(
  { place, paths, approve }: Pick<RequestRules, "paths"> & { place: string; approve: readonly string[] },
  path: string,
): string {
  const isUnrestricted = place === "aws" && paths.length + approve.length === 0;
  return isUnrestricted ? path.replace(/%(?:5c|7f|[01][\da-f]|25)/gi, "%20") : path;
}

/** HEAD is a GET without the body. */
function coversMethod(listed: string, method: string): boolean {
  return listed === method || (listed === "GET" && method === "HEAD");
}

/** Whether the rules allow the request, however the server interprets its path. */
export function allowsRequest({ methods, paths }: RequestRules, { method, path }: NamedRequest): boolean {
  if (pathProblem(path) !== undefined) return false;
  const isMethod = methods.length === 0 || methods.some((listed) => coversMethod(listed, method));
  if (!isMethod || paths.length === 0) return isMethod;
  const usable = rulesFor(paths, path);
  const budget = new MatchBudget("the service's paths");
  const isAllowed = (reading: string, rewrite: Rewrite): boolean => {
    const rewritten = rewrite(reading);
    // Rules get the same rewrite, since they may contain a delimiter too.
    const rules = rewritten === reading ? usable : [...usable, ...usable.map(rewrite)];
    const matchers = rules.map((rule) => matcherOf(rule, budget));
    return [...new Set([rewritten, singleSlashes(rewritten)])].every((one) => {
      const parts = one.split("/");
      return matchers.some((matches) => matches(parts));
    });
  };
  return readingsOf(path)
    .flatMap(withAndWithoutHost)
    .every((reading) => REWRITES.every((rewrite) => isAllowed(reading, rewrite)));
}

/** With mixed delimiters, only a rule that allows every suffix covers all interpretations. */
function rulesFor(rules: readonly string[], path: string): readonly string[] {
  return hasMixedDelimiters(path) ? rules.filter((rule) => rule.endsWith("*") || rule === path) : rules;
}

/** Case-insensitive routers, such as Java's, also take `ſ` for `s`, and `ı` or `İ` for `i`. */
function folded(text: string): string {
  return text.replaceAll("İ", "i").toUpperCase().toLowerCase().replaceAll("ς", "σ");
}

/** Ignores case, empty segments, and the trailing dots and spaces that Windows servers drop. */
function loosely(path: string): string {
  const segments = folded(path).split("/").map(trimSegment);
  return `/${segments.filter((segment) => segment !== "").join("/")}`;
}

function trimSegment(segment: string): string {
  let end = segment.length;
  while (segment[end - 1] === "." || segment[end - 1] === " ") end--;
  return segment.slice(0, end);
}

/** Servers route `/refund.json` or `/refund/.json` to `/refund`, and `/v1.2.json` to `/v1.2`. */
function withoutFormats(path: string): readonly string[] {
  const first = path.indexOf(".", path.lastIndexOf("/"));
  const routes = first < 0 ? [] : [path.slice(0, first), path.slice(0, path.lastIndexOf("."))];
  return routes.flatMap((route) => [route, route.replace(/(?<=.)\/$/, "")]);
}

/** Only known formats: other suffixes distinguish routes, as in `/chat.delete`. */
const RULE_FORMAT = /(?:(?<=[^/*])|(?<=.)\/)\.(?:(?:json|xml)\*?|\*)$/;

/** A rule that names one format of a route also covers the others. */
function withAndWithoutFormat(rule: string): readonly string[] {
  return [rule, rule.replace(RULE_FORMAT, "")];
}

/** In lower case: every path that some server might route this one to. */
function looseReadingsOf(path: string): readonly string[] {
  const rewritten = readingsOf(path)
    .flatMap(withAndWithoutHost)
    .flatMap((one) => REWRITES.map((rewrite) => rewrite(one)));
  const loose = [...new Set(rewritten.map(folded))].flatMap((reading) => [
    singleSlashes(reading),
    reading.replace(/(?<=.)\/$/, ""),
    loosely(reading),
  ]);
  return [...new Set([...loose, ...loose.flatMap(withoutFormats)])];
}

/** @param patterns of a policy's `allowed_parameters`: as sent, with `*` at either end */
export function allowsEveryReading(patterns: readonly string[], path: string): boolean {
  if (pathProblem(path) !== undefined) return false;
  const usable = rulesFor(patterns, path);
  const budget = new MatchBudget("allowed_parameters");
  const isAllowed = (decoded: string, decodedPatterns: readonly string[]): boolean =>
    REWRITES.every((rewrite) => {
      const reading = singleSlashes(rewrite(decoded));
      return (
        usable.some((one) => budget.matchesAtEnds(one, reading)) ||
        decodedPatterns.some((one) => budget.matchesAtEnds(singleSlashes(rewrite(one)), reading))
      );
    });
  return DECODINGS.every((decode) => {
    const decodedPatterns = usable.map(decode);
    return withAndWithoutHost(decode(path)).every((one) => isAllowed(one, decodedPatterns));
  });
}

/** A wildcard segment, a path parameter, `;` or a query: as plain text, such a path would deny too little. */
const ROUTE_SYNTAX = /^(?!\*).*(?:\/\*\/|\/:\w|[;?{<])/;
const METHOD_PREFIX = /^(\*|[\w-]+) +(?=[/*])/;

/**
 * @param listed a policy's `denied_parameters`: with `*` at either end, or like approval rules
 * @param method in upper case; `undefined` if it can be any
 */
export function deniesSomeReading(listed: readonly string[], path: string, method?: string): boolean {
  const patterns = listed.flatMap((pattern) => {
    const [prefix = "", wanted = "*"] = METHOD_PREFIX.exec(pattern) ?? [];
    const applies = wanted === "*" || method === undefined || coversMethod(wanted.toUpperCase(), method);
    if (!applies) return [];
    // A lone `*` is literal in policies, but not after a method.
    return pattern === `${prefix}*` && prefix !== "" ? "/*" : pattern.slice(prefix.length);
  });
  if (pathProblem(path) !== undefined) return true;
  if (isAmbiguous(path)) return patterns.length > 0;
  const readings = looseReadingsOf(path);
  const budget = new MatchBudget("denied_parameters");
  const segments = readings.map((reading) => reading.split("/"));
  const { routes = [], texts = [] } = Object.groupBy(patterns, (pattern) =>
    ROUTE_SYNTAX.test(pattern) ? "routes" : "texts",
  );
  if (routes.some((route) => matchesRoute(route, segments, budget))) return true;
  const rules = texts.flatMap(readingsOf).flatMap((rule) => {
    const lower = folded(rule);
    return [lower, ...withAndWithoutFormat(loosely(lower).slice(lower.startsWith("*") ? 1 : 0))];
  });
  // A lone `*` is literal in policies.
  return [...new Set(rules)].some(
    (rule) => rule !== "*" && readings.some((one) => budget.matchesAtEnds(rule, one)),
  );
}

/** Whether the path has too many interpretations to list. */
function isAmbiguous(path: string): boolean {
  return hasAmbiguousSlashes(path) || hasMixedDelimiters(path);
}

/** Of differently written delimiters, such as `%3B` and `;`, a server may honor any subset. */
function hasMixedDelimiters(path: string): boolean {
  let spellings = 0;
  let rest = path;
  for (let round = 0; round <= MAX_DECODINGS; round++) {
    spellings += [";", "#", "?"].filter((delimiter) => rest.includes(delimiter)).length;
    rest = rest.replace(/[;#?]/g, "_").replace(/%[\da-f]{2}/gi, decodeByte);
  }
  return spellings > 1;
}

/** Repeated decoding, a parameter or a leading host lets a server honor only some encoded slashes. */
function hasAmbiguousSlashes(path: string): boolean {
  const hasEncodedSlash = (fullyDecoded(path) ?? path).split("/").length > path.split("/").length;
  return hasEncodedSlash && /%25|%(?![\da-f]{2})|%3b|;|^\/(?:\/|%2f)/i.test(path);
}

/** Whether any server might route the request to a pattern: `POST /merges`, or a path for all methods. */
export function namesRequest(patterns: readonly string[], { method, path }: NamedRequest): boolean {
  if (patterns.length === 0) return false;
  if (pathProblem(path) !== undefined) return true;
  const readings = looseReadingsOf(path).map((reading) => reading.split("/"));
  const matchesAnyPath = isAmbiguous(path);
  const budget = new MatchBudget("the service's approve rules");
  return patterns.some((pattern) => {
    const [, wanted = "*", named = ""] = /^\s*(?:(\S+)\s+)?(\S+)\s*$/.exec(pattern) ?? [];
    if (wanted !== "*" && !coversMethod(wanted.toUpperCase(), method)) return false;
    return matchesAnyPath || matchesRoute(named, readings, budget);
  });
}

/** `{id}`, `{{id}}`, `${id}`, `<id>` or `:id`. Replaced before decoding, so encoded braces stay literal. */
const PATH_PARAMETER = /\$?\{{1,2}[^/{}]*\}{1,2}|<[^/<>]*>|(?<=\/):\w[\w-]*/g;
/** `:name` inside a segment or with a modifier, as in `/:name.:ext`, `/v:n`, `/:id?` or `(.:format)`. */
export const UNSUPPORTED_PARAMETER = /(?:[-.@]|\/v):\w|\/:[\w-]+(?:[+(]|\?(?:\/|$))/;
/** Several paths in one rule, such as `/cancel,/refund`. */
export const PATH_LIST = /[,;|] *\/|[,|]$/;
/** Stands for a path parameter, since a request path cannot contain it. */
const PARAMETER = "\0";

/** @param readings the segments of each interpretation of a path */
function matchesRoute(
  pattern: string,
  readings: readonly (readonly string[])[],
  budget: MatchBudget,
): boolean {
  // Like a query, `;` parameters can be reordered or extended, so a rule covers its path with any of them.
  const routes = readingsOf(pattern.replace(PATH_PARAMETER, PARAMETER))
    .map(beforeDelimiter)
    .flatMap((rule) => [rule, withoutParameters(rule)]);
  const rules = [...new Set(routes)].flatMap((rule) => withAndWithoutFormat(loosely(rule)));
  return [...new Set(rules)].some((rule) => readings.some(matcherOf(rule, budget)));
}

/** Takes the segments of a path, so that a long path is split once for all rules. */
function matcherOf(pattern: string, budget: MatchBudget): (parts: readonly string[]) => boolean {
  const isOpen = pattern.endsWith("*");
  const wanted = (isOpen ? pattern.slice(0, -1) : pattern).split("/");
  const last = wanted.pop() ?? "";
  return (parts) => {
    if (isOpen ? parts.length <= wanted.length : parts.length !== wanted.length + 1) return false;
    budget.spend(pattern.length);
    const end = parts[wanted.length] ?? "";
    if (!matchesSegment(last, end, isOpen, budget)) return false;
    return wanted.every((part, at) => part === "*" || matchesSegment(part, parts[at] ?? "", false, budget));
  };
}

/** Between its first and last parameter, `wanted` matches any text. */
function matchesSegment(wanted: string, segment: string, isOpen: boolean, budget: MatchBudget): boolean {
  const first = wanted.indexOf(PARAMETER);
  if (first < 0) return isOpen ? segment.startsWith(wanted) : segment === wanted;
  const suffix = wanted.slice(wanted.lastIndexOf(PARAMETER) + 1);
  if (segment.length <= first + suffix.length || !segment.startsWith(wanted.slice(0, first))) return false;
  return isOpen ? budget.contains(segment, suffix, first + 1) : segment.endsWith(suffix);
}

/** @param pattern `api.example.com` or `*.example.com`, with `:port` (default 443) @param host lowercase */
export function matchesHost(pattern: string, { host, port }: { host: string; port: number }): boolean {
  const [, named = "", namedPort = "443"] = /^(.*?)(?::(\d+))?$/.exec(pattern.toLowerCase()) ?? [];
  if (Number(namedPort) !== port) return false;
  return named.startsWith("*.") ? host.endsWith(named.slice(1)) : host === named;
}
