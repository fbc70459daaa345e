// Lets an engine fill a mount with the data that the old server has stored for it.
import { isDeepStrictEqual } from "node:util";
import { credentialPrefix, writeCredential } from "#core/effects/credential-entry.ts";
import { ignoredParameters } from "#core/model/read-fields.ts";
import { canonicalPath } from "#lib/http/request-target.ts";
import type { ImportedMount, LocalItems, VaultImport } from "#sdk/logical/vault-import.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { onlyGrants } from "../checks/dropped-restrictions.ts";
import type { CopiedMount } from "./copy-mounts.ts";
import type { FormerMounts } from "./former-mounts.ts";
import { attempt, attemptRestriction, type ImportPart } from "./import-part.ts";
import { checkRawRecord, knownDataOf } from "./known-mount-data.ts";
import { LocalChanges } from "./local-changes.ts";
import { changeStorage, isDerivedRecord, mountData } from "./mount-access.ts";
import type { OldServer } from "./old-server.ts";
import { reportLostWrites } from "./replaced-mounts.ts";
import { checkRecords } from "./unknown-data.ts";
import { UnreadFields } from "./unread-fields.ts";

interface MountPart extends ImportPart {
  readonly server: OldServer;
}

interface MountSource {
  readonly data: StoredVault;
  /** Read before the mount was emptied. */
  readonly localItems?: LocalItems | undefined;
}

/** The data to import; `undefined`: nothing has changed since the last import. */
async function sourceFor(
  part: MountPart,
  { old, entry, presentData }: CopiedMount,
  importer: VaultImport,
  { isSame, local }: { readonly isSame: boolean; readonly local: LocalChanges },
): Promise<MountSource | undefined> {
  const { core, vault, server } = part;
  const prefixes = (["logical", "settings"] as const).map((area) =>
    storageKey(area, core.namespace, `${entry.uuid}/`),
  );
  if (presentData === "keep") {
    await checkKeptMount(part, entry, importer);
    return undefined;
  }
  if (presentData === "replace" || !isSame) {
    if (!presentData && vault.before) await reportLostWrites(part, entry);
    await forgetCredentials(core, entry, () => true);
    if (presentData || vault.before) core.replaceWhole(...prefixes);
    return { data: vault.whole };
  }
  if (importer.takesChanges) {
    // Hidden records need no memory, unlike those that the importer deletes one by one.
    if (!vault.isIncremental && !importer.editsInPlace) core.replace(...prefixes);
    return { data: vault };
  }
  if (!vault.before) return undefined;
  if (!(await isOutdated(part, { old, entry }, importer))) return undefined;
  const localItems = await importer.keepLocalItems?.((work) => changeStorage(core, entry, work));
  for await (const { isGone } of vault.changes(old.prefix))
    if (isGone) part.report.removed(`storage entries in ${core.namespacePath}${entry.path}`);
  await local.find(importer, vault.before, server.formerVersion);
  await forgetCredentials(core, entry, (key) => !core.isChangedHere(key));
  core.replace(...prefixes);
  return { data: vault.whole, localItems };
}

type Entry = CopiedMount["entry"];

/** Whether converting the mount again may give another result than the last import. */
async function isOutdated(
  part: MountPart,
  { old, entry }: CopiedMount,
  importer: VaultImport,
): Promise<boolean> {
  const { version, formerVersion } = part.server;
  if (!isDeepStrictEqual(importer.serverRules?.(version), importer.serverRules?.(formerVersion))) return true;
  if (await part.vault.hasChanged(old.prefix)) return true;
  return (await missingSetting(part, entry, importer)) !== undefined;
}

async function checkKeptMount(part: MountPart, entry: Entry, importer: VaultImport): Promise<void> {
  const setting = await missingSetting(part, entry, importer);
  if (setting)
    part.report.obstacle(
      `${entry.path} lacks a setting that the old server's restrictions depend on: set ${setting}, or use -replace`,
    );
}

async function missingSetting(
  { core, server }: MountPart,
  entry: Entry,
  importer: VaultImport,
): Promise<string | undefined> {
  if (!importer.missingSetting) return undefined;
  const rules = importer.serverRules?.(server.version);
  return await changeStorage(core, entry, (views) => importer.missingSetting?.(views, rules));
}

/** Deletes stored passwords of the mount, with their scheduled rotations. */
async function forgetCredentials(
  core: ImportPart["core"],
  { accessor }: CopiedMount["entry"],
  isReplaced: (key: string) => boolean,
): Promise<void> {
  const { namespace } = core;
  const prefix = `${credentialPrefix(namespace)}${accessor}/`;
  const { result: pages } = await core.run((transaction) => Array.fromAsync(transaction.allKeys(prefix)));
  for (const key of pages.flat().filter(isReplaced)) {
    const [kind = "", ...name] = key.slice(prefix.length).split("/");
    const place = { namespace, accessor, kind, name: name.join("/") };
    await core.run((transaction) => writeCredential(transaction, place, undefined));
  }
}

export async function fillMount(part: MountPart, copied: CopiedMount, former: FormerMounts): Promise<void> {
  const { core, report } = part;
  const { old, entry } = copied;
  await checkMount(part, copied, former);
  const local = new LocalChanges(part, copied);
  const importer = core.parts.mounts.engineOfMount(entry)?.vaultImport;
  const source = importer && (await sourceFor(part, copied, importer, { isSame: former.isSame(old), local }));
  if (!importer || !source) return;
  if (!copied.presentData && former.get(old.entry) && !former.isSame(old))
    report.warning(
      `the old server has upgraded ${core.namespacePath}${entry.path}, so this import replaces all changes to it in this cluster`,
    );
  await warnAboutCase(part, copied, importer);
  const known = knownDataOf(entry);
  const unread = known && new UnreadFields(report, entry.path, known.fields);
  const mount = importedMount(part, copied, source.data, { local, unread });
  // Whatever the importer did not reach may restrict what it has written.
  await attemptRestriction(report, `a part of ${entry.path}`, async () => {
    await source.localItems?.restore();
    await importer.fill(mount);
    for (const loss of (await source.localItems?.finish()) ?? [])
      report.obstacle(`in ${core.namespacePath}${entry.path}, ${loss}, then import again`);
    unread?.finish();
  });
}

async function warnAboutCase(
  { core, vault, report }: ImportPart,
  { old, entry }: CopiedMount,
  { lowercasedFolders = [] }: VaultImport,
): Promise<void> {
  for (const folder of lowercasedFolders) {
    if ((await vault.names(old.prefix + folder).next()).done) continue;
    report.warning(
      `the names in ${core.namespacePath}${entry.path}${folder} are case-sensitive in Coffer, unlike on the old server: use the lowercase names to manage them. Credential requests accept any case`,
    );
  }
}

async function checkMount(part: ImportPart, copied: CopiedMount, former: FormerMounts): Promise<void> {
  const { old, entry, presentData } = copied;
  // Also for a mount that keeps its data, because its aliases are imported.
  if (old.hasCaseSensitiveAliases)
    part.report.restrictionLost(
      `case_sensitive_alias of ${entry.path}`,
      "in Coffer, users and groups whose names differ only in case share their access. If there can be none, set it to false",
    );
  if (presentData === "keep") return;
  for (const field of old.unknownFields)
    if (!former.hasUnknownField(old, field)) part.report.unknown(`the setting ${field} of ${entry.path}`);
  const known = knownDataOf(entry);
  if (known) await checkRecords(part, { prefix: old.prefix, shown: entry.path }, known.records);
}

interface Checks {
  readonly local: LocalChanges;
  readonly unread: UnreadFields | undefined;
}

function importedMount(
  { core, report, server }: MountPart,
  { old, entry }: CopiedMount,
  source: StoredVault,
  { local, unread }: Checks,
): ImportedMount {
  /** Path of the last write if it was skipped, so that it is not counted. */
  let rejected: string | undefined;
  /** Whether the current record was rejected or skipped, so that nothing of it was imported. */
  let hasFailed = false;
  /** Whether the last import had the record that is being converted. */
  let wasImported = false;
  const importer = core.parts.mounts.engineOfMount(entry)?.vaultImport;
  const isDerived = (key: string): boolean => isDerivedRecord(importer, key);
  const visit = (name?: string): void => {
    wasImported = name !== undefined && source.before?.has(old.prefix + name) === true;
    if (name !== undefined) hasFailed = false;
  };
  return {
    data: mountData(source, old.prefix, {
      enter: (name) => local.admits(name),
      leave: (name) => unread?.close(name, hasFailed),
      watch: (name, record, isListed) => unread?.watch(name, record, isListed),
      inspect: (name, content) => checkRawRecord(report, { old, entry }, name, content),
      visit,
    }),
    options: entry.options ?? {},
    serverRules: importer?.serverRules?.(server.version),
    backendUuid: old.backendUuid,
    write: async (path, parameters) => {
      local.checkWrite(path);
      const isWritten = await (onlyGrants(entry, path) ? attempt : attemptRestriction)(
        report,
        `${entry.path}${path}`,
        async () => {
          const { warnings } = await core.request("update", entry.path + path, parameters);
          for (const field of ignoredParameters(warnings)) unread?.ignored(field, parameters[field]);
        },
      );
      rejected = isWritten ? undefined : path;
      hasFailed = !isWritten;
      if (core.takeOverwritten(wasImported, isDerived)) report.overwritten(entry.path + path);
    },
    change: async (work, path) => {
      local.checkWrite(path);
      if (path !== rejected) rejected = undefined;
      const result = await changeStorage(core, entry, work);
      if (core.takeOverwritten(wasImported, isDerived)) report.overwritten(entry.path + (path ?? ""));
      return result;
    },
    imported(kind, count) {
      if (rejected === undefined) report.imported(kind, count);
      rejected = undefined;
    },
    removed: (kind, count) => report.removed(kind, count),
    warning: (path, difference) => report.warning(`${core.namespacePath}${entry.path}${path}: ${difference}`),
    canName: (path) => {
      const fault = faultInName(path);
      if (fault) report.skipped(entry.path + path, `${fault}: copy it to another name on the old server`);
      return !fault;
    },
    skipped: (what, reason) => {
      hasFailed = true;
      report.skipped(`${what} in ${entry.path}`, reason);
    },
    stop: (path, reason) => report.restrictionLost(entry.path + path, reason),
  };
}

/** The error that clients would get. */
function faultInName(path: string): string | undefined {
  try {
    canonicalPath(encodeURIComponent(path));
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
