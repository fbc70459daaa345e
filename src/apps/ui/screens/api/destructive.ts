// Recognizes writes that destroy something and reads that create something: their methods do not say so.
import { linesOf, type Sent } from "./field-values.ts";
import type { ApiPath } from "./open-api.ts";

const VERBS =
  /\b(delete|destroy|revoke|remove|rotate|tidy|trim|seal|restore|merge|remount|replace|rollback|rekey|promote|demote|take-over|step-down|lock)\b(?!-)|\b(revoke|rotate|remove)-/i;

/** Destructive actions whose status can be read. */
const WITH_STATUS = /(take-over|leases\/release|keyid\/.*)$/;

/** @param text a path or the summary of an operation */
export function namesDestruction(text: string): boolean {
  return VERBS.test(text) || WITH_STATUS.test(text);
}

/** Other paths that can be read store settings, and their forms list the changes instead. */
export function isDestructive({ template, write = "", read }: ApiPath): boolean {
  return WITH_STATUS.test(template) || (read === undefined && namesDestruction(`${template} ${write}`));
}

/** Engines whose static roles rotate access keys. */
export const WITH_ACCESS_KEYS = ["aws", "alicloud"];

/** Existing accounts that lose a password or access key when a static role or a library takes them over. */
export function rotatedAccounts(type: string, { template }: ApiPath, input: Sent): readonly string[] {
  const { typed, before, stored } = input;
  if (!["database", "ldap", ...WITH_ACCESS_KEYS].includes(type)) return [];
  if (template.startsWith("static-role"))
    return stored || typed.skip_import_rotation === "true" ? [] : linesOf(typed.username ?? "");
  if (template !== "library/{name}") return [];
  const known = linesOf(before.service_account_names ?? "");
  return linesOf(typed.service_account_names ?? "").filter((name) => !known.includes(name));
}

/** New bindings replace the service account of a Google Cloud roleset. */
export function replacesServiceAccount(type: string, { template }: ApiPath, input: Sent): boolean {
  const isRoleset = type === "gcp" && template === "roleset/{name}";
  return isRoleset && input.stored !== undefined && input.typed.bindings !== input.before.bindings;
}

/** Matches templates, not paths: a role may be named "backup". */
const READ_ACTS =
  /(^|\}\/)((static-)?(creds|sts|issue|sign|export|backup|login|token|code|datakey|random)(\/|$)|key(\/\{name\})?$)|\/(backup|rotate(-delta)?)$/;

/** Whether a read only returns what is stored. Other reads are sent only on request. */
export function isStored({ template, read, write, delete: remove }: ApiPath): boolean {
  const isObject = write !== undefined || remove !== undefined || !template.includes("{");
  return read !== undefined && isObject && !READ_ACTS.test(template);
}
