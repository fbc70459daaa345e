// Reads what authorization needs from an audit entry of Vault, OpenBao or Coffer.
import { type Members, membersOf, parseEntry, textOf } from "#core/activity/activity-event.ts";
import { NOT_MOUNTED, PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { resolvePolicyName } from "#sdk/logical/policy-names.ts";
import { type Question, requestPath } from "./evaluator.ts";
import { MOUNT_LOOKUP } from "./handler-checks.ts";
import { type Mount, OPERATIONS } from "./routes.ts";
import type { TokenNamespaces } from "./token-namespaces.ts";

export interface LogEntry {
  readonly isResponse: boolean;
  /** The request ID; "" if there is none. */
  readonly id: string;
  readonly timeMs: number;
  /** Why the old server did not run an authorized request. */
  readonly unserved: "unsupported" | "approval" | undefined;
  readonly members: Members;
}

export interface LoggedRequest {
  readonly question: Omit<Question, "home">;
  /** The namespaces that the token may belong to. */
  readonly homes: readonly string[];
  readonly wasAllowed: boolean;
  /** "unknown" in a request entry. */
  readonly result: "succeeded" | "denied" | "failed" | "unknown";
  readonly isHead: boolean;
  /** Whether it was allowed only with a control group's approval. */
  readonly wasHeld: boolean;
  /** Whether an update is known not to be a create in Coffer. */
  readonly isOperationExact: boolean;
  readonly mount: Mount | undefined;
  readonly isPlugin: boolean;
  readonly isSubRequest: boolean;
  readonly hasToken: boolean;
  readonly client: string;
  readonly entityId: string;
  /** Why the entry is not enough for a verdict. */
  readonly doubt: string | undefined;
}

const MAX_ID_LENGTH = 128;
/** Coffer logs every denied write as an update, and names the checked operation in the reason. */
const POLICY_DENIAL = /^no (\w+) on /;

/** `undefined`: the line is not an audit entry. */
export function readEntry(line: string): LogEntry | undefined {
  const members = parseEntry(line);
  const { id, path } = membersOf(members.request);
  const isResponse = members.type === "response";
  if (typeof path !== "string" || (!isResponse && members.type !== "request")) return undefined;
  const isHeld = membersOf(members.response).awaits_approval === true;
  // Coffer rejects some unsupported paths as invalid requests.
  const isUnsupported =
    members.error_code === "invalid_request" || /unsupported (path|operation)/.test(textOf(members.error));
  return {
    isResponse,
    id: textOf(id).length > MAX_ID_LENGTH ? "" : textOf(id),
    timeMs: Date.parse(textOf(members.time)),
    unserved: isUnsupported ? "unsupported" : isHeld ? "approval" : undefined,
    members,
  };
}

/**
 * @param wasAuthorized its request entry showed this, so a denial is the handler's
 * @returns undefined if no policy decided the request
 */
export function readRequest(
  entry: LogEntry,
  namespaces: TokenNamespaces,
  wasAuthorized = false,
): LoggedRequest | undefined {
  const [auth, request] = [membersOf(entry.members.auth), membersOf(entry.members.request)];
  const names = [auth.policies, auth.token_policies, auth.identity_policies].flatMap(listOf);
  const policies = [...new Set(names.map((name) => resolvePolicyName(textOf(name))))].sort();
  const wasAllowed = wasAuthorized || oldVerdict(entry);
  const result = resultOf(entry);
  const isDeviceTest = request.path === "sys/audit/test";
  if (wasAllowed === undefined || (policies.length === 0 && (!wasAllowed || isDeviceTest))) return undefined;
  const checked = POLICY_DENIAL.exec(textOf(entry.members.error_reason))?.[1];
  const logged = checked === "create" ? checked : textOf(request.operation).replace(/^header$/, "read");
  const operation = OPERATIONS.find((one) => one === logged);
  const namespacePath = textOf(membersOf(request.namespace).path);
  const entityId = textOf(auth.entity_id);
  const granting = listOf(membersOf(auth.policy_results).granting_policies)
    .map(membersOf)
    .filter(({ type }) => type === "acl");
  return {
    question: {
      policies,
      tokenPolicies: tokenPoliciesOf(auth),
      issuedPolicies: tokenPoliciesOf(membersOf(membersOf(entry.members.response).auth)),
      namespacePath,
      operation: operation ?? "read",
      path: requestPath(textOf(request.path), logged),
      identity: {
        isComplete: entityId === "",
        valueOf: ({ of, field }) => (of === "entity" && field === "id" ? entityId : undefined),
      },
      parameters: membersOf(request.data),
      wrapTtlSeconds: (typeof request.wrap_ttl === "number" && request.wrap_ttl) || undefined,
      isRecovery: request.recovery === true,
      needsDefaultFile: true,
    },
    homes: namespaces.candidates(entry.members, granting[0] ?? {}, !wasAllowed || result === "denied"),
    result,
    isHead: request.operation === "header",
    wasAllowed,
    wasHeld: entry.unserved === "approval",
    isOperationExact: checked !== undefined,
    mount: mountOf(request, namespacePath),
    isPlugin: request.mount_is_external_plugin === true,
    isSubRequest: request.parent_id !== undefined,
    hasToken: textOf(request.client_token) !== "",
    client: clientOf(auth) || textOf(request.remote_address),
    entityId,
    doubt: operation ? otherAccess(auth, granting, policies) : `unknown operation ${logged}`,
  };
}

/** `undefined`: the request was rejected for another reason, such as a quota. */
function oldVerdict({
  isResponse,
  members: { auth, request, error, error_reason },
}: LogEntry): boolean | undefined {
  // A mount lookup needs no policy, so only its handler denies a valid token.
  if (isResponse && membersOf(auth).policies && textOf(membersOf(request).path).startsWith(MOUNT_LOOKUP))
    return true;
  const { allowed } = membersOf(membersOf(auth).policy_results);
  // Older versions of Vault do not log `policy_results`.
  const isDenied = typeof allowed === "boolean" ? !allowed : textOf(error).includes(PERMISSION_DENIED);
  if (isDenied)
    return error_reason === undefined || POLICY_DENIAL.test(textOf(error_reason)) ? false : undefined;
  return isResponse || textOf(error) === "" ? true : undefined;
}

function resultOf({
  isResponse,
  members: { error, error_reason, response },
}: LogEntry): LoggedRequest["result"] {
  if (!isResponse) return "unknown";
  if (error_reason === NOT_MOUNTED) return "failed";
  if (textOf(error).includes(PERMISSION_DENIED)) return "denied";
  return error || membersOf(membersOf(response).data).error ? "failed" : "succeeded";
}

function tokenPoliciesOf({ token_policies, policies }: Members): string[] | undefined {
  const names = token_policies ?? policies;
  return Array.isArray(names) ? names.map(textOf) : undefined;
}

function mountOf({ mount_type, mount_point, path }: Members, namespacePath: string): Mount | undefined {
  const [type, point] = [textOf(mount_type), textOf(mount_point)];
  // Vault's mount point starts with the namespace, and Coffer's does not.
  const own = [point, point.slice(namespacePath.length)].find((one) => `${path}/`.startsWith(one));
  return type === "" ? undefined : { type, path: own ?? "" };
}

/** All tokens of an AppRole mount have the same display name. */
function clientOf({ display_name, metadata }: Members): string {
  const role = textOf(membersOf(metadata).role_name);
  return role === "" ? textOf(display_name) : `${textOf(display_name)} (${role})`;
}

function otherAccess(
  auth: Members,
  granting: readonly Members[],
  policies: readonly string[],
): string | undefined {
  if (Object.keys(membersOf(auth.external_namespace_policies)).length > 0)
    return "the client has policies of other namespaces";
  const isOwn = ({ name }: Members): boolean => policies.includes(resolvePolicyName(textOf(name)));
  return granting.every(isOwn) ? undefined : "allowed by a grant or an inline policy";
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
