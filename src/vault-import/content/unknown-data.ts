// Finds stored records and fields that the import neither converts nor knows to be harmless.
import { isEmpty } from "#core/model/unknown-parameter.ts";
import { jsonOf, type StoredJson } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";
import { IDENTITY_FIELDS, SYSTEM_FIELDS, SYSTEM_RECORDS } from "./known-system-data.ts";

type Source = Pick<ImportPart, "vault" | "report">;

/** Go's zero time. */
const NEVER = "0001-01-01T00:00:00Z";

export function wordsOf(list: string): ReadonlySet<string> {
  return new Set(list.trim().split(/\s+/));
}

/** `false` counts as a value, because it can turn off a permission. */
export function hasValue(value: unknown): boolean {
  return value !== undefined && value !== 0 && value !== NEVER && !isEmpty(value);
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
  if (identityPrefix !== undefined)
    await checkFields(source, { prefix: identityPrefix, shown: "identity/" }, IDENTITY_FIELDS);
}
