// Recovers one object from a loaded snapshot: a sub-request reads the source, and another one writes the
// target.
// Both are authorized and audited. The result is the stored object exactly, or the request is rejected.
import { utf8 } from "#lib/base/bytes.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { parseKeepingNumbers, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { type AnyPath, reads } from "#sdk/logical/path.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import type { Response } from "#sdk/logical/response.ts";
import { SNAPSHOT_PARAMETERS, snapshotParameter } from "#sdk/logical/snapshot-requests.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { authorize } from "../model/authorize.ts";
import type { Dispatcher, HandlerOutcome, Requester, RequestRestrictions } from "../model/dispatcher.ts";
import { requireExactRecovery } from "../model/exact-recovery.ts";
import type { Principal } from "../model/principal.ts";
import type { DataSource, Route } from "../model/route.ts";
import { type LoadedSnapshots, openSnapshot } from "../model/snapshot-reads.ts";
import { requireAllowedManagedKeys } from "../mounts/managed-key-rules.ts";
import { eventOfMount } from "../mounts/mount-info.ts";
import { eventOfRequest } from "../state/event-record.ts";
import { isCoreMount, type MountEntry } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { subRequest, wrappedLike } from "./sub-requests.ts";

interface RecoverRequest {
  readonly request: Request;
  readonly route: Route | undefined;
  readonly principal: Principal | undefined;
  readonly dispatcher: Dispatcher;
  readonly progress: RequestProgress;
}

interface Recovery extends RecoverRequest {
  readonly route: MatchedRoute;
  readonly snapshot: DataSource;
  readonly requester: Requester | undefined;
}

type MatchedRoute = Route & { readonly match: NonNullable<Route["match"]> };

/** Authorizes the request on its target. @returns the route that performs it @throws VaultError */
export async function routeOfRecovery(
  snapshots: LoadedSnapshots | undefined,
  pending: RecoverRequest,
): Promise<Route> {
  const { request, route, principal, dispatcher, progress } = pending;
  authorize({ request, route, principal, operation: "recover" });
  if (request.path.endsWith("/")) throwInvalid("cannot write to a path ending in '/'");
  const snapshot = await openSnapshot(snapshots, request, SNAPSHOT_PARAMETERS.recover);
  if (!route)
    throwInvalid(
      `nothing is mounted at ${request.path}: recover its mount first, at sys/mounts/ or sys/auth/`,
    );
  if (!isMatched(route)) throwInvalid(`${request.path} is not a stored value that can be recovered`);
  const requester = principal && {
    principal,
    identifyAgain: () => dispatcher.identifyAgain(principal, request),
    // Opening the snapshot and reading the source take time.
    isOutdated: () => true,
  };
  const path: AnyPath<unknown> = {
    pattern: route.match.path.pattern,
    summary: "Recover from a loaded snapshot.",
    fields: {},
    operations: {},
    takesAnyParameter: true,
    inNamespaces: true,
    recover: reads(() => recover({ request, route, principal, dispatcher, progress, snapshot, requester })),
  };
  return { ...route, match: { path, captured: new Map() } };
}

function isMatched(route: Route | undefined): route is MatchedRoute {
  return route?.match !== undefined;
}

async function recover(recovery: Recovery): Promise<Response | undefined> {
  const { request, route, snapshot } = recovery;
  const { path, captured } = route.match;
  const from = sourceOf(recovery);
  const isCopy = from !== request.path;
  if (isCopy && !path.recover)
    throwInvalid(`${request.path} can only be recovered from its own path: only KV secrets can be copied`);
  if (path.enablesMount) return await recoverMount(recovery, path.enablesMount, captured.get("path") ?? "");
  if (!isCopy) requireSamePlace(recovery);
  // A copy discloses the source, so the caller must be allowed to read it.
  const found = await readSource(recovery, from, isCopy);
  const source = snapshot.findRoute(request.namespace, from);
  if (!isMatched(source) || !isSameKind(route, source))
    throwInvalid(`the snapshot has nothing at ${from} that is of the same kind as ${request.path}`);
  if (!path.recover) return await rewrite(recovery, source, found);
  const { storage } = viewsOfMount(snapshot.transaction(), { ...source.mount.entry, ...request });
  const name = source.match.captured.get("path") ?? "";
  const write: Request = {
    ...wrappedLike(request, subRequest(request, { operation: "recover", path: request.path })),
    recovery: { source: { name, storage, isCopy } },
  };
  const { dispatcher, requester, principal, progress } = recovery;
  // The engine copies stored bytes, so the target's parameter constraints are checked here.
  const parameters = writableParameters(route.match, found);
  authorize({ request: { ...write, parameters }, route, principal, operation: "recover" });
  const restrictions = { beforeCommit: allowAllVersions };
  return (await dispatcher.dispatch({ ...write, isWithoutBody: true }, requester, restrictions, progress))
    .response;
}

/** Each version had its own log entry, but they return in one. */
function allowAllVersions({ transaction }: HandlerOutcome): void {
  transaction.extraBytes = MAX_EXTRA_BYTES;
  transaction.sizeAdvice =
    "all versions of the secret count: copy the current one to another path with -from";
}

/** A namespace prefix in the target's path may be in the source's too. */
function sourceOf({ request, snapshot }: Recovery): string {
  const { path, namespacePath = "", givenNamespace } = request;
  const given = snapshotParameter(request, SNAPSHOT_PARAMETERS.source).replace(/^\/+/, "");
  const prefix = namespacePath.slice(givenNamespace === undefined ? 0 : givenNamespace.length + 1);
  const relative = given.slice(prefix.length);
  // A mount may have the name of its namespace.
  const hasPrefix = given.startsWith(prefix) && snapshot.findRoute(request.namespace, relative)?.match;
  return (hasPrefix ? relative : given) || path;
}

/** Otherwise a new mount at the old path would receive data that other policies protect now. */
function requireSamePlace({ request, snapshot }: Recovery): void {
  const old = snapshot.findRoute(request.namespace, request.path)?.mount.entry;
  const live = old && snapshot.liveEntryOf(request.namespace, old);
  if (old && live && live.path !== old.path)
    throwInvalid(
      `the snapshot's mount at ${old.path} has moved: copy KV secrets to their current path with -from`,
    );
}

async function readSource(recovery: Recovery, path: string, isCopy: boolean): Promise<Response | undefined> {
  const { request, requester, dispatcher, snapshot } = recovery;
  const read = subRequest(request, { operation: "read", path, snapshotId: snapshot.id });
  const own: Request = { ...wrappedLike(request, read), recovery: {}, isWithoutBody: true };
  if (!isCopy && !snapshot.findRoute(request.namespace, path))
    throwInvalid(`the snapshot has no mount at ${path}`);
  return (await dispatcher.dispatch(isCopy ? read : own, requester)).response;
}

function isSameKind({ mount, match }: MatchedRoute, source: MatchedRoute): boolean {
  const versionOf = ({ options }: MountEntry): string => options?.version ?? "1";
  const [live, old] = [mount.entry, source.mount.entry];
  const isSameEngine = live.kind === old.kind && live.type === old.type && versionOf(live) === versionOf(old);
  return isSameEngine && match.path.pattern === source.match.path.pattern;
}

/** Sends what the snapshot returns to the path's update handler, so that all of its validation applies. */
async function rewrite(
  { request, route, requester, dispatcher, progress, snapshot }: Recovery,
  source: MatchedRoute,
  found: Response | undefined,
): Promise<Response | undefined> {
  const { path } = route.match;
  if (!path.operations.update?.writes)
    throwInvalid(`${request.path} is not a stored value that can be recovered`);
  const parameters = writableParameters(route.match, found);
  if (parameters.size === 0) throwInvalid("no data in the snapshot");
  const write = wrappedLike(
    request,
    subRequest(request, { operation: "update", path: request.path, parameters }),
  );
  const mounts = { request, live: route.mount.entry, old: source.mount.entry, snapshot };
  const restrictions: RequestRestrictions = path.recoversAsNewVersion
    ? {}
    : { beforeCommit: (outcome) => requireExactRecovery(mounts, outcome) };
  try {
    return (await dispatcher.dispatch({ ...write, recovery: {} }, requester, restrictions, progress))
      .response;
  } catch (error) {
    if (!(error instanceof VaultError) || error.code !== "invalid_request") throw error;
    const whole = isCoreMount(mounts.live.kind, mounts.live.type) ? "" : ", or recover the whole mount";
    throwInvalid(
      `${request.path} cannot be recovered exactly (${error.message}). Nothing was changed. Read it with -snapshot-id and write what you need${whole}`,
    );
  }
}

/** A read also returns computed fields, which a write does not accept. */
function writableParameters(
  { path, captured }: MatchedRoute["match"],
  response: Response | undefined,
): ReadonlyMap<string, Parameter> {
  const { data = {}, rawData } = response ?? {};
  const members = rawData
    ? Object.entries(parseKeepingNumbers(rawData.bytes) as object).map(
        ([name, value]) => [name, new RawJson(utf8(JSON.stringify(value)))] as const,
      )
    : Object.entries(data).map(([name, value]) => [name, new RawJson(encodeJson(value ?? null))] as const);
  const isAccepted = (name: string): boolean => Object.hasOwn(path.fields, name) && !captured.has(name);
  return new Map(members.filter(([name]) => path.takesAnyParameter || isAccepted(name)));
}

/** Authorized like the request that would enable the mount, so rules about its `type` apply. */
async function recoverMount(
  recovery: Recovery,
  kind: MountEntry["kind"],
  name: string,
): Promise<Response | undefined> {
  const { request, route, principal, snapshot, requester } = recovery;
  const path = `${kind === "auth" ? "auth/" : ""}${name}/`;
  const entry = snapshot.findRoute(request.namespace, path)?.mount.entry;
  if (entry?.path !== path || entry.kind !== kind)
    throwInvalid(`the snapshot has no ${kind === "auth" ? "auth method" : "secrets engine"} at ${path}`);
  const enable: Request = { ...request, parameters: new Map([["type", entry.type]]), recovery: {} };
  authorize({ request: enable, route, principal, operation: "recover" });
  requireAllowedManagedKeys(
    { acl: principal?.acl, ownAcl: principal?.ownAcl, request: enable },
    entry.config,
  );
  const metadata = { mount_path: path, type: entry.type };
  const event = eventOfRequest(request, route.mount.entry, { type: eventOfMount(kind, "enable"), metadata });
  const warnings = await snapshot.restoreMount(request.namespace, entry, {
    accessor: principal?.entry.accessor,
    event,
    authorizeAgain: () =>
      authorize({ request: enable, route, principal: requester?.identifyAgain(), operation: "recover" }),
  });
  return warnings.length > 0 ? { warnings } : undefined;
}
