// A request as the core and the engines see it, without HTTP.

import type { Connection } from "#lib/base/connection.ts";
import type { RawJson } from "#lib/base/json/raw-json.ts";
import type { ResponseRoom } from "#lib/base/response-room.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { ApprovalCheck } from "./control-group.ts";
import type { Operation } from "./operation.ts";
import type { ReadStorageView } from "./storage-view.ts";

/** A parameter as received: JSON from the body, or text from the query or path (a list when repeated). */
export type Parameter = RawJson | string | readonly string[];

/** Names are lower-case, and token headers are left out. Engines see those that their mount passes on. */
export interface RequestHeaders {
  get(name: string): string | undefined;
  names(): readonly string[];
}

export interface Redaction {
  readonly addresses: boolean;
  readonly clusterName: boolean;
  readonly version: boolean;
}

/** Lets a standby find the outcome of a forwarded request in its log (docs/decisions/receipts.md). */
export interface Ticket {
  readonly id: Uint8Array;
  readonly term: number;
  /** Encrypts the response in the log. */
  readonly key: Uint8Array;
}

export interface Request {
  /** The UUID in responses, logs and audit entries. */
  id: string;
  operation: Operation;
  /** A read that came as HEAD. */
  isHead?: true;
  /** From the standby that forwarded the request. */
  ticket?: Ticket | undefined;
  /**
   * A previous leader has consumed a use of the token for this request, which is not charged again. The
   * token's record after that use.
   */
  consumedUse?: Uint8Array | undefined;
  /** The path and query as the client sent them, for signatures and the query of a write. */
  target?: string;
  /** Normalized, without `v1/` or a leading slash. Ends in `/` for a list. */
  path: string;
  /** Namespace ID; the root's until the pipeline has resolved the namespace. */
  namespace: string;
  /** With a trailing slash; "": the root. Absent until the namespace is resolved. */
  namespacePath?: string;
  /** The namespace that the client named in a header, without outer slashes. Absent: none, or the root. */
  givenNamespace?: string;
  parameters: ReadonlyMap<string, Parameter>;
  token: Secret | undefined;
  /**
   * Sent by a cluster member, or through a listener that serves the path without a token. Only paths that opt
   * in accept this instead of a token (core/model/tokenless-access.ts).
   */
  isFromNode?: true;
  /** What the listener hides in unauthenticated responses. */
  redaction?: Redaction;
  connection: Connection;
  headers: RequestHeaders;
  /** A body that is not JSON (snapshot upload, OCSP). */
  rawBody?: AsyncIterable<Uint8Array>;
  /** Requests response wrapping. In a sub-request, only policies use it: the parent wraps. */
  wrapTtlSeconds?: number;
  /** Set on the sub-requests of a recovery. Policies must allow `recover` in place of their operation. */
  recovery?: { readonly source?: RecoverySource };
  /** Copies an object from another server. A list item that a field would split into several is rejected. */
  isImport?: true;
  /** The parameters are not known yet, so policy rules about them are skipped. */
  isWithoutBody?: true;
  /** Set when a held request runs. Absent: a rule with a control group denies the request. */
  isApproved?: ApprovalCheck;
  /** Set when a held request runs: the operation that its approvers saw. */
  approvedOperation?: Operation;
  /** For a sub-request, or a held request that an unwrap runs: the ID of the request that issued it. */
  parentId?: string;
  /** For a sub-request whose value is only compared, and never reaches the caller. */
  isComparison?: true;
  /** Set if no leader confirms the state that serves the request: the seconds since one did. */
  staleSeconds?: number;
  /** For a sub-request: its nesting depth. */
  depth?: number;
  /** Milliseconds that the client still waits. 0: it has disconnected, or was told of a timeout. */
  remainingMs?(): number;
  /** Absent: the response is built without waiting for memory, as for a sub-request. */
  responseRoom?: ResponseRoom;
}

/** The query of a write is not among its parameters, so a copy of the request needs its `target`. */
export function hasQueryBesideBody(request: Request): request is Request & { target: string } {
  const { operation, target } = request;
  return (operation === "update" || operation === "patch") && target?.includes("?") === true;
}

/** An import or a recovery. Its object has been in use, and is kept even with an ineffective restriction. */
export function isRestoring({ isImport, recovery }: Pick<Request, "isImport" | "recovery">): boolean {
  return isImport === true || recovery !== undefined;
}

/** What an engine's `recover` handler restores. */
interface RecoverySource {
  /** The captured `path` of the source. */
  readonly name: string;
  /** The source mount's storage in the snapshot. */
  readonly storage: ReadStorageView;
  /** The target is another path. Then the handler may use only what a plain read of the source returns. */
  readonly isCopy: boolean;
}

/** The identified caller of a request. */
export interface Caller {
  /** "" for a batch token. */
  accessor: string;
  /** Truncated if it is very long. */
  displayName: string;
  /** Policies of the token and its identity. */
  policies: readonly string[];
  isRoot: boolean;
  entityId: string;
  metadata: Readonly<Record<string, string>>;
  tokenType: "service" | "batch";
  /** Log time; 0: never. */
  expiresAtMs: number;
  /** The token has a use limit. */
  hasCountedUses: boolean;
  /** ID of the token's cubbyhole; undefined for a batch token. */
  cubbyholeId: string | undefined;
  /**
   * Evaluates a template expression, such as `identity.entity.name`; `undefined`: no value. Users can choose
   * some of these values, so an engine must not read them as patterns or lists.
   */
  identityValue(expression: string): string | undefined;
}
