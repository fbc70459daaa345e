// Recognizes writes that destroy something and reads that create something: their methods do not say so.
import { changedFields, emptiedNumber, linesOf, type Sent, type Typed } from "./field-values.ts";
import type { ApiField, ApiPath } from "./open-api.ts";

/** The question for a destructive action. A namespace lock can be undone, but only with its key. */
export function questionFor(path: string): "lockQuestion" | "runQuestion" {
  return /(^|\/)sys\/namespaces\/api-lock\/lock(\/|$)/.test(path) ? "lockQuestion" : "runQuestion";
}

export function isDestructive({ effect }: ApiPath): boolean {
  return effect === "destroys";
}

/** Whether a write runs an operation instead of saving settings. */
export function runsOperation({ effect }: ApiPath): boolean {
  return effect === "destroys" || effect === "runs";
}

/** Engines whose static roles rotate access keys. */
export const WITH_ACCESS_KEYS = ["aws", "alicloud"];

/** These settings count from the last rotation, so a change can make the next one due at once. */
const SCHEDULES = /^(rotation_(period|schedule|window)|auto_rotate_period|disable_automated_rotation)$/;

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

export function overwritesUnread({ effect }: ApiPath): boolean {
  return effect === "overwrites";
}

/** KV v2 keeps this many versions if neither the secret nor its mount has a limit. */
const DEFAULT_VERSIONS = 10;

/** With 0, another limit applies, which may be lower. */
export function lowersVersionLimit(from: number, to: number): boolean {
  return to !== from && to < (from || DEFAULT_VERSIONS);
}

type Loss =
  "replaceAccount" | "rotateSigningKey" | "forgetAccounts" | "fewerVersions" | "newSnapshot" | "reschedule";
type LossQuestion = `${Loss}Question`;

/** The text that names what a change of stored settings destroys as a side effect. */
export function lossOf(type: string, { template }: ApiPath, input: Sent): LossQuestion | undefined {
  const { typed, before, stored } = input;
  // Every save applies the retention limits, and a new schedule inherits the snapshots of its name.
  if (template.endsWith("snapshot-auto/config/{name}")) return "newSnapshotQuestion";
  if (!stored) return undefined;
  if (type === "gcp" && template === "roleset/{name}" && typed.bindings !== before.bindings)
    return "replaceAccountQuestion";
  if (template === "oidc/key/{name}" && typed.algorithm !== before.algorithm)
    return "rotateSigningKeyQuestion";
  // An OIDC key keeps the time of its next rotation.
  if (type !== "identity" && changedFields(input).some(({ name }) => SCHEDULES.test(name)))
    return "rescheduleQuestion";
  const kept = linesOf(typed.service_account_names ?? "");
  if (
    template === "library/{name}" &&
    linesOf(before.service_account_names ?? "").some((one) => !kept.includes(one))
  )
    return "forgetAccountsQuestion";
  const limit = input.fields.find(({ name }) => name === "max_versions");
  const from = Number(before.max_versions ?? 0);
  const isEmptied = limit && typed.max_versions === "" && before.max_versions !== "";
  const to = Number(isEmptied ? emptiedNumber(limit) : (typed.max_versions ?? 0));
  return lowersVersionLimit(from, to) ? "fewerVersionsQuestion" : undefined;
}

/** Changes of stored settings that cannot be reverted: an exportable key, or an upgrade to KV version 2. */
export function permanentChanges(input: Sent): readonly ApiField[] {
  const { typed, before, stored } = input;
  const isVersioned = ({ options = "" }: Typed): boolean => /\bversion\W+2/.test(options);
  return changedFields(input).filter(({ name, form }) =>
    name === "options"
      ? stored && isVersioned(typed) && !isVersioned(before)
      : stored && typed[name] === "true" && form?.irreversible,
  );
}

/** Whether saving turns off the LDAP group search with an empty filter, which Vault reads as its default. */
export function disablesGroupSearch({ typed, before, stored }: Sent): boolean {
  const isOff = (one: Typed): boolean => one.groupfilter === "" && one.use_token_groups !== "true";
  // A new configuration gets the default filter unless one is sent.
  return isOff(typed) && (!isOff(before) || (!!stored && !before.groupdn && !!typed.groupdn));
}

/** Matches templates, not paths: a role may be named "backup". */
const READ_ACTS =
  /(^|\}\/)((static-)?(creds|sts|issue|sign|export|backup|login|token|code|datakey|random)(\/|$)|key(\/\{name\})?$)|\/(backup|rotate(-delta)?)$/;

/** Downloads and streams, which load the server. */
const READ_STREAMS = /^(storage\/raft\/snapshot(-auto\/download)?$|pprof\/|monitor$)/;

/** Whether a read only returns what is stored. Other reads are sent only on request. */
export function isStored({ template, read, write, delete: remove }: ApiPath): boolean {
  const isObject = write !== undefined || remove !== undefined || !template.includes("{");
  return read !== undefined && isObject && !READ_ACTS.test(template) && !READ_STREAMS.test(template);
}
