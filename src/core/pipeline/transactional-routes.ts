// Which requests a standby may resend after it has lost the leader (docs/decisions/receipts.md).
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import type { Route } from "../model/route.ts";
import { findDeclared } from "../model/tokenless-access.ts";

/** Whether every effect of the request is a commit or follows one, so that the log shows if it has begun. */
export function isTransactional(route: Route | undefined, request: Request): boolean {
  const { operation, headers } = request;
  // An MFA service sends a push notification, or consumes a passcode.
  if (operation === "recover" || concernsSnapshot(request) || headers.get("x-vault-mfa") !== undefined)
    return false;
  if (!route?.match || operation === "help") return true;
  const { engine } = route.mount;
  // Below sys/, an update without writes may still act on the node, such as a step-down.
  const onlyReads = findDeclared(route, request)?.writes === false;
  if (onlyReads && (isReadOperation(operation) || engine.type !== "system")) return true;
  return route.match.path.isTransactional ?? engine.isTransactional ?? false;
}

/** Whether a success may have changed the cluster without a commit of the request's transaction. */
export function actsOnItsOwn(route: Route | undefined, request: Request): boolean {
  const isSystemWrite = route?.mount.engine.type === "system" && !isReadOperation(request.operation);
  return isSystemWrite && !isTransactional(route, request);
}

/** Whether an operation other than a read only reads, such as a lookup by POST. */
export function readsDespiteMethod(route: Route | undefined, request: Request): boolean {
  if (!route || request.wrapTtlSeconds !== undefined) return false;
  return findDeclared(route, request)?.writes === false && isTransactional(route, request);
}
