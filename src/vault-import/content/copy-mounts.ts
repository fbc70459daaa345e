// Adds the mounts of a Vault, and follows what it has disabled, moved or tuned since the last import.
import type { StagedCore } from "#backup/staging/staged-core.ts";
import { mountAccessorKey } from "#core/mounts/write-mount.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { commandLine, shellWord } from "#lib/base/shell-word.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type ImportChoice, requireKnown } from "../import-choice.ts";
import type { ImportReport } from "../import-report.ts";
import type { FormerMounts } from "./former-mounts.ts";
import { failureOf } from "./import-part.ts";
import { forgetLeasesOf } from "./imported-leases.ts";
import { adoptAccessor, pathConflict, type VaultMount, writeImportedMount } from "./imported-mounts.ts";
import { removeEmptyMount, reportLostWrites, reportReplacement } from "./replaced-mounts.ts";

export interface CopiedMount {
  readonly old: VaultMount;
  readonly entry: MountEntry;
  /** The operator's choice for the data that the mount already has. Absent: the import merges it. */
  readonly presentData?: "replace" | "keep" | undefined;
}

/** Mounts that every cluster has from initialization. */
export const BUILT_IN = new Set(["system", "identity", "cubbyhole", "token"]);

/** Engines that do the same here but have different paths, so they cannot take over the mount. */
const INSTEAD: Readonly<Record<string, string>> = {
  ad: ": use the ldap secrets engine with schema=ad, which has different paths",
};

interface Options {
  readonly core: StagedCore;
  readonly vault: StoredVault;
  readonly former: FormerMounts;
  readonly report: ImportReport;
}

export async function copyMounts(
  options: Options,
  mounts: readonly VaultMount[],
  choice: ImportChoice,
): Promise<CopiedMount[]> {
  const { former } = options;
  const isWhole = choice.only.length === 0;
  requireKnown(
    choice,
    mounts.filter(({ entry: { type } }) => !BUILT_IN.has(type)),
  );
  // First, because other mounts may take over their paths.
  for (const gone of former.without(mounts)) await removeMount(options, gone.entry);
  await followMoves(options, mounts, choice);
  const copied: CopiedMount[] = [];
  for (const old of mounts) {
    if (!isWhole && !choice.only.includes(old.entry.path)) continue;
    const one = await (BUILT_IN.has(old.entry.type)
      ? adopt(options, old)
      : importMount(options, old, choice));
    if (one) copied.push(one);
  }
  if (!isWhole && copied.length === 0) options.report.obstacle("none of the mounts in -only can be imported");
  return copied;
}

async function adopt(options: Options, old: VaultMount): Promise<CopiedMount | undefined> {
  const entry = await adoptMount(options, old.entry);
  return entry && { old, entry };
}

/** A mount that was imported before is merged only if the last full import is the base of its data. */
async function importMount(
  options: Options,
  old: VaultMount,
  choice: ImportChoice,
): Promise<CopiedMount | undefined> {
  const { core, former, report } = options;
  const { path } = old.entry;
  const { result: present } = await core.run((transaction) => mountOf(core, transaction, old.entry));
  if (present?.isClosing || present?.isMoving) return busyMount(options, old, present);
  const presentData = present && (["replace", "keep"] as const).find((one) => choice[one].includes(path));
  if (present && !presentData && !hasBase(options, present)) {
    const keeping = choice.only.length === 0 ? `-keep=${shellWord(path)}` : "omit it from -only";
    const advice = adviceFor(core, path, `, or ${keeping} to keep that data`);
    report.obstacle(`${core.namespacePath}${path} was imported before and cannot be merged: ${advice}`);
    return { old, entry: present, presentData: "keep" };
  }
  if (present && presentData === "keep")
    return { old, entry: await keepMount(options, present), presentData };
  if (present && !presentData && (await isBlockedByUpgrade(options, present, old))) return undefined;
  if (present && !presentData && former.hasTable(old.entry)) return { old, entry: present };
  if (present && presentData) await reportReplacement(options, present);
  if (!present && mayReplaceEmpty(options, path, choice)) await removeEmptyMount(options, old.entry);
  const entry = await copyMount(options, old.entry, present, choice);
  return entry && { old, entry, presentData };
}

/** This cluster's policies for the path will apply to the imported data, which `-allow-merge` confirms. */
function mayReplaceEmpty(
  { vault }: Options,
  path: string,
  { allowsMerge, only, renamed }: ImportChoice,
): boolean {
  return allowsMerge && !vault.before && only.length === 0 && !renamed.has(path);
}

/** The mount serves no requests until its leases are revoked, which waits for the release. */
function busyMount(
  { core, former, report }: Options,
  old: VaultMount,
  present: MountEntry,
): CopiedMount | undefined {
  const path = core.namespacePath + present.path;
  if (present.isClosing && former.isIncremental) {
    report.skipped(
      `the secrets engine ${old.entry.path} (${old.entry.type})`,
      "it was disabled in this cluster",
    );
    return undefined;
  }
  const revoke = commandLine(
    "vault lease revoke -force -prefix",
    { namespace: core.namespacePath },
    present.path,
  );
  report.obstacle(
    present.isClosing
      ? `${path} is still being disabled in this cluster: discard its leases with "${revoke}", then import again`
      : `${path} is being moved in this cluster: import again when sys/remount/status reports a result`,
  );
  return { old, entry: present, presentData: "keep" };
}

/** `replace` and `keep` name only mounts of the root namespace. */
function adviceFor({ namespacePath }: StagedCore, path: string, alternative = ""): string {
  return namespacePath === ""
    ? `add -replace=${shellWord(path)} to replace all of its data in this cluster${alternative}`
    : "disable the mount in this cluster, which deletes its data, then import without -since";
}

function hasBase({ core, former }: Options, present: MountEntry): boolean {
  const last = former.get(present);
  if (!last || present.lacksImportBase) return false;
  // Only a move or a recovery rewrites the accessor, and a recovered mount may be older than the last import.
  return (
    present.path !== last.path || !core.isChangedHere(mountAccessorKey(core.namespace, present.accessor))
  );
}

async function keepMount({ core, report }: Options, present: MountEntry): Promise<MountEntry> {
  report.skipped(`the data and tuning of ${present.path}`, "this cluster keeps its own (-keep)");
  const entry = { ...present, lacksImportBase: true };
  await core.run((transaction) => core.parts.mounts.change(transaction, core.namespace, entry));
  return entry;
}

async function adoptMount(options: Options, old: MountEntry): Promise<MountEntry | undefined> {
  const { core, former } = options;
  const present = core.parts.mounts.at(core.namespace, old.path);
  if (former.hasTable(old)) return present;
  // Only the configuration of a built-in mount is imported.
  const last = former.get(old) ?? old;
  if (present) listTuning(options, { ...last, config: present.config }, { ...last, config: old.config });
  // The cache has the previous accessor until its next refresh.
  return (await core.run((transaction) => adoptAccessor(transaction, old))).result;
}

/** Lists tuning in this cluster that the old server's replaces. */
function listTuning({ former, report }: Options, present: MountEntry, old: MountEntry): void {
  const last = former.get(old);
  const hasTtls = present.config.maxTtlSeconds + present.config.defaultTtlSeconds > 0;
  const isTuned = last ? tuningOf(last) !== tuningOf(present) : !BUILT_IN.has(old.type) || hasTtls;
  if (isTuned && tuningOf(present) !== tuningOf(old)) report.overwritten(`the tuning of ${present.path}`);
}

function tuningOf({ description, options, config }: MountEntry): string {
  return JSON.stringify([description, options, config]);
}

/** `undefined`: it is not imported. */
async function copyMount(
  options: Options,
  old: MountEntry,
  present: MountEntry | undefined,
  { only, renamed, replace }: ImportChoice,
): Promise<MountEntry | undefined> {
  const { core, former, report } = options;
  const { path, kind, type } = old;
  const entry: MountEntry = {
    ...old,
    path: renamed.get(path) ?? present?.path ?? path,
    ...(only.length > 0 && { lacksImportBase: true }),
  };
  if (present) listTuning(options, present, old);
  if (present && entry.path !== path && !renamed.has(path))
    report.warning(
      `the old server's mount ${core.namespacePath}${path} stays at ${entry.path} in this cluster`,
    );
  const wasThere = former.isIncremental && former.get(old) !== undefined;
  const problem = await problemOf(options, entry, { present, wasThere });
  if (kind === "auth" && wasThere && !present)
    report.warning(
      `${core.namespacePath}${path} is not imported, but the tokens that the old server has issued through it since the last import are: to exclude them, disable it there too`,
    );
  const { result: isRemoving } = await core.run((transaction) =>
    core.parts.removal.isPending(transaction, old),
  );
  if (problem === undefined && isRemoving)
    report.obstacle(
      `${core.namespacePath}${path} is still being disabled in this cluster: import again when that has finished. If the old server moved this mount from another namespace, first disable it at its former path in this cluster`,
    );
  else if (problem === undefined) report.imported(kind === "auth" ? "auth methods" : "secrets engines");
  // Otherwise the next import would treat the skipped changes as imported.
  else if (present && only.length === 0)
    report.obstacle(`${core.namespacePath}${path} cannot be imported again: ${problem}`);
  else if (replace.includes(path)) report.obstacle(`${path} cannot be replaced: ${problem}`);
  else
    report.skipped(
      `${kind === "auth" ? "the auth method" : "the secrets engine"} ${path} (${type})`,
      problem,
    );
  return problem === undefined ? entry : undefined;
}

/** Data of one KV version cannot be merged into that of another. Reports the obstacle. */
async function isBlockedByUpgrade(
  { core, vault, former, report }: Options,
  present: MountEntry,
  { entry: old, prefix }: VaultMount,
): Promise<boolean> {
  const versionOf = ({ options }: MountEntry): string => String(options?.version || "1");
  if (old.type !== "kv" || versionOf(present) === versionOf(former.get(old) ?? old)) return false;
  if (former.hasTable(old) && !(await vault.hasChanged(prefix))) return false;
  report.obstacle(
    `${core.namespacePath}${present.path} is KV version ${versionOf(present)} in this cluster, so the old server's data cannot be merged into it: ${adviceFor(core, old.path)}`,
  );
  return true;
}

/** Writes the mount. @returns why it cannot be imported, if so */
async function problemOf(
  { core, report }: Options,
  entry: MountEntry,
  { present, wasThere }: { readonly present: MountEntry | undefined; readonly wasThere: boolean },
): Promise<string | undefined> {
  if (!core.parts.mounts.engineOfMount(entry)?.vaultImport)
    return `Coffer does not support ${entry.type}${INSTEAD[entry.type] ?? ""}`;
  if (present && present.path !== entry.path) return `it already exists at ${present.path}`;
  const { result } = await core.run(async (transaction) => {
    const conflict = await pathConflict(transaction, entry, report.login);
    if (conflict !== undefined) return conflict;
    if (wasThere && !present)
      return "it was removed in this cluster, or was not part of the last import: run a full import";
    writeImportedMount(transaction, entry);
    return undefined;
  });
  return result;
}

/** The mount from an earlier import, at whatever path it is now. */
export function mountOf(core: StagedCore, transaction: Transaction, old: MountEntry): MountEntry | undefined {
  const found = core.parts.mounts.byAccessor(transaction, core.namespace, old.accessor);
  return found?.uuid === old.uuid ? found : undefined;
}

/** The old server has disabled it since the last import. */
async function removeMount({ core, report }: Options, old: MountEntry): Promise<void> {
  const { result: present } = await core.run((transaction) => mountOf(core, transaction, old));
  if (!present || present.isClosing) return;
  if (present.lacksImportBase)
    return report.warning(
      `the old server has disabled ${core.namespacePath}${old.path}, but it stays enabled in this cluster, which imported it with -only or -keep`,
    );
  await reportLostWrites({ core, report }, present);
  await forgetLeasesOf({ core, report }, present);
  await core.run((transaction) =>
    core.parts.removal.beginWithoutLeases(transaction, core.namespace, present),
  );
  report.removed(`${old.kind === "auth" ? "auth method" : "secrets engine"} ${old.path}`);
}

/** Moves the mounts that the old server has moved since the last import. */
async function followMoves(
  options: Options,
  mounts: readonly VaultMount[],
  { renamed }: ImportChoice,
): Promise<void> {
  const { core, former, report } = options;
  const move = async (entry: MountEntry, to: string): Promise<MountEntry> =>
    (await core.run((transaction) => core.parts.mounts.move(transaction, core.namespace, entry, to))).result;
  const parked: { entry: MountEntry; from: string; to: string }[] = [];
  for (const { entry: old } of mounts) {
    const last = former.get(old);
    if (!last || last.path === old.path) continue;
    const { result: present } = await core.run((transaction) => mountOf(core, transaction, old));
    const to = renamed.get(old.path) ?? old.path;
    if (!present || present.path === to || present.lacksImportBase) continue;
    if (present.path !== last.path) report.overwritten(`the path of ${present.path}`);
    await forgetLeasesOf(options, present);
    // Through a temporary path, because two mounts may have swapped theirs.
    const entry = await move(present, `${old.kind === "auth" ? "auth/" : ""}${old.uuid}/`);
    parked.push({ entry, from: core.namespacePath + present.path, to });
  }
  for (const { entry, from, to } of parked) {
    const change = `the old server has moved ${from} to ${core.namespacePath}${to}`;
    const failure = await failureOf(async () => void (await move(entry, to)));
    if (failure === undefined) report.warning(`${change}, and this import moves it too`);
    else report.obstacle(`${change} (${failure}): free that path in this cluster, then import again`);
  }
}
