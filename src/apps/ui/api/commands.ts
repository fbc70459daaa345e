// Shows a request as `vault` and curl commands, with placeholders for values that may be secret.
import { commandLine, shellWord } from "#lib/base/shell-word.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { isObject, type JsonObject, objectOf, textOf } from "./json.ts";
import type { RepeatableRequest } from "./repeatable-request.ts";

/** Names of settings, whose values are safe to show. */
const OPEN =
  /^(type|path|ttl|max_ttl|period|description|policies|token_\w+|name|options|cas|versions?|policy|metadata|custom_metadata|paths?|algorithm|format|bytes|from|to|max_versions|cas_required|listing_visibility|default_lease_ttl|max_lease_ttl|config|increment|secret_\w+|recovery_\w+|\w*_names?|\w*_ids?|allowed_\w+)$/;

function shown(name: string, value: unknown): unknown {
  if (isObject(value) && name !== "data") {
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, shown(key, inner)]));
  }
  return OPEN.test(name) || typeof value === "boolean" ? value : hidden(value);
}

function hidden(value: unknown): unknown {
  return isObject(value) ? Object.fromEntries(Object.keys(value).map((key) => [key, "…"])) : "…";
}

/** A password, and not just its placeholder, in `user:password@`, `user/password@` or `password=`. */
const WITH_PASSWORD = /(:(?!\/\/)|^[^\s:/]+\/)(?!\{\{password\}\}@).+@|(password|pwd)\s*=(?!\s*['"]?\{\{)/i;
/** Secrets that users paste into fields for URLs and certificates. */
const WITH_KEY = /PRIVATE KEY-----|SESSION_TOKEN/;

function shownBody({ body, open }: Pick<RepeatableRequest, "body" | "open">): JsonObject {
  const entries = Object.entries(objectOf(body)).map(([name, value]) => {
    if (!open) return [name, shown(name, value)];
    const hasSecret = WITH_PASSWORD.test(textOf(value)) || WITH_KEY.test(textOf(value));
    return [name, open.includes(name) && !hasSecret ? value : hidden(value)];
  });
  return Object.fromEntries(entries);
}

/** The UI's own queries have no secrets, but typed ones may. */
function shownQuery({ query, open }: RepeatableRequest): Readonly<Record<string, string>> {
  const entries = Object.entries(query ?? {});
  return Object.fromEntries(
    entries.map(([name, value]) => [name, !open || open.includes(name) ? value : "…"]),
  );
}

/** @param namespace as for `asCommand` */
export function asCurl(request: RepeatableRequest, namespace = ""): string {
  const { method, path, body, open, wrapTtl } = request;
  const flag = method === "LIST" || method === "SCAN" ? { [method.toLowerCase()]: "true" } : {};
  const asked = new URLSearchParams({ ...flag, ...shownQuery(request) })
    .toString()
    .replaceAll(encodeURIComponent("…"), "…");
  const url = `$VAULT_ADDR/v1/${encodedPath(namespace + path)}${asked && `?${asked}`}`;
  const sends = body !== undefined && isObject(body);
  const verb = method === "POST" || method === "PATCH" || method === "DELETE" ? ` -X ${method}` : "";
  const type = method === "PATCH" ? ` -H 'Content-Type: application/merge-patch+json'` : "";
  const wrap = wrapTtl === undefined ? "" : ` -H ${shellWord(`X-Vault-Wrap-TTL: ${wrapTtl}`)}`;
  const data = sends ? ` -d ${shellWord(JSON.stringify(shownBody({ body, open })))}` : "";
  return `curl -H "X-Vault-Token: $VAULT_TOKEN"${wrap}${type}${verb}${data} "${url.replace(/["`\\]/g, "\\$&").replaceAll("!", "%21")}"`;
}

const WORDS = { GET: "read", LIST: "list", SCAN: "", POST: "write", PATCH: "patch", DELETE: "delete" };

/** For the `vault` program. @param namespace that the request goes to, with trailing slash; "": the root */
export function asCommand(request: RepeatableRequest, namespace = ""): string {
  const line = commandOf(request);
  // The subshell keeps the namespace from applying to the next pasted command.
  return line !== "" && namespace !== ""
    ? `(export VAULT_NAMESPACE=${shellWord(namespace.slice(0, -1))}; ${line})`
    : line;
}

/** In `key=value`, the CLI reads `@name` from a file and `-` from standard input, and unescapes `\@`. */
function namesInput(value: unknown): boolean {
  return typeof value === "string" && /^(?:\\?@|-$)/.test(value);
}

/** Whether the CLI reads this key unchanged from `key=value`. */
export function isPlainKey(key: string): boolean {
  return !/^-|=/.test(key);
}

function commandOf(request: RepeatableRequest): string {
  const { method, path, body, open, wrapTtl, command } = request;
  const query = Object.entries(shownQuery(request));
  // The CLI trims its arguments, so the command could read or delete another secret.
  if (/(^|\/)\s|\s$/.test(path)) return "";
  // The `vault` program has no command for SCAN.
  if (command !== undefined || method === "SCAN") return command ?? "";
  if (query.some(([, value]) => namesInput(value))) return "";
  const line = (words: string, ...data: readonly string[]): string =>
    commandLine(`vault ${words}`, { "wrap-ttl": wrapTtl }, path, ...query.map(pairOf), ...data);
  const word = WORDS[method];
  if (method !== "POST" && method !== "PATCH") return line(word);
  const given = shownBody({ body, open });
  const fields = Object.entries(given);
  if (fields.length === 0) return line(`${word} -f`);
  if (fields.some(([name, value]) => typeof value === "object" || namesInput(value) || !isPlainKey(name))) {
    // In zsh and dash, `echo` would interpret the backslashes of JSON.
    return `printf %s ${shellWord(JSON.stringify(given))} | ${line(word, "-")}`;
  }
  return line(word, ...fields.map(pairOf));
}

function pairOf([name, value]: readonly [string, unknown]): string {
  return `${name}=${textOf(value)}`;
}
