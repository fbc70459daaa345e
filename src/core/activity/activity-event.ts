// What an entry of the audit log tells about a request: who, what, when, from where, and with what outcome.
// Nothing else of it leaves the node: values, tokens and accessors stay in the log, also those of `log_raw`.
import { isKvType } from "#sdk/logical/kv-type.ts";

/** `login` also contains failed ones. */
type Deed = "read" | "write" | "delete" | "login";

/** Fields by which requests of one kind are recognised and counted together. */
export interface ActivityEvent {
  readonly deed: Deed;
  /** As its namespace sees it, without secrets. */
  readonly path: string;
  /** With trailing slash; "": the root. */
  readonly namespacePath: string;
  readonly mountType: string;
  readonly mountPoint: string;
  /** "" for a login, and for a caller who is not known. */
  readonly displayName: string;
  readonly entityId: string;
  readonly remoteAddress: string;
  /** "": the request was served. */
  readonly errorCode: string;
  readonly makesRootToken: boolean;
}

export interface FoundEvent {
  readonly event: ActivityEvent;
  readonly timeMs: number;
  /** Of the caller's token, as the device has written it. Only compared, never shown. */
  readonly accessor: string;
  /** Only compared. */
  readonly namespaceId?: string;
  /** Of an AppRole token. Only compared. */
  readonly roleName?: string;
}

type Members = Readonly<Record<string, unknown>>;

const DEEDS: Readonly<Record<string, Deed>> = {
  create: "write",
  update: "write",
  patch: "write",
  recover: "write",
  delete: "delete",
};

/** @returns undefined for a line that is no entry, or that says nothing new: each request has two */
export function readEvent(line: string): FoundEvent | undefined {
  const entry = parsed(line);
  const auth = membersOf(entry.auth);
  const request = membersOf(entry.request);
  const response = membersOf(entry.response);
  const timeMs = Date.parse(textOf(entry.time));
  const path = textOf(request.path);
  if (Number.isNaN(timeMs) || path === "" || !isLastEntry(textOf(entry.type), path)) return undefined;
  const errorCode = errorCodeOf(entry) || (foundNoSecret(request, response) ? "not_found" : "");
  const event: ActivityEvent = {
    deed: isLogin(request, response, errorCode) ? "login" : (DEEDS[textOf(request.operation)] ?? "read"),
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
  const roleName = textOf(membersOf(auth.metadata ?? membersOf(response.auth).metadata).role_name);
  const namespaceId = textOf(membersOf(request.namespace).id);
  return {
    event,
    timeMs,
    namespaceId,
    accessor: textOf(auth.accessor),
    ...(roleName !== "" && { roleName }),
  };
}

/** Some clients send a token with it, which nobody looks at: only a known one has an accessor. */
function isLogin(request: Members, { auth }: Members, errorCode: string): boolean {
  if (!textOf(request.path).startsWith("auth/") || request.client_token_accessor !== undefined) return false;
  if (auth !== undefined || errorCode === "invalid_credentials") return true;
  return errorCode !== "" && request.client_token === undefined;
}

/** A node that was sealed has no device left for its answer. */
function isLastEntry(type: string, path: string): boolean {
  return type === "response" || (type === "request" && path === "sys/seal");
}

/** Entries of Vault have no code. */
function errorCodeOf({ error, error_code }: Members): string {
  if (textOf(error) === "") return "";
  return textOf(error_code) || (textOf(error).includes("permission denied") ? "permission_denied" : "failed");
}

/** A 404 is not an error in the audit log. KV version 2 returns only metadata for a deleted version. */
function foundNoSecret({ operation, mount_type }: Members, { data, wrap_info }: Members): boolean {
  if (membersOf(data).http_status_code === 404) return true;
  if (operation !== "read" || !isKvType(textOf(mount_type)) || wrap_info !== undefined) return false;
  const { data: value, metadata } = membersOf(data);
  return data === undefined || (value === null && "deletion_time" in membersOf(metadata));
}

function makesRootToken(path: string, { auth, data }: Members): boolean {
  const { policies } = membersOf(auth);
  if (Array.isArray(policies) && policies.includes("root")) return true;
  return path === "sys/generate-root/update" && membersOf(data).complete === true;
}

const TOKEN = /\b(?:hv[sbr]\.[\w-]{20,}|[sbr]\.[A-Za-z\d]{24})(?:\.\w+)?/g;
/**
 * Old clients put tokens there. The names in a cubbyhole are its owner's, and a nonce belongs to one login.
 */
const SECRET_REST = /^(auth\/token\/(?:lookup|renew|revoke|revoke-orphan)|cubbyhole|auth\/.+\/verify)\/.+/;

export function withoutSecrets(path: string): string {
  return path.replace(SECRET_REST, "$1/…").replace(TOKEN, "…");
}

function parsed(line: string): Members {
  try {
    return membersOf(JSON.parse(line));
  } catch {
    // A full disk or a power loss has cut it short.
    return {};
  }
}

function membersOf(value: unknown): Members {
  return typeof value === "object" && value !== null ? (value as Members) : {};
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}
