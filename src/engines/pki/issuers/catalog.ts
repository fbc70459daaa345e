// All issuer and key names in one record: a lookup is one read, and concurrent requests cannot share a name.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export interface Named {
  readonly id: string;
  /** "": none. */
  readonly name: string;
}

export interface Catalogue {
  readonly issuers: readonly Named[];
  readonly keys: readonly Named[];
  /** Ids; "": none. */
  readonly defaultIssuer: string;
  readonly defaultKey: string;
  /** Each new issuer that has a key becomes the default. */
  readonly defaultFollowsLatest: boolean;
  /** Log time of the last change; absent in records of earlier versions. */
  readonly changedMs?: number;
  /** Issuers that this cluster added. An import may rewrite their records, which then look imported. */
  readonly localIssuerIds?: readonly string[];
}

/** Reserved: not allowed as a name. */
export const DEFAULT_REFERENCE = "default";
/** Name of a rotated root until `root/replace` makes it the default. */
export const NEXT_REFERENCE = "next";
const KEY = "catalogue";
const NAME = /^\w(?:[\w.-]*\w)?$/;
/** All entries share one record, and each change examines every certificate. */
const MAX_ENTRIES = 1000;

const catalogueRecord = jsonRecord<Catalogue>("pki-catalogue", 1);
const EMPTY: Catalogue = {
  issuers: [],
  keys: [],
  defaultIssuer: "",
  defaultKey: "",
  defaultFollowsLatest: false,
};

export function catalogueOf(cachedStorage: ReadStorageView): Catalogue {
  return cachedStorage.read(catalogueRecord, KEY) ?? EMPTY;
}

export function writeCatalogue(cachedStorage: StorageView, catalogue: Catalogue): void {
  if (Math.max(catalogue.issuers.length, catalogue.keys.length) > MAX_ENTRIES)
    throwInvalid(`a mount has at most ${MAX_ENTRIES} issuers and keys: delete those that are no longer used`);
  cachedStorage.write(catalogueRecord, KEY, { ...catalogue, changedMs: cachedStorage.nowMs });
}

/** Resolves a reference to an ID. @param reference `default`, an ID or a name */
export function resolve(entries: readonly Named[], defaultId: string, reference: string): string | undefined {
  if (reference === "") return undefined;
  if (reference === DEFAULT_REFERENCE) return defaultId || undefined;
  return entries.find(({ id, name }) => id === reference || name === reference)?.id;
}

/** @throws VaultError invalid_request if the name is taken or reserved */
export function requireFreeName(field: string, entries: readonly Named[], { id, name }: Named): void {
  if (name === "") return;
  if (name === DEFAULT_REFERENCE) throwInvalid(`${field} must not be "default", which means the default one`);
  if (!NAME.test(name))
    throwInvalid(`${field} must consist of letters, digits, and dots or hyphens between them`);
  const isTaken = entries.some((other) => other.id !== id && (other.name === name || other.id === name));
  if (isTaken) throwInvalid(`${field} is already in use`);
}

/** Part of a list, the oldest first. */
export function pageOfEntries(
  entries: readonly Named[],
  { after = "", limit = 0 }: ListOptions,
): readonly Named[] {
  const begin = entries.findIndex(({ id }) => id === after) + 1;
  return entries.slice(begin, limit > 0 ? begin + limit : undefined);
}
