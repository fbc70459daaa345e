// Accounts for every setting of an exported record. Servers ignore the fields that they do not know, so a
// successful write does not prove that a restriction is in force.
import { type Json, type JsonObject, textsOf } from "#lib/client/json-text.ts";
import { reasonInOneLine } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "../../cli-error.ts";
import { contentText, type ExportItem, type ReadBack, readIfAllowed } from "./export-item.ts";

export const EXACT_MATCHING = "exact_allowed_parameters";
export const SLASHES = "allow_slashes_in_identity_templates";
const UNSET = new Set(["null", "false", "0", '""', '"0s"', "[]", "{}"]);
/** A server without such a field may allow it. Servers handle templates without a setting. */
const PERMISSION = /^allow_(?!.*_in_identity_templates$)/;
/** How a server without the field behaves, if that differs from an unset value. */
const IMPLIED: JsonObject = {
  cn_validations: ["email", "hostname"],
  not_after_bound: "permit",
  not_before_bound: "permit",
  serial_number_source: "json-csr",
};

/** A comparable form of a setting; "" if the server behaves as it would without the field. */
function canonical(name: string, value: Json = null): string {
  if (name === "expiration" && value) return String(Date.parse(String(value)) || "");
  if (value === false && PERMISSION.test(name)) return "false";
  const text = contentText(value);
  return UNSET.has(text) || text === contentText(IMPLIED[name] ?? null) ? "" : text;
}

export function namesOfSet(settings: JsonObject): string[] {
  return Object.keys(settings).filter((name) => canonical(name, settings[name]) !== "");
}

/** The names of the `wanted` settings that are not in force on a server that returns `stored`. */
export function differences(wanted: JsonObject, stored: JsonObject): string[] {
  return Object.keys(wanted).filter(
    (name) => canonical(name, wanted[name]) !== canonical(name, stored[name]) && !isMet(name, wanted, stored),
  );
}

function isMet(name: string, wanted: JsonObject, stored: JsonObject): boolean {
  // 0 lets the server choose, and some store their choice.
  if (name === "signature_bits") return !wanted[name];
  // Vault accepts no start time in requests.
  if (name === "not_before_bound") return stored.not_before === undefined;
  // Vault, which has no start time either, only signs with a role for any key type.
  if (name === "require_csr") return stored.not_before === undefined && stored.key_type === "any";
  if (name === "allowed_ip_sans_cidr") return String(networksOf(wanted)) === String(networksOf(stored));
  // Vault has none of these settings. `TargetFeatures` covers the cases in which it allows more.
  return (name.endsWith("_in_identity_templates") || name === EXACT_MATCHING) && stored[name] === undefined;
}

/** Coffer shows a single address without a prefix length, which OpenBao requires. */
export function networksOf(role: JsonObject): string[] {
  return textsOf(role.allowed_ip_sans_cidr).map((one) =>
    one.includes("/") ? one : `${one}/${one.includes(":") ? 128 : 32}`,
  );
}

export interface KnownFields {
  /** Exported, or bookkeeping. */
  readonly handled: readonly string[];
  /** Not exported. They do not restrict access. */
  readonly omitted: readonly string[];
}

/** Lists the omitted settings that are set. @throws CliError for a setting that is not known at all */
export function* omittedSettings(
  what: string,
  record: JsonObject,
  known: KnownFields,
): Generator<ExportItem> {
  const names = namesOfSet(record).filter((name) => !known.handled.includes(name));
  const unknown = names.filter((name) => !known.omitted.includes(name));
  if (unknown.length > 0)
    throw new CliError(
      `${what} has unknown settings that may restrict access (${unknown.join(", ")}): run the export with the server's version of coffer`,
    );
  if (names.length > 0) yield settingsToSet(what, names);
}

export function settingsToSet(what: string, names: readonly string[]): ExportItem {
  return {
    kind: "settings",
    what: `${names.join(", ")} of ${what}`,
    reason: "set this manually on the target server",
  };
}

/** The parameters that replace a policy with `cas_required`, and keep that setting. */
export function checkAndSet(stored: JsonObject | undefined): JsonObject {
  return stored?.cas_required ? { cas_required: true, cas: stored.version ?? 0 } : {};
}

/** Restrictions that some versions of Vault or OpenBao accept but ignore. */
const MAY_BE_IGNORED = new Set([
  ...Object.keys(IMPLIED),
  "allowed_ip_sans_cidr",
  EXACT_MATCHING,
  "expiration",
  "not_after",
  "not_before",
  "require_csr",
]);

/** A token that may only write can export all other records. */
function needsVerification(wanted: JsonObject): boolean {
  return (
    wanted.allow_wildcard_certificates === false ||
    namesOfSet(wanted).some((name) => MAY_BE_IGNORED.has(name))
  );
}

/** Undoes a write unless the target has stored every setting. @returns why it was undone */
export async function verifyWrite(
  target: VaultClient,
  path: string,
  { what, wanted, previous }: ReadBack,
): Promise<string | undefined> {
  const stored = await readIfAllowed(target, path);
  if (!stored && !needsVerification(wanted)) return undefined;
  const lost = stored && differences(wanted, stored);
  if (lost?.length === 0) return undefined;
  const reason = lost
    ? `the target server does not keep its ${lost.join(", ")}`
    : `the target token may not read ${path} to verify it`;
  try {
    await (previous ? target.write(path, { ...previous, ...checkAndSet(stored) }) : target.delete(path));
  } catch (error) {
    throw new CliError(
      `${what} may grant more than at the source, because ${reason}. Fix or delete it on the target server: undoing the write failed (${reasonInOneLine(error)})`,
      2,
    );
  }
  return reason;
}
