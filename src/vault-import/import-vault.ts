// Converts all data of a Vault into the staged core, kind by kind.

import type { MountEntry } from "#core/state/mount-entry.ts";
import type { NamespaceRecord } from "#core/state/namespace-record.ts";
import { TokenIdHasher } from "#core/tokens/token-id-hasher.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { checkExternalGroups } from "./checks/external-groups.ts";
import { checkForeignMembers } from "./checks/foreign-members.ts";
import { checkIdentityNames } from "./checks/identity-names.ts";
import { warnOfHold, warnOfSharedAccess } from "./checks/live-cluster.ts";
import { checkLoginPaths } from "./checks/login-paths.ts";
import { checkLoginRestrictions } from "./checks/login-restrictions.ts";
import { checkMovedMounts } from "./checks/moved-mounts.ts";
import { checkOidcNames } from "./checks/name-clashes.ts";
import { warnOfNarrowerAccess } from "./checks/narrower-access.ts";
import { checkOwnAccess } from "./checks/own-access.ts";
import type { ImportedNamespace } from "./checks/path-check.ts";
import { checkPolicyNames, extendedDenylists, ownPolicies } from "./checks/policy-names.ts";
import { checkPolicyPaths } from "./checks/policy-paths.ts";
import { checkPolicyTemplates } from "./checks/policy-templates.ts";
import { checkPolicyVerdicts } from "./checks/policy-verdicts.ts";
import { checkPolicyVersions } from "./checks/policy-versions.ts";
import type { OldLimits } from "./checks/server-limits.ts";
import { checkSharedCredentials } from "./checks/shared-credentials.ts";
import { checkTemplatedUris, requireKnownSlashBan } from "./checks/slash-ban.ts";
import { warnOfWiderAccess } from "./checks/wider-access.ts";
import { type CopiedMount, copyMounts } from "./content/copy-mounts.ts";
import { copyNamespaces, folderOf } from "./content/copy-namespaces.ts";
import { fillMount } from "./content/fill-mount.ts";
import { FormerMounts } from "./content/former-mounts.ts";
import type { ImportPart } from "./content/import-part.ts";
import { importApplications } from "./content/imported-applications.ts";
import { importAuditDevices } from "./content/imported-audit.ts";
import { importAuthenticators } from "./content/imported-authenticators.ts";
import { importIdentity } from "./content/imported-identity.ts";
import { importLeases, repeatRevocations } from "./content/imported-leases.ts";
import { importLockouts } from "./content/imported-lockouts.ts";
import { importMfa } from "./content/imported-mfa.ts";
import { listTaintedMounts, vaultMounts } from "./content/imported-mounts.ts";
import { importPlugins } from "./content/imported-plugins.ts";
import { importPasswordPoliciesOf, importPolicies } from "./content/imported-policies.ts";
import { importQuotas } from "./content/imported-quotas.ts";
import { importServerSettings } from "./content/imported-server-settings.ts";
import { importTokenRoles } from "./content/imported-settings.ts";
import {
  importBatchKeys,
  importIdentityTokens,
  importWrappingKey,
  removeIdentityKeys,
} from "./content/imported-signatures.ts";
import { importTokens } from "./content/imported-tokens.ts";
import { isUnknownRelease, type OldServer, oldServerOf } from "./content/old-server.ts";
import { checkSystemData } from "./content/unknown-data.ts";
import { EVERY_MOUNT, type ImportChoice } from "./import-choice.ts";

/** Mounts with their paths on both servers, by the path of their namespace. */
type MountsByNamespace = ReadonlyMap<string, readonly CopiedMount[]>;

export async function importVault(root: ImportPart, choice: ImportChoice, limits?: OldLimits): Promise<void> {
  const { core, vault, report } = root;
  const isWhole = choice.only.length === 0;
  if (choice.skipsUnknown) report.skipUnknown();
  if (vault.before && !vault.isIncremental)
    report.warning(
      "without -since, this import restores the imported mounts, tokens, leases and other items that this cluster has deleted or revoked",
    );
  if (isWhole) await checkOwnAccess(root, choice);
  if (isWhole) await warnOfHold(root);
  const server = { ...(await oldServerOf(vault)), deniesSlashes: limits?.deniesSlashes };
  if (isUnknownRelease(server.version)) report.unknown(`the release ${server.version.name}`);
  const copied = new Map([["", await importMounts(root, server, choice)]]);
  if (!isWhole) return await finishChosen(root, copied.get("") ?? [], choice, server);
  const imported: ImportedNamespace[] = [{ part: root, copied: copied.get("") ?? [] }];
  await importCallers(root, copied.get("") ?? [], []);
  for (const namespace of await copyNamespaces(root)) {
    const part = {
      core: core.in(namespace),
      vault: vault.below(folderOf(namespace)),
      report: root.report.in(namespace),
    };
    const mounts = await importMounts(part, server, EVERY_MOUNT, namespace);
    const above = imported
      .map((one) => one.part)
      .filter((one) => namespace.path.startsWith(one.core.namespacePath));
    await importCallers(part, mounts, above);
    copied.set(namespace.path, mounts);
    imported.push({ part, namespace, copied: mounts });
  }
  await checkPolicyPaths(root, imported);
  await checkForeignMembers(imported);
  await warnOfSharedAccess(root, imported);
  await importCluster(root, copied, imported);
}

async function importMounts(
  part: ImportPart,
  server: OldServer,
  choice: ImportChoice,
  namespace?: NamespaceRecord,
): Promise<CopiedMount[]> {
  const { core, vault, report } = part;
  const former = await FormerMounts.of(vault, namespace);
  const copied = await copyMounts(
    { core, vault, former, report },
    await vaultMounts(vault, namespace),
    choice,
  );
  const isWhole = choice.only.length === 0;
  // Before the mounts are filled: roles may name password policies.
  if (isWhole) await importPolicies(part, server);
  else await importPasswordPoliciesOf(part, copied);
  if (isWhole) await checkPolicyVersions(part, server.version);
  if (isWhole) await requireKnownSlashBan(part, server);
  if (isWhole) await importPlugins(part);
  if (isWhole) await listWorkflows(part);
  if (isWhole) await listTaintedMounts(part);
  for (const one of copied) await fillMount({ ...part, server }, one, former);
  for (const one of copied) await warnOfWiderAccess(part, one);
  await warnOfNarrowerAccess(part, copied, isWhole);
  for (const one of copied) await checkTemplatedUris(part, one, server);
  return copied;
}

async function listWorkflows({ vault, report }: ImportPart): Promise<void> {
  for await (const name of vault.names("workflows/"))
    report.skipped(`the workflow ${name}`, "Coffer does not support OpenBao workflows");
}

/** Imports a namespace's identities, tokens and leases. @param above its ancestors */
async function importCallers(
  part: ImportPart,
  copied: readonly CopiedMount[],
  above: readonly ImportPart[],
): Promise<void> {
  const { core } = part;
  const hasher = new TokenIdHasher(core.thread.cache);
  const common = {
    ...part,
    mounts: new Map(copied.map(({ entry }) => [entry.accessor, entry])),
    engineOf: (entry: MountEntry) => core.parts.mounts.engineOfMount(entry),
    nameOf: (id: Uint8Array) => hasher.nameOf(id),
  };
  const builtIn = (type: string) => copied.find(({ old }) => old.entry.type === type)?.old;
  const identity = builtIn("identity");
  if (identity) {
    await importIdentity({ ...common, prefix: identity.prefix });
    await importAuthenticators(common, identity.prefix);
    await importMfa(common);
    await checkOidcNames(part, identity.prefix);
    // Clients first: a key's write checks their TTLs.
    await importApplications(common, identity.prefix);
    await importIdentityTokens(common, identity.prefix);
    await removeIdentityKeys(common, identity.prefix);
    await checkExternalGroups({ ...common, prefix: identity.prefix });
    await checkPolicyTemplates({ ...common, prefix: identity.prefix });
    await checkIdentityNames({ ...common, prefix: identity.prefix });
  }
  const cubbyhole = builtIn("cubbyhole");
  const cubbyholes = cubbyhole && { prefix: cubbyhole.prefix, uuid: cubbyhole.entry.uuid };
  await importTokens({ ...common, cubbyholes, renamed: (path) => renamedPath(copied, path) });
  const leases = { ...common, above, mountAt: (path: string) => mountAt(copied, path) };
  await importLeases(leases);
  for (const { old, entry } of copied) await repeatRevocations(leases, { entry, oldPath: old.entry.path });
  await importTokenRoles(part, await extendedDenylists(part));
  await importLockouts(part, copied);
  await checkPolicyNames(common, copied);
  await checkPolicyVerdicts(part);
  await checkSystemData(part, identity?.prefix);
}

/** With `only`, everything else is skipped, except for what restricts the chosen mounts. */
async function finishChosen(
  root: ImportPart,
  copied: readonly CopiedMount[],
  choice: ImportChoice,
  server: OldServer,
): Promise<void> {
  await checkSharedCredentials(root, copied, choice);
  await checkLoginRestrictions(root, copied, server);
  await checkLoginPaths(root, copied);
  await checkMovedMounts(root, copied);
  await importLockouts(root, copied);
  await importQuotas(root, (path, namespace) => (namespace === "" ? renamedPath(copied, path) : undefined));
}

/** Imports cluster-wide data. */
async function importCluster(
  root: ImportPart,
  copied: MountsByNamespace,
  imported: readonly ImportedNamespace[],
): Promise<void> {
  const { core, vault } = root;
  await importWrappingKey(root);
  const own: Record<string, string[]> = {};
  for (const { part } of imported) own[part.core.namespace] = await ownPolicies(part);
  await importBatchKeys(root, longestTokenSeconds([...copied.values()].flat()), own);
  await importAuditDevices(root);
  await importServerSettings(root);
  const renamed = (path: string, namespacePath: string) => {
    const mounts = copied.get(namespacePath);
    return mounts && (path === "" ? "" : renamedPath(mounts, path));
  };
  await importQuotas(root, renamed);
  const clusterId = clusterIdOf(vault);
  await core.run((transaction) => core.parts.effectServices.effectsOwner.leaveTo(transaction, clusterId));
}

export function clusterIdOf(vault: StoredVault): string {
  return vault.json("core/cluster/local/info")?.id ?? "another cluster";
}

/** Vault's own limit, unless a login has a longer one. */
const DEFAULT_MAX_SECONDS = 768 * 3600;

function longestTokenSeconds(copied: readonly CopiedMount[]): number {
  return Math.max(DEFAULT_MAX_SECONDS, ...copied.map(({ entry }) => entry.config.maxTtlSeconds));
}

function mountAt(
  copied: readonly CopiedMount[],
  path: string,
): { entry: MountEntry; oldPath: string } | undefined {
  const found = copied.find(({ old }) => path.startsWith(old.entry.path));
  return found && { entry: found.entry, oldPath: found.old.entry.path };
}

/** `undefined`: its mount was not imported. */
function renamedPath(copied: readonly CopiedMount[], path: string): string | undefined {
  const found = mountAt(copied, path);
  return found && found.entry.path + path.slice(found.oldPath.length);
}
