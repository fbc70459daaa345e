// Converts all data of a Vault into the staged core, kind by kind.
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { NamespaceRecord } from "#core/state/namespace-record.ts";
import { TokenIdHasher } from "#core/tokens/token-id-hasher.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type Came, copyMounts } from "./content/copy-mounts.ts";
import { copyNamespaces, folderOf } from "./content/copy-namespaces.ts";
import { fillMount } from "./content/fill-mount.ts";
import { FormerMounts } from "./content/former-mounts.ts";
import type { ImportPart } from "./content/import-part.ts";
import { importApplications } from "./content/imported-applications.ts";
import { importAuditDevices } from "./content/imported-audit.ts";
import { importFactors } from "./content/imported-factors.ts";
import { importIdentity } from "./content/imported-identity.ts";
import { importLeases } from "./content/imported-leases.ts";
import { importLockouts } from "./content/imported-lockouts.ts";
import { vaultMounts } from "./content/imported-mounts.ts";
import { importPlugins } from "./content/imported-plugins.ts";
import { importServerSettings } from "./content/imported-server-settings.ts";
import { importPolicies, importRateLimits, importTokenRoles } from "./content/imported-settings.ts";
import {
  importBatchKeys,
  importIdentityTokens,
  importWrappingKey,
  removeIdentityKeys,
} from "./content/imported-signatures.ts";
import { importTokens } from "./content/imported-tokens.ts";
import { checkLoginRestrictions } from "./content/login-restrictions.ts";
import { checkMovedMounts } from "./content/moved-mounts.ts";
import { checkPolicyNames, ownPolicies } from "./content/policy-names.ts";
import { checkPolicyPaths, type ImportedNamespace } from "./content/policy-paths.ts";
import { checkSharedCredentials } from "./content/shared-credentials.ts";
import { EVERY_MOUNT, type ImportChoice } from "./import-choice.ts";

/** Mounts with their paths on both servers, by the path of their namespace. */
type CameByNamespace = ReadonlyMap<string, readonly Came[]>;

export async function importVault(root: ImportPart, choice: ImportChoice): Promise<void> {
  const { core, vault, report } = root;
  const isWhole = choice.only.length === 0;
  if (vault.before && !vault.isIncremental)
    report.warning(
      "without -since, this import restores the imported mounts, tokens, leases and other items that this cluster has deleted or revoked",
    );
  const came = new Map([["", await importMounts(root, choice)]]);
  if (!isWhole) return await finishChosen(root, came.get("") ?? [], choice);
  const imported: ImportedNamespace[] = [{ part: root, came: came.get("") ?? [] }];
  await importCallers(root, came.get("") ?? []);
  for (const namespace of await copyNamespaces(root)) {
    const part = {
      core: core.in(namespace),
      vault: vault.below(folderOf(namespace)),
      report: root.report.in(namespace),
    };
    const mounts = await importMounts(part, EVERY_MOUNT, namespace);
    await importCallers(part, mounts);
    came.set(namespace.path, mounts);
    imported.push({ part, namespace, came: mounts });
  }
  await checkPolicyPaths(root, imported);
  await importCluster(root, came, imported);
}

async function importMounts(
  part: ImportPart,
  choice: ImportChoice,
  namespace?: NamespaceRecord,
): Promise<Came[]> {
  const { core, vault, report } = part;
  const former = await FormerMounts.of(vault, namespace);
  const came = await copyMounts({ core, vault, former, report }, await vaultMounts(vault, namespace), choice);
  const isWhole = choice.only.length === 0;
  // Before the mounts are filled: roles may name password policies.
  if (isWhole) await importPolicies(part);
  if (isWhole) await importPlugins(part);
  for (const one of came) await fillMount(part, one, former);
  return came;
}

/** Imports a namespace's identities, tokens and leases. */
async function importCallers(part: ImportPart, came: readonly Came[]): Promise<void> {
  const { core } = part;
  const hasher = new TokenIdHasher(core.thread.cache);
  const common = {
    ...part,
    mounts: new Map(came.map(({ entry }) => [entry.accessor, entry])),
    engineOf: (entry: MountEntry) => core.parts.mounts.engineOfMount(entry),
    nameOf: (id: Uint8Array) => hasher.nameOf(id),
  };
  const builtIn = (type: string) => came.find(({ old }) => old.entry.type === type)?.old;
  const identity = builtIn("identity");
  if (identity) {
    await importIdentity({ ...common, prefix: identity.prefix });
    await importFactors(common);
    await importIdentityTokens(common, identity.prefix);
    await importApplications(common, identity.prefix);
    await removeIdentityKeys(common, identity.prefix);
  }
  const cubbyhole = builtIn("cubbyhole");
  const cubbyholes = cubbyhole && { prefix: cubbyhole.prefix, uuid: cubbyhole.entry.uuid };
  await importTokens({ ...common, cubbyholes, renamed: (path) => renamedPath(came, path) });
  await importLeases({ ...common, mountAt: (path) => mountAt(came, path) });
  await importTokenRoles(part);
  await importLockouts(part, came);
  await checkPolicyNames(common, came);
}

/** With `only`, everything else is skipped, except for what restricts the chosen mounts. */
async function finishChosen(root: ImportPart, came: readonly Came[], choice: ImportChoice): Promise<void> {
  await checkSharedCredentials(root, came, choice);
  await checkLoginRestrictions(root, came);
  await checkMovedMounts(root, came);
  await importLockouts(root, came);
  await importRateLimits(root, (path, namespace) => (namespace === "" ? renamedPath(came, path) : undefined));
}

/** Imports cluster-wide data. */
async function importCluster(
  root: ImportPart,
  came: CameByNamespace,
  imported: readonly ImportedNamespace[],
): Promise<void> {
  const { core, vault } = root;
  await importWrappingKey(root);
  const own: Record<string, string[]> = {};
  for (const { part } of imported) own[part.core.namespace] = await ownPolicies(part);
  await importBatchKeys(root, longestTokenSeconds([...came.values()].flat()), own);
  await importAuditDevices(root);
  await importServerSettings(root);
  const renamed = (path: string, namespacePath: string) => {
    const mounts = came.get(namespacePath);
    return mounts && (path === "" ? "" : renamedPath(mounts, path));
  };
  await importRateLimits(root, renamed);
  const clusterId = clusterIdOf(vault);
  await core.run((transaction) => core.parts.effectServices.effectsOwner.leaveTo(transaction, clusterId));
}

export function clusterIdOf(vault: StoredVault): string {
  return vault.json("core/cluster/local/info")?.id ?? "another cluster";
}

/** Vault's own limit, unless a login has a longer one. */
const DEFAULT_MAX_SECONDS = 768 * 3600;

function longestTokenSeconds(came: readonly Came[]): number {
  return Math.max(DEFAULT_MAX_SECONDS, ...came.map(({ entry }) => entry.config.maxTtlSeconds));
}

function mountAt(came: readonly Came[], path: string): { entry: MountEntry; oldPath: string } | undefined {
  const found = came.find(({ old }) => path.startsWith(old.entry.path));
  return found && { entry: found.entry, oldPath: found.old.entry.path };
}

/** `undefined`: its mount was not imported. */
function renamedPath(came: readonly Came[], path: string): string | undefined {
  const found = mountAt(came, path);
  return found && found.entry.path + path.slice(found.oldPath.length);
}
