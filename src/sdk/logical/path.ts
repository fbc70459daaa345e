// Each path is declared once, with everything that the server must know about it. The router, policies,
// OpenAPI, help and CLI completion read that declaration; no other file matches paths by name.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Credentials, ReadCredentials } from "./effects/credentials.ts";
import type { ExternalCall } from "./effects/external-call.ts";
import type { Intent, Validity } from "./effects/intent.ts";
import type { Fields, FieldValues } from "./fields/field.ts";
import type { DeclaredOperation, Operation, WriteEffect } from "./operation.ts";
import type { Caller, Request } from "./request.ts";
import type { Response } from "./response.ts";
import type { JobStarter, ReadStorageView, StorageView } from "./storage-view.ts";
import type { Bearer, ClientCredential, SubRequests } from "./sub-requests.ts";

/**
 * Who may call a path:
 * - `token`: a token whose policies have the capability; `sudo`: they must also have `sudo`.
 * - `self`: any valid token of this or a parent namespace, unless a policy denies or constrains the request.
 * - `node`: cluster members only. No token is accepted, not even a root token.
 * - `none`: anyone.
 */
export type Access = "token" | "sudo" | "self" | "node" | "none";

/**
 * Which node serves a path:
 * - `leader`.
 * - `asked`: the node that received the request, about itself, even while sealed.
 * - `any`: for reads, any node, once it has caught up with the leader's state as of the request. The result
 *   must depend only on that state, not on a wall clock or the leader's memory.
 */
export type ServingNode = "leader" | "asked" | "any";

/** A listener setting that opens paths to callers without a token (core/model/tokenless-access.ts). */
export type ListenerOpening = "metrics" | "in-flight requests" | "rekey" | "generate-root";

/** How a body that is neither JSON nor a form reaches the handler. */
export interface RawBody {
  /** In lower case. Bodies of other types are read as JSON. Absent, only below `sys/`: every body is raw. */
  readonly contentType?: string;
  /**
   * The field that gets the bytes, in base64. Absent: `request.rawBody` streams them, of any size.
   */
  readonly field?: string;
  /** A standby passes the stream to the leader. Default: it redirects the client. */
  readonly isForwarded?: boolean;
}

interface CallBase<F extends Fields> {
  readonly request: Request;
  readonly fields: FieldValues<F>;
  /** Undefined on paths without a token. */
  readonly caller: Caller | undefined;
  /** As authorized: an `update` of something new is a `create`. */
  readonly operation: Operation;
  /** Log time, which decides about TTLs, in milliseconds since the epoch. */
  readonly nowMs: number;
  warn(warning: string): void;
  /** Other paths of the API, with the caller's permissions. @throws VaultError if there is no caller */
  subRequests(): SubRequests;
  /**
   * Like `subRequests`, for a token's bearer or a client that the handler has authenticated.
   * @throws VaultError permission_denied if the token is not valid
   */
  subRequestsOf(client: ClientCredential | Bearer): Promise<SubRequests>;
  /** Only on a path with a `lockoutName`. */
  readonly login?: LoginAttempt | undefined;
}

export interface ReadCall<F extends Fields = Fields> extends CallBase<F> {
  readonly storage: ReadStorageView;
  /** Storage for records that every thread caches. */
  readonly cachedStorage: ReadStorageView;
  /** Passwords that the engine rotates on external systems. */
  readonly credentials: ReadCredentials;
}

export interface WriteCall<F extends Fields = Fields> extends CallBase<F>, JobStarter {
  readonly storage: StorageView;
  readonly cachedStorage: StorageView;
  readonly credentials: Credentials;
  /** Notifies subscribers once this call's writes commit. @param type such as `kv-v2/data-write` */
  emitEvent(type: string, details?: EventDetails): void;
  /**
   * For a leased credential that the engine itself verifies. Revocation invalidates a lease immediately, but
   * may call the secret's `revoke` later.
   */
  isLeaseLive(leaseId: string): Promise<boolean>;
}

/** Must contain no secrets: the log stores it unencrypted. */
export interface EventDetails {
  /**
   * The mount-relative path that reads the changed data. Policies on it decide which subscribers get the
   * event. Default: the request path.
   */
  readonly dataPath?: string;
  /** False: the data was only used. Default: true. */
  readonly isModified?: boolean;
  readonly metadata?: Readonly<Record<string, string>>;
}

/** A handler may be retried after a conflict, so its only effects are its writes and its response. */
export type ReadHandler<E, F extends Fields> = (
  engine: E,
  call: ReadCall<F>,
) => MaybePromise<Response | undefined>;
export type WriteHandler<E, F extends Fields> = (
  engine: E,
  call: WriteCall<F>,
) => MaybePromise<Response | undefined>;

/** External work that a handler returns instead of a response. Helpers in `effects/` create it. */
export interface Effect {
  readonly intent: Intent;
  /** Outside any transaction, once, with a deadline. */
  execute(engine: unknown, externalCall: ExternalCall, validity: Validity): Promise<unknown>;
  /** Runs in a transaction that also rechecks the caller's permissions. */
  commitOutcome(engine: unknown, made: unknown, call: WriteCall): MaybePromise<Response | undefined>;
  undo?(engine: unknown, call: WriteCall): MaybePromise<void>;
  /** Revokes what a delegated request created if its outcome cannot be committed. */
  withdraw?(engine: unknown, made: unknown, externalCall: ExternalCall): Promise<void>;
}
/** May return a response directly if no external work is needed. */
type EffectHandler<E, F extends Fields> = (
  engine: E,
  call: WriteCall<F>,
) => MaybePromise<Effect | Response | undefined>;

interface OperationOptions {
  summary?: string;
  /** Overrides the access of the path. */
  access?: Access;
  /**
   * The operation frees space, stops its use or revokes something, so it is served on nearly full disks, like
   * `delete`. A function selects the requests for which that holds.
   */
  freesSpace?:
    | true
    | ((fields: Readonly<Record<string, unknown>>, response: Response | undefined) => boolean);
  /** It only writes where the existence check finds nothing: otherwise it is served like a read. */
  writesOnlyNew?: true;
  /** A read that signs or computes something current with a key, which a snapshot's old data must not do. */
  usesKey?: true;
}

export type OperationDeclaration<E, F extends Fields> =
  | (OperationOptions & { writes: false; isExternal?: false; run: ReadHandler<E, F> })
  | (OperationOptions & { writes: true; isExternal?: false; run: WriteHandler<E, F> })
  /** Declared by `makesSecret`, `changesCredential` and `queriesExternal`, for reads too. */
  | (OperationOptions & { writes: true; isExternal: true; run: EffectHandler<E, F> });

export interface PathDeclaration<E, F extends Fields = Fields> {
  /**
   * `literal/:segment/:rest*`. `:rest*` matches any number of segments, even none. If literal segments follow
   * it, it matches at least one.
   */
  pattern: string;
  /** Parameters in the path, the query and the body. */
  fields: F;
  operations: Partial<Record<DeclaredOperation, OperationDeclaration<E, F>>>;
  /**
   * Restores the object from `request.recovery.source`, also at another path. Default: a `read` in the
   * snapshot and an `update` here, which commits only if it stores the same records
   * (core/model/exact-recovery.ts).
   */
  recover?: OperationDeclaration<E, F>;
  /** A read returns all of the object, and the record differs only by its version and modification time. */
  recoversAsNewVersion?: true;
  /** An update enables the mount named by the captured `path`, so `recover` restores that mount. */
  enablesMount?: "secret" | "auth";
  /**
   * The paths of an item in the `key_info` of a list, its main one first. A deny rule on any of them hides
   * the item's details (core/model/denied-details.ts). Default: the key below the path of the list.
   */
  itemPaths?: (item: ListedItem) => readonly string[];
  /** Defaults of a new record, by the names of fields. Forms and documentation show it. */
  defaults?: JsonObject;
  /**
   * An update of an existing record keeps the fields that it omits, so forms send only the changed fields and
   * those in `except`. Default: they send the whole record. The engine contract checks both cases.
   */
  keepsOmitted?: true | { readonly except: readonly (keyof F & string)[] };
  /** Default "ordinary". */
  writeEffect?: WriteEffect;
  /** Exists only to return an error, so the web UI does not list it. */
  isUnsupported?: true;
  /** Default "token". */
  access?: Access;
  /** Default "leader". */
  runsOn?: ServingNode;
  /**
   * For `runsOn: "asked"`: without a leader, tokens are checked against the node's own state, which may miss
   * revocations. "after-contact": only if the node has known a leader since it started. "with-stale-reads":
   * only while that state also authorizes reads. Default: 503.
   */
  withoutLeader?: "always" | "after-contact" | "with-stale-reads";
  /** Default "refuse". A path that serves while sealed cannot use encrypted storage. */
  whenSealed?: "refuse" | "serve";
  /** Makes a write of something new a "create" for policies. Otherwise every write is an "update". */
  exists?: (engine: E, call: ReadCall<F>) => MaybePromise<boolean>;
  /** `update` also allows the first write, since policies for Vault or an earlier release grant only that. */
  createsWithUpdate?: true;
  /**
   * The parameter that names the token to operate on. If omitted, that is the request's own token: the
   * handler checks it, and no policy applies.
   */
  tokenParameter?: keyof F & string;
  /** The parameter that holds the caller's token when the header has none, as Vault's clients do. */
  callerToken?: keyof F & string;
  /** `update` on this full path also permits every write here, unless a policy denies the request's path. */
  alsoPermittedBy?: string;
  /**
   * For a path that Vault lacks: maps it to the path that does the same job there, both below the mount. A
   * deny rule on that path denies writes and lists here, because policies for Vault name only that one.
   */
  alsoDeniedBy?: (path: string) => string;
  /**
   * An unauthenticated path whose response depends on the caller. A token that is sent must be valid and is
   * audited, but no policy applies and no use is counted.
   */
  optionalAuth?: true;
  /** Cluster members may also call it for themselves, without a token. */
  servesNodes?: true;
  /** For listeners that serve the path without a token when they are configured to. */
  opening?: ListenerOpening;
  /** A `sys/` path that exists in every namespace. The others are cluster-wide and exist only in the root. */
  inNamespaces?: true;
  /** HEAD is a read whose response has no body. */
  supportsHead?: true;
  rawBody?: RawBody;
  /** Captured names that may hold colons, such as the serial numbers of certificates (`17:a4:…`). */
  colons?: readonly (keyof F & string)[];
  /**
   * Captured names that may contain any Unicode letters, digits and symbols, and spaces between words, as
   * LDAP names do; `:rest*` may also contain slashes. They are normalized to NFC. Leading, trailing or
   * repeated spaces and invisible characters are rejected: directories ignore them, so a name would have many
   * spellings.
   */
  printable?: readonly (keyof F & string)[];
  /** `:rest*` is base64, whose alphabet includes the slash, so `//` is not an empty segment. */
  restIsBase64?: true;
  /** Response headers that the path's protocol requires. Others must be allowed by the mount. */
  responseHeaders?: readonly string[];
  /** Lower-case names of headers that the path reads, whatever the mount lets through. */
  requestHeaders?: readonly string[];
  /** Old clients also expect the data at the top level of the response. */
  dataAtTop?: true;
  /**
   * The request is idempotent. If a leader that may have executed it is lost, it is resent to the next one
   * instead of failing with an unknown outcome.
   */
  isRepeatable?: true;
  /** Overrides `Engine.isTransactional` for this path. */
  isTransactional?: boolean;
  /** The response only admits the client to a stream, so a control group cannot hold the request. */
  opensStream?: true;
  /** A control group cannot hold the request, since it does not store the caller's token. */
  usesOwnToken?: true;
  /** Control groups do not apply, since waiting for an approval depends on this path. */
  needsNoApproval?: true;
  /** A write may enable the first audit device: that device then records this request too. */
  enablesAudit?: true;
  /** A write changes permissions. Implied by a field with `grantsAccess`. The activity search uses it. */
  changesAccess?: true;
  /** A write seals the node: audit devices close before the response, so they record only the request. */
  seals?: true;
  /** The body is the client's data: the handler takes every parameter unchanged from `request.parameters`. */
  takesAnyParameter?: true;
  /** Carries unseal keys or a root token: every audit device hashes them, even with `log_raw`. */
  carriesKeys?: true;
  /** A write stores its body unchanged in one log entry, so a larger body is rejected before it is read. */
  storesBody?: true;
  /**
   * The stored record's policies, if any update (such as a new password) gives access to them. An update that
   * sends no `grantsAccess` field is checked against these.
   */
  storedPolicies?: (engine: E, call: ReadCall<F>) => readonly string[] | undefined;
  /** The same for the path whose data the stored record shares with others. */
  storedSource?: (engine: E, call: ReadCall<F>) => string | undefined;
  /**
   * The path writes constraints. An unknown parameter that could be a misspelled or unsupported constraint is
   * rejected; others are dropped with a warning, as on all paths (core/model/unknown-parameter.ts).
   */
  takesBounds?: true;
  /** Whether undeclared parameters are allowed; the handler reads them from `request.parameters`. */
  keepsOthers?: (fields: FieldValues<F>) => boolean;
  /** Names of parameters are read in any case, as Go's JSON decoder does for fields of a struct. */
  anyCase?: true;
  /**
   * Case-insensitive captured names (single segments or `printable`), lowercased once before authorization.
   * Policies apply to the name both as written and in lowercase (GHSA-fg5x-7whg-6c28).
   */
  caseless?: readonly (keyof F & string)[];
  /**
   * Reads the record of the captured `name` from `cachedStorage`. If only the lowercase name has one, the
   * name is treated as `caseless`: Vault lowercases these names, but Coffer may have stored both spellings.
   */
  orLowercase?: (cachedStorage: Pick<ReadStorageView, "read">, name: string) => unknown;
  /** Marks a login path. Failures are counted, and users locked out, by the returned name. */
  lockoutName?: (fields: FieldValues<F>) => string;
  /** Marks the login of a method with roles. Rate limits can count the logins of one role. */
  loginRole?: LoginRole<keyof F & string>;
  summary: string;
  description?: string;
}

export interface ListedItem {
  readonly key: string;
  readonly info: JsonObject;
  /** Path of the mount, with trailing slash. */
  readonly mount: string;
}

/** How a login names its role. */
interface LoginRole<Name extends string> {
  readonly parameter: Name;
  /** Finds the name of the role. Default: the parameter is the name. */
  readonly nameOf?: (given: string, views: Pick<ReadCall, "storage" | "cachedStorage">) => string | undefined;
}

/** A path of engine `E` with unknown fields. */
// biome-ignore lint/suspicious/noExplicitAny: the fields' types are checked inside the declaration
export type AnyPath<E> = PathDeclaration<E, any>;

type WithoutFields<E, F extends Fields> = Omit<PathDeclaration<E, F>, "fields">;

/** Declares a path of engine `E`. Its fields, if it has any, come first: the types of its handlers follow. */
interface DeclarePath<E> {
  (path: WithoutFields<E, Record<never, never>>): AnyPath<E>;
  <const F extends Fields>(fields: F, path: WithoutFields<E, F>): AnyPath<E>;
}

export function definePath<E>(): DeclarePath<E> {
  return (...given: [WithoutFields<E, Fields>] | [Fields, WithoutFields<E, Fields>]) =>
    given.length === 1 ? { fields: {}, ...given[0] } : { ...given[1], fields: given[0] };
}

export function reads<E, F extends Fields>(
  run: ReadHandler<E, F>,
  options: OperationOptions = {},
): OperationDeclaration<E, F> {
  return { ...options, writes: false, run };
}

/** Declares an operation that may write. A call that writes nothing costs no more than a read. */
export function writes<E, F extends Fields>(
  run: WriteHandler<E, F>,
  options: OperationOptions = {},
): OperationDeclaration<E, F> {
  return { ...options, writes: true, run };
}

/** A login on a path with a `lockoutName`. */
export interface LoginAttempt {
  /**
   * Checks the lockout again, before slow work that had to wait for its turn.
   * @throws VaultError permission_denied when other failures have locked the name in the meantime
   */
  requireOpen(): MaybePromise<void>;
  /** Delays the response to a failed login until `due` resolves. The failure is counted immediately. */
  rejectWhen(due: () => Promise<void>): void;
}
