/** A request's operation. POST and PUT are "update", or "create" when the existence check finds nothing. */
export type Operation =
  | "read"
  | "create"
  | "update"
  | "delete"
  | "list"
  | "scan"
  | "patch"
  /** Restores data from a loaded snapshot. */
  | "recover"
  | "help";

export type Capability =
  | "create"
  | "read"
  | "update"
  | "delete"
  | "list"
  | "scan"
  | "patch"
  | "subscribe"
  | "recover"
  | "sudo"
  | "deny"
  | "root";

/** Operations that a path declares; the update handler also serves "create". */
export type DeclaredOperation = Exclude<Operation, "create" | "recover" | "help">;

const READ_OPERATIONS: ReadonlySet<string> = new Set<Operation>(["read", "list", "scan", "help"]);

/** Whether the operation changes nothing and can safely be repeated. */
export function isReadOperation(operation: string): boolean {
  return READ_OPERATIONS.has(operation);
}

/** Whether the operation lists names below a path. */
export function isListOperation(operation: string): boolean {
  return operation === "list" || operation === "scan";
}

/**
 * How a form presents a write:
 * - `destroys`: it deletes, revokes or replaces something, so the form asks first.
 * - `overwrites`: it changes settings that the path cannot read, so the form asks first.
 * - `runs`: it starts an operation, although a read returns a status that looks like settings.
 */
export type WriteEffect = "ordinary" | "destroys" | "overwrites" | "runs";
