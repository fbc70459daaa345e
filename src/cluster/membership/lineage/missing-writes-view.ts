// The response of sys/site/missing-writes. It reveals no more than the caller's policies allow. Pure.
import type { Acl } from "#core/model/acl.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { Capability, Operation } from "#sdk/logical/operation.ts";
import type { MissingWrite, MissingWrites } from "./missing-writes.ts";

export interface Viewer {
  readonly acl: Pick<Acl, "allows" | "capabilities" | "listRule"> | undefined;
  /** Masks tokens and cubbyhole names in a path that is relative to its namespace. */
  readonly withoutSecrets: (path: string) => string;
  /** The path whose list shows the names in a folder, if there is one. */
  readonly listPathOf: (folder: string, operation: "list" | "scan") => string | undefined;
  /** The decision for the direct request, which also covers `sudo` and the stored spelling of a name. */
  readonly isAuthorized: (
    operation: Operation,
    path: string,
    parameters?: ReadonlyMap<string, string>,
  ) => boolean;
}

const HIDDEN = "…";
const ACCESSOR_PATHS = ["auth/token/lookup-accessor", "auth/token/revoke-accessor"];
/** Not `list` or `scan`: a list filter may hide names, so matching a path does not reveal it. */
const ACCESS = ["create", "read", "update", "delete", "patch", "recover"] as const satisfies Capability[];

export function missingWritesBody(lists: readonly MissingWrites[], viewer: Viewer): JsonObject {
  return {
    take_overs: lists.map(({ head, writes, unreadable, snapshot = "" }) => {
      const ofClients = writes.filter(({ path }) => path !== undefined);
      return {
        time: formatRfc3339(head.atMs),
        is_complete: head.isComplete && unreadable === 0,
        writes: ofClients.map((write) => writeBody(write, viewer)),
        background_writes: writes.length - ofClients.length,
        unreadable_writes: unreadable,
        snapshot,
      };
    }),
  };
}

function writeBody(write: MissingWrite, viewer: Viewer): JsonObject {
  const { atMs, path = "", accessor = "", operation = "", namespace = "", targets = [], isCommitted } = write;
  const seesPath = path === "" || maySee(viewer, path);
  const seesAccessor = (id: string): boolean =>
    ACCESSOR_PATHS.some((one) => maySend(viewer, namespace + one, "accessor", id)) ||
    listsAll(viewer, "list", `${namespace}auth/token/accessors/`, true);
  const seesCaller = seesAccessor(accessor);
  const shown = targets.map(({ type, id, role }) => {
    const seesLease = (): boolean =>
      maySend(viewer, `${namespace}sys/leases/revoke`, "lease_id", id) ||
      maySee(viewer, namespace + parentOf(id).slice(0, -1));
    // Permission to list a path's parent reveals the path, but not what was sent to it.
    const seesOther = (): boolean => hasAccess(viewer, type === "storage_key" ? path + id : path);
    const isVisible =
      type === "token_accessor" ? seesAccessor(id) : type === "lease_id" ? seesLease() : seesOther();
    return isVisible ? { type, id, ...(role && { role }) } : { type, id: HIDDEN };
  });
  return {
    time: formatRfc3339(atMs),
    operation,
    path: seesPath ? maskedPath(write, viewer) : HIDDEN,
    namespace: seesPath || seesCaller ? namespace : "",
    accessor: seesCaller || accessor === "" ? accessor : HIDDEN,
    targets: shown,
    perhaps_never_answered: !isCommitted,
  };
}

function maskedPath({ path = "", namespace = "", operation }: MissingWrite, viewer: Viewer): string {
  if (path === "") return "";
  if (operation !== undefined) return namespace + viewer.withoutSecrets(path.slice(namespace.length));
  // Older notes do not say where the namespace ends, so every segment may be the first after it.
  return path.split("/").reduceRight((rest, segment) => viewer.withoutSecrets(`${segment}/${rest}`));
}

function maySee(viewer: Viewer, path: string): boolean {
  const isShownBy = (operation: "list" | "scan"): boolean => {
    const list = viewer.listPathOf(parentOf(path), operation);
    return list !== undefined && listsAll(viewer, operation, list) && viewer.isAuthorized(operation, list);
  };
  return hasAccess(viewer, path) || isShownBy("list") || isShownBy("scan");
}

function listsAll({ acl }: Viewer, operation: "list" | "scan", path: string, needsSudo = false): boolean {
  // The rule may require a limit.
  const request = { parameters: new Map(), isWithoutBody: true, wrapTtlSeconds: undefined } as const;
  const question = { ...request, operation, path, needsSudo };
  return acl?.allows(question) === true && !acl.listRule?.(question)?.filters.length;
}

/** A capability is required too, since anybody may send a login. */
function hasAccess({ acl, isAuthorized }: Viewer, path: string): boolean {
  const held = acl?.capabilities(path) ?? [];
  return held.includes("root") || ACCESS.some((one) => held.includes(one) && isAuthorized(one, path));
}

/** A policy can restrict the parameter, so each value needs its own check. */
function maySend({ acl, isAuthorized }: Viewer, path: string, parameter: string, value: string): boolean {
  const held = acl?.capabilities(path) ?? [];
  if (held.includes("root")) return true;
  return held.includes("update") && isAuthorized("update", path, new Map([[parameter, value]]));
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/") + 1);
}
