// A loaded snapshot is a data source, not a route: a read of it resolves to the path's real declaration, and
// is authorized and audited like any request, with the caller's current permissions.
import { deniedByPolicy } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import { SNAPSHOT_PARAMETERS, snapshotParameter } from "#sdk/logical/snapshot-requests.ts";
import { isCoreMount, type MountEntry } from "../state/mount-entry.ts";
import { actingPrincipal, authorize, listRuleOf } from "./authorize.ts";
import type { Dispatcher } from "./dispatcher.ts";
import type { Principal } from "./principal.ts";
import type { DataSource, Route } from "./route.ts";
import type { NamespaceRef } from "./services.ts";
import { findDeclared } from "./tokenless-access.ts";

export interface LoadedSnapshots {
  /** @throws VaultError if no such snapshot is loaded, or it does not have the namespace */
  open(id: string, at: NamespaceRef): Promise<DataSource>;
}

/** The core's paths that only return stored configuration. `oidc/token` would sign with an old key. */
const STORED_BY_CORE = /^sys\/(policies|policy|mounts|auth)(\/|$)|^identity\/(?!oidc\/token\/)/;

/**
 * The request must first be authorized on its live route, so a snapshot never allows what is denied today.
 * @returns its route in the snapshot; undefined: nothing was mounted there @throws VaultError
 */
export async function routeInSnapshot(
  snapshots: LoadedSnapshots | undefined,
  live: {
    readonly request: Request;
    readonly route: Route | undefined;
    readonly principal?: Principal | undefined;
    readonly dispatcher: Pick<Dispatcher, "findRoute">;
  },
): Promise<Route | undefined> {
  const { request, route, principal, dispatcher } = live;
  authorize({ request, route, principal, operation: request.operation });
  const snapshot = await openSnapshot(snapshots, request, SNAPSHOT_PARAMETERS.read);
  const found = snapshot.findRoute(request.namespace, request.path);
  if (!found) return undefined;
  const path = currentPath(
    request,
    found,
    snapshot.liveEntryOf(request.namespace, found.mount.entry) ?? route?.mount.entry,
  );
  if (path !== request.path) {
    const current = { request: { ...request, path }, route: dispatcher.findRoute(request.namespace, path) };
    const check = { ...current, principal, operation: request.operation };
    authorize(check);
    // The handler sees the old path, where the deny rules of a grant for the current path would not apply.
    if (actingPrincipal(check) !== principal)
      throw deniedByPolicy("a temporary grant does not cover the former path of a mount");
    if (listRuleOf(check)?.filters.length)
      throw deniedByPolicy("a filtered list does not cover the former path of a mount");
  }
  // The engine would ask the client to wait, but an upgrade never finishes in a snapshot.
  if (isKvType(found.mount.entry.type) && snapshot.isUpgrading(found.mount.entry))
    throwInvalid(
      `the snapshot was taken while ${found.mount.entry.path} was being upgraded to KV version 2, so its secrets cannot be read: load another snapshot, or restore this one to a separate cluster`,
    );
  return { ...found, snapshot };
}

/**
 * Current policies name an object by its current path: its mount may have moved, or been upgraded to KV v2.
 */
function currentPath(
  { path, operation }: Request,
  { mount, relative }: Route,
  live: MountEntry | undefined,
): string {
  const old = mount.entry;
  if (!live || (live.accessor !== old.accessor && live.path !== old.path)) return path;
  const isUpgraded = isKvType(old.type) && old.options?.version !== "2" && live.options?.version === "2";
  if (isUpgraded) return `${live.path}${isListOperation(operation) ? "metadata" : "data"}/${relative}`;
  return live.path === old.path ? path : live.path + relative;
}

/** @param parameter holds the snapshot's ID @throws VaultError */
export async function openSnapshot(
  snapshots: LoadedSnapshots | undefined,
  request: Request,
  parameter: string,
): Promise<DataSource> {
  const id = snapshotParameter(request, parameter);
  return (await snapshots?.open(id, request)) ?? throwInvalid(`there is no loaded snapshot ${id}`);
}

/** Tokens and cubbyholes of a snapshot stay hidden, and nothing that writes or calls a plugin runs on it. */
export function requireReadableInSnapshot(route: Route, request: Pick<Request, "operation" | "path">): void {
  const { kind, type, plugin } = route.mount.entry;
  const declared = findDeclared(route, request);
  const access = declared?.access ?? route.match?.path.access ?? "token";
  const isStored = isCoreMount(kind, type)
    ? STORED_BY_CORE.test(request.path) && (access === "token" || access === "sudo")
    : type !== "cubbyhole" && !plugin && access !== "node";
  if (isStored && declared?.writes === false && !declared.usesKey) return;
  throwInvalid(`${request.path} is not a stored value that a snapshot can show`);
}
