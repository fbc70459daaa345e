// Recognizes writes that destroy something, since only DELETE says so by its method.
import type { ApiPath } from "./open-api.ts";

const VERBS =
  /\b(delete|destroy|revoke|remove|rotate|tidy|trim|seal|restore|merge|remount|replace|rollback|rekey|promote|demote|take-over|step-down|lock)\b(?!-)|\b(revoke|rotate|remove)-/i;

/** @param text a path or the summary of an operation */
export function namesDestruction(text: string): boolean {
  return VERBS.test(text);
}

/** Paths that can be read store settings, and their forms list the changes instead. */
export function isDestructive({ template, write = "", read }: ApiPath): boolean {
  return read === undefined && namesDestruction(`${template} ${write}`);
}
