// Finds stored records and fields that the import neither converts nor knows to be harmless.
import { isEmpty } from "#core/model/unknown-parameter.ts";
import { jsonOf, type StoredJson, type StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportReport } from "../import-report.ts";
import {
  checkMessage,
  IDENTITY_MESSAGES,
  itemsOf,
  type KnownMessage,
  MFA_ENFORCEMENT,
  MFA_METHOD,
} from "./known-messages.ts";
import { IDENTITY_FIELDS, POLICY_FIELDS, SYSTEM_FIELDS, SYSTEM_RECORDS } from "./known-system-data.ts";

interface Source {
  readonly vault: StoredVault;
  readonly report: ImportReport;
}

/** Go's zero time. */
const NEVER = "0001-01-01T00:00:00Z";

export function wordsOf(list: string): ReadonlySet<string> {
  return new Set(list.trim().split(/\s+/));
}

/** `false` counts as a value, because it can turn off a permission. */
function hasValue(value: unknown): boolean {
  return value !== undefined && value !== 0 && value !== NEVER && !isEmpty(value);
}

/** For records that store every option that is off: `false` matters only for a permission. */
export function isInEffect(field: string, value: unknown): boolean {
  return hasValue(value) && (value !== false || /^(?:allow|enable)/i.test(field));
}

export function unknownFields(record: StoredJson, known: ReadonlySet<string>): string[] {
  return Object.keys(record ?? {}).filter((name) => !known.has(name) && hasValue(record[name]));
}

interface Place {
  /** In the old storage. */
  readonly prefix: string;
  /** How the report names the prefix. */
  readonly shown: string;
}

/** Checks the records that changed since the last import. @param below limits the check to a folder */
export async function checkRecords(
  { vault, report }: Source,
  { prefix, shown }: Place,
  known: string,
  below = "",
): Promise<void> {
  const names = wordsOf(known);
  const folders = [...names].filter((name) => name.endsWith("/"));
  for await (const change of vault.changes(prefix + below)) {
    const name = below + change.name;
    if (change.isGone || names.has(name) || folders.some((folder) => name.startsWith(folder))) continue;
    // One line for each folder. Record names can be hashes of credentials.
    const folder = name.slice(below.length).includes("/") ? name.slice(0, name.lastIndexOf("/") + 1) : "";
    report.unknown(`the stored data ${shown}${folder || name}`);
  }
}

async function checkFields(
  { vault, report }: Source,
  { prefix, shown }: Place,
  table: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [folder, fields] of Object.entries(table)) {
    const known = wordsOf(fields);
    for await (const { value, isGone } of vault.changedEntries(prefix + folder))
      for (const field of isGone ? [] : unknownFields(jsonOf(value), known))
        report.unknown(`the field ${field} in ${shown}${folder}`);
  }
}

/** @param identityPrefix prefix of the identity store in the old storage */
export async function checkSystemData(source: Source, identityPrefix: string | undefined): Promise<void> {
  const root = { prefix: "", shown: "" };
  for (const folder of ["core/", "sys/"]) await checkRecords(source, root, SYSTEM_RECORDS, folder);
  await checkFields(source, root, SYSTEM_FIELDS);
  await checkLoginData(source, identityPrefix);
  if (identityPrefix !== undefined)
    await checkFields(source, { prefix: identityPrefix, shown: "identity/" }, IDENTITY_FIELDS);
}

/** Checks the records outside an auth method that can restrict its logins. */
export async function checkLoginData(source: Source, identityPrefix: string | undefined): Promise<void> {
  await checkFields(source, { prefix: "", shown: "" }, POLICY_FIELDS);
  await checkMessages(source, "sys/login-mfa/method/", MFA_METHOD);
  await checkMessages(source, "sys/login-mfa/enforcement/", MFA_ENFORCEMENT);
  if (identityPrefix !== undefined) await checkIdentities(source, identityPrefix);
}

async function checkMessages({ vault, report }: Source, prefix: string, known: KnownMessage): Promise<void> {
  for await (const { value, isGone } of vault.changedEntries(prefix))
    if (!isGone) checkMessage(report, value, known);
}

async function checkIdentities({ vault, report }: Source, identityPrefix: string): Promise<void> {
  for await (const { value, isGone } of vault.changedEntries(`${identityPrefix}packer/`))
    for (const { type, bytes } of isGone ? [] : itemsOf(value)) {
      const known = IDENTITY_MESSAGES.get(type);
      if (known) checkMessage(report, bytes, known);
      else report.unknown(`the identity record type ${type}`);
    }
}
