// What an error response proves (https://www.postgresql.org/docs/current/errcodes-appendix.html).
import type { DatabaseError } from "pg";

/**
 * Errors that abort a statement's transaction. Poolers use the classes 08, 57P, 58 and XX when they lose the
 * server, possibly after a commit, and 40003 is "statement completion unknown".
 */
const ABORTED = /^(?:0[39A-Z]|[23]|40(?!003)|4[24]|5[345]|57014|HV|P0)/;
const [DEADLOCK, SERIALIZATION, INTERNAL] = ["40P01", "40001", "XX000"];

export function provesRollback(error: Partial<DatabaseError>): boolean {
  const { code = "", severity } = error;
  if (severity === undefined || severity === "FATAL" || severity === "PANIC") return false;
  return ABORTED.test(code) || isConflict(error);
}

export function isConflict({ code, routine = "" }: Partial<DatabaseError>): boolean {
  if (code === DEADLOCK || code === SERIALIZATION) return true;
  // "tuple concurrently updated", regardless of the server's locale.
  return code === INTERNAL && routine.startsWith("simple_heap_");
}
