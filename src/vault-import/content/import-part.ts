// The context shared by all importers, and helpers that write one item through the API.
import type { StagedCore } from "#backup/staging/staged-core.ts";
import { ignoredParameters } from "#core/model/read-fields.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { ErrorCode } from "#lib/base/vault-error.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportReport } from "../import-report.ts";
import { isInEffect } from "./unknown-data.ts";

/** One namespace. */
export interface ImportPart {
  readonly core: StagedCore;
  readonly vault: StoredVault;
  readonly report: ImportReport;
}

export interface WantedSetting {
  /** Its kind and name. */
  readonly what: string;
  /** In the plural, for the report. Default: settings. */
  readonly kind?: string;
  readonly path: string;
  readonly parameters: JsonObject;
  /** Without it, access could be wider, so a failure stops the import. */
  readonly restricts?: boolean | undefined;
  /** The last import had it. */
  readonly wasImported?: boolean | undefined;
}

/** @param finish additional work for the same item */
export async function setByRequest(
  { core, report }: Pick<ImportPart, "core" | "report">,
  { what, kind = "settings", path, parameters, restricts, wasImported }: WantedSetting,
  finish?: () => Promise<void>,
): Promise<void> {
  const failure = await failureOf(async () => {
    const { warnings } = await core.request("update", path, parameters);
    for (const field of ignoredParameters(warnings))
      if (isInEffect(field, parameters[field])) report.unknown(`the field ${field} of ${what}`);
    await finish?.();
    report.imported(kind);
  });
  if (failure !== undefined) {
    // The version from the last import would stay in force, and may allow more.
    if (restricts || (wasImported && (await exists(core, path)))) report.restrictionLost(what, failure);
    else report.skipped(what, failure);
  }
  if (core.takeOverwritten(wasImported)) report.overwritten(what);
}

export async function exists(core: StagedCore, path: string): Promise<boolean> {
  return (await readData(core, path)) !== undefined;
}

/** `undefined`: there is nothing at the path. */
export async function readData(core: StagedCore, path: string): Promise<unknown> {
  let data: unknown;
  await failureOf(async () => {
    data = (await core.request("read", path, {})).response?.data;
  });
  return data;
}

interface Renewable {
  readonly expiresAtMs: number;
  readonly lastRenewalAtMs: number;
}

/** A token or lease keeps the expiry of its most recent renewal, on whichever server that was. */
export function withLastRenewal<T extends Renewable>(present: Renewable, imported: T, nowMs: number): T {
  // Vault queues a revocation by moving the expiry to the present.
  if (imported.expiresAtMs <= nowMs) return imported;
  const { expiresAtMs, lastRenewalAtMs } = present;
  return lastRenewalAtMs > imported.lastRenewalAtMs
    ? { ...imported, expiresAtMs, lastRenewalAtMs }
    : imported;
}

/** Errors that stop the whole import. */
const FATAL = new Set<ErrorCode>(["disk_full", "not_executed", "outcome_unknown", "sealed"]);

/**
 * Reports a part that cannot be imported and continues. @param advice is added to the reason
 * @returns whether it was imported @throws errors that affect all parts
 */
export async function attempt(
  report: ImportReport,
  what: string,
  work: () => Promise<void>,
  advice = "",
): Promise<boolean> {
  const reason = await failureOf(work);
  if (reason !== undefined) report.skipped(what, reason + advice);
  return reason === undefined;
}

/** As `attempt`, for a part that restricts access: its failure stops the import. */
export async function attemptRestriction(
  report: ImportReport,
  what: string,
  work: () => Promise<void>,
): Promise<boolean> {
  const reason = await failureOf(work);
  if (reason !== undefined) report.restrictionLost(what, reason);
  return reason === undefined;
}

/** @returns why the work failed, if it did @throws errors that affect all parts */
export async function failureOf(work: () => Promise<void>): Promise<string | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    if (FATAL.has(code as ErrorCode) || code.startsWith("LEVEL_") || isNoSpace(error)) throw error;
    return error instanceof Error ? error.message : String(error);
  }
}
