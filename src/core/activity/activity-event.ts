// Summarizes an audit entry: who, what, when, from where, and the outcome. Nothing else leaves the node:
// values, tokens and accessors stay in the log, even with `log_raw`.
import { isKvType } from "#sdk/logical/kv-type.ts";

/**
 * `login` includes failed logins. `compare`: read for a comparison with a snapshot, which returns no value.
 */
type Deed = "read" | "write" | "delete" | "login" | "compare";

/** The fields by which similar requests are grouped. */
export interface ActivityEvent {
  readonly deed: Deed;
  /** Relative to its namespace, without secrets. */
  readonly path: string;
  /** With trailing slash; "": the root. */
  readonly namespacePath: string;
  readonly mountType: string;
  readonly mountPoint: string;
  /** "" for a login or an unknown caller. */
  readonly displayName: string;
  readonly entityId: string;
  readonly remoteAddress: string;
  /** "": the request was served. */
  readonly errorCode: string;
  readonly makesRootToken: boolean;
  /** `path` or `displayName` is incomplete. */
  readonly isTruncated?: true;
}

export interface FoundEvent {
  readonly event: ActivityEvent;
  readonly timeMs: number;
  /** Only compared. */
  readonly requestId?: string;
  /** The token accessor as the device wrote it. Only compared, never shown. */
  readonly accessor: string;
  /** Only compared. */
  readonly namespaceId?: string;
  /** Of an AppRole token. Only compared. */
  readonly roleName?: string;
  /** The name that the token's display name ends with, if the entry tells. Only compared. */
  readonly userName?: string;
  /** Of a request that may seal the node. Its request entry counts only if there is no response entry. */
  readonly sealing?: { readonly requestId: string; readonly isResponse: boolean };
}

export type Members = Readonly<Record<string, unknown>>;

const DEEDS: Readonly<Record<string, Deed>> = {
  create: "write",
  update: "write",
  patch: "write",
  recover: "write",
  delete: "delete",
};

/** Only requests whose path starts with one of these can be logins. */
const LOGIN_PREFIXES = ["auth/", "sys/mfa/validate"];
const REJECTIONS: ReadonlySet<string> = new Set(["permission_denied", "invalid_credentials"]);

interface Trait {
  holds(event: ActivityEvent): boolean;
  /** The line of each such event contains one of them. Empty: any line may be such an event. */
  readonly needles: readonly string[];
}

function deedTrait(deed: Deed, needles: readonly string[]): Trait {
  return { holds: (event) => event.deed === deed, needles };
}

function operationNeedles(deed: Deed): readonly string[] {
  return Object.keys(DEEDS).flatMap((name) => (DEEDS[name] === deed ? `"operation":"${name}"` : []));
}

/** What a byte search can recognize. The needles come from the tables that `readEvent` classifies with. */
export const TRAITS = {
  read: deedTrait("read", []),
  write: deedTrait("write", operationNeedles("write")),
  delete: deedTrait("delete", operationNeedles("delete")),
  login: deedTrait(
    "login",
    LOGIN_PREFIXES.map((prefix) => `"path":"${prefix}`),
  ),
  // These codes come only from `errorCodeOf`, which requires an `error`.
  rejected: { holds: ({ errorCode }) => REJECTIONS.has(errorCode), needles: ['"error":"'] },
} as const satisfies Record<string, Trait>;

/** @returns undefined for a line that is not an entry, or is the redundant one of a request's two */
export function readEvent(line: string): FoundEvent | undefined {
  const entry = parseEntry(line);
  const auth = membersOf(entry.auth);
  const request = membersOf(entry.request);
  const response = membersOf(entry.response);
  const timeMs = Date.parse(textOf(entry.time));
  const path = textOf(request.path);
  if (Number.isNaN(timeMs) || path === "" || !mayBeLastEntry(entry, path)) return undefined;
  // The recovery has its own entry, and returns none of the values that its steps read.
  if (request.recovery === true) return undefined;
  const errorCode = errorCodeOf(entry) || unservedCodeOf(request, response);
  const mayBeLogin = LOGIN_PREFIXES.some((prefix) => path.startsWith(prefix));
  const event: ActivityEvent = {
    deed: mayBeLogin && isLogin(request, response, errorCode) ? "login" : deedOf(request),
    path: withoutSecrets(path),
    namespacePath: textOf(membersOf(request.namespace).path),
    mountType: textOf(request.mount_type),
    mountPoint: textOf(request.mount_point),
    displayName: textOf(auth.display_name),
    entityId: textOf(auth.entity_id),
    remoteAddress: textOf(request.remote_address),
    errorCode,
    makesRootToken: makesRootToken(path, response),
  };
  const metadata = membersOf(auth.metadata ?? membersOf(response.auth).metadata);
  const roleName = textOf(metadata.role_name);
  const userName = textOf(metadata.username) || createdTokenName(event);
  const namespaceId = textOf(membersOf(request.namespace).id);
  return {
    event,
    timeMs,
    requestId: textOf(request.id),
    namespaceId,
    accessor: textOf(auth.accessor),
    ...(roleName !== "" && { roleName }),
    ...(userName !== "" && { userName }),
    // Anyone can send rejected requests, so the search must not hold them in memory.
    ...(SEALING_PATHS.has(path) &&
      !REJECTIONS.has(errorCode) && {
        sealing: { requestId: textOf(request.id), isResponse: entry.type === "response" },
      }),
  };
}

/** A token with an entity may instead come from a mount such as `token-review`. */
function createdTokenName({ displayName, entityId }: ActivityEvent): string {
  return entityId === "" && displayName.startsWith("token-") ? displayName.slice("token-".length) : "";
}

function deedOf({ operation, comparison }: Members): Deed {
  return comparison === true ? "compare" : (DEEDS[textOf(operation)] ?? "read");
}

/** Below the mount of an auth method. */
const LOGIN_ROUTE = /^(?:(?:cel\/)?login(?:\/|$)|oidc\/)/;

/** Clients may send a token with a login, which is ignored: only an authenticated one has an accessor. */
function isLogin(request: Members, { auth, wrap_info }: Members, errorCode: string): boolean {
  if (request.path === "sys/mfa/validate") return true;
  if (request.client_token_accessor !== undefined) return false;
  if (auth !== undefined || wrap_info !== undefined || errorCode === "invalid_credentials") return true;
  const route = textOf(request.path).slice(textOf(request.mount_point).length);
  // The login route of a plugin can have any name.
  return errorCode !== "" && (LOGIN_ROUTE.test(route) || request.client_token === undefined);
}

/** If such a request seals the node, no device is left to record the response. */
const SEALING_PATHS: ReadonlySet<string> = new Set(["sys/seal", "sys/storage/raft/snapshot-force"]);

function mayBeLastEntry({ type, error }: Members, path: string): boolean {
  return type === "response" || (type === "request" && SEALING_PATHS.has(path) && textOf(error) === "");
}

/** Vault's entries have no error code. */
function errorCodeOf({ error, error_code }: Members): string {
  if (textOf(error) === "") return "";
  return textOf(error_code) || (textOf(error).includes("permission denied") ? "permission_denied" : "failed");
}

/** Requests that the audit log records without an error, although they returned and changed nothing. */
function unservedCodeOf(request: Members, response: Members): string {
  if (response.awaits_approval === true) return "awaits_approval";
  // A login that awaits MFA has a placeholder for its token. A real service token has an accessor.
  const { token_type, accessor } = membersOf(response.auth);
  if (token_type === "service" && accessor === "") return "mfa_required";
  return foundNothing(request, response) ? "not_found" : "";
}

/** Vault's entries for these downloads and streams have an empty response. */
const STREAMED = /^sys\/(?:storage\/raft\/snapshot$|monitor$|pprof\/|events\/)/;

/** A 404 is not an error in the audit log. KV version 2 returns only metadata for a deleted version. */
function foundNothing({ operation, mount_type, path }: Members, response: Members): boolean {
  const { data, wrap_info, auth, secret, warnings, headers } = response;
  if (membersOf(data).http_status_code === 404) return true;
  if (operation !== "read" || wrap_info !== undefined) return false;
  if (!isKvType(textOf(mount_type)))
    return (data ?? auth ?? secret ?? warnings ?? headers) === undefined && !STREAMED.test(textOf(path));
  const { data: value, metadata } = membersOf(data);
  return data === undefined || (value === null && "deletion_time" in membersOf(metadata));
}

function makesRootToken(path: string, { auth, data, wrap_info }: Members): boolean {
  // The response to a renewal also has `auth`.
  if (path.startsWith("auth/token/renew")) return false;
  if (membersOf(wrap_info).wrapped_root_token === true) return true;
  const { policies } = membersOf(auth);
  if (Array.isArray(policies) && policies.includes("root")) return true;
  return /^sys\/generate-root(-token)?\/update$/.test(path) && membersOf(data).complete === true;
}

const TOKEN = /\b(?:hv[sbr]\.[\w-]{20,}|[sbr]\.[A-Za-z\d]{24})(?:\.\w+)?/g;
/**
 * Old clients put tokens in these paths. Cubbyhole names are private, a nonce belongs to one login, and an
 * AppRole is unlocked by its role ID.
 */
const SECRET_REST =
  /^(auth\/token\/(?:lookup|renew|revoke|revoke-orphan)|(?:sys\/internal\/ui\/mounts\/(?:[^/]+\/)*?)?cubbyhole|auth\/.+\/verify|sys\/locked-users\/auth_approle_[^/]+\/unlock)\/.+/;

/** Replaces a secret in a path. */
export const REDACTED = "…";

export function withoutSecrets(path: string): string {
  return path.replace(SECRET_REST, `$1/${REDACTED}`).replace(TOKEN, REDACTED);
}

export function parseEntry(line: string): Members {
  try {
    // A device may write a prefix before each entry.
    return membersOf(JSON.parse(line.slice(line.indexOf('{"'))));
  } catch {
    // The line was truncated by a full disk or a power loss.
    return {};
  }
}

export function membersOf(value: unknown): Members {
  return typeof value === "object" && value !== null ? (value as Members) : {};
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}
