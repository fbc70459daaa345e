import { givesPolicy } from "#core/tokens/token-policies.ts";
import { NEW_ROLE, type TokenRole } from "#core/tokens/token-roles.ts";
import { resolvePolicyName } from "#sdk/logical/policy-names.ts";
import { listOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { jsonOf, type StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import { type ImportPart, readData } from "../content/import-part.ts";
import { type IdentityImportOptions, storedGroups, storedIdentities } from "../content/imported-identity.ts";
import { POLICIES } from "../content/imported-settings.ts";
import { isVaultPolicy } from "../content/vault-policies.ts";
import { oldPolicies, presentNames, rulesIn } from "./policy-index.ts";
import { restricts } from "./policy-reach.ts";

type Options = Omit<IdentityImportOptions, "prefix">;

export const TOKEN_ROLES = "sys/token/roles/";

/** Any list of policies but a token role's denylist. GitHub's mappings store theirs as `value`. */
const GRANTING = /^(?!disallowed).*policies$|^value$/i;

/** Names of the policies that this cluster has and the old server does not. */
export async function ownPolicies(part: ImportPart): Promise<string[]> {
  const present = await presentNames(part);
  return present.filter((name) => name !== "default" && !part.vault.bytes(POLICIES.folder + name));
}

/** Call after the policies are imported. */
export async function checkPolicyNames(options: Options, copied: readonly CopiedMount[]): Promise<void> {
  const { core, vault, report } = options;
  const own = new Set(await ownPolicies(options));
  const named = await namedAmong(own, options, copied);
  // If the last import already had the name, its policy was created here deliberately.
  const known = vault.before
    ? await namedAmong(named, { ...options, vault: vault.before }, copied)
    : new Set();
  for (const name of named.difference(known))
    report.obstacle(
      `tokens, roles, users, entities or groups of the old server name the policy ${core.namespacePath}${name}, which only this cluster has, and would get its access: ${report.login.adviceOnPolicy(core.namespacePath + name, "rename it in this cluster, then import again")}`,
    );
  await checkTokenRoles(options, own.difference(named));
  await checkDeletedPolicies(options, copied);
}

/** A glob or a denylist lets a token role issue policies that it does not name. */
async function checkTokenRoles({ core, vault, report }: Options, own: ReadonlySet<string>): Promise<void> {
  for await (const { name: role, isGone } of vault.changes(TOKEN_ROLES)) {
    if (isGone) continue;
    const [now, before] = [roleOf(vault, role), roleOf(vault.before, role)];
    for (const name of own)
      if (
        givesPolicy(now, name) &&
        !givesPolicy(before, name) &&
        !report.login.hasPolicy(core.namespacePath + name)
      )
        report.obstacle(
          `the token role ${role} could issue the policy ${core.namespacePath}${name}, which only this cluster has: add the policy to the role's disallowed_policies on the old server, or delete it in this cluster, then import again`,
        );
  }
}

/**
 * New `disallowed_policies` by token role. The caller cannot delete a policy of their own login, so roles
 * that could issue it disallow it instead, also in later imports. Call before the roles are imported.
 */
export async function extendedDenylists(part: ImportPart): Promise<Map<string, string[]>> {
  const { core, vault, report } = part;
  const own = await ownPolicies(part);
  const lists = new Map<string, string[]>();
  for await (const { name: role } of vault.changes(TOKEN_ROLES)) {
    const [now, before] = [roleOf(vault, role), roleOf(vault.before, role)];
    const issued = own.filter((name) => givesPolicy(now, name));
    if (issued.length === 0) continue;
    const present = (await readData(core, `auth/token/roles/${role}`)) as
      | { disallowed_policies?: string[] }
      | undefined;
    const added = issued.filter((name) =>
      givesPolicy(before, name)
        ? (present?.disallowed_policies?.includes(name) ?? true)
        : report.login.hasPolicy(core.namespacePath + name),
    );
    if (added.length === 0) continue;
    lists.set(role, [...now.disallowedPolicies, ...added]);
    report.warning(
      `the token role ${core.namespacePath}${role} also disallows this cluster's own policies: ${added.join(", ")}`,
    );
  }
  return lists;
}

function roleOf(vault: StoredVault | undefined, name: string): TokenRole {
  const stored = vault?.json(TOKEN_ROLES + name) ?? {};
  return {
    ...NEW_ROLE,
    name,
    allowedPolicies: listOf(stored.allowed_policies),
    allowedPoliciesGlob: listOf(stored.allowed_policies_glob),
    disallowedPolicies: listOf(stored.disallowed_policies),
    disallowedPoliciesGlob: listOf(stored.disallowed_policies_glob),
  };
}

async function checkDeletedPolicies(options: Options, copied: readonly CopiedMount[]): Promise<void> {
  const { core, vault, report } = options;
  if (!vault.isIncremental) return;
  const deleted = await deletedRestrictions(options);
  if (deleted.size === 0) return;
  // A changed policy or group can grant more to a holder whose own record is unchanged.
  const identity = copied.filter(({ old }) => old.entry.type === "identity");
  const mayGrant = await vault.hasChanged(
    POLICIES.folder,
    ...identity.map(({ old }) => `${old.prefix}packer/`),
  );
  const named = await namedAmong(deleted, { ...options, vault: mayGrant ? vault.whole : vault }, copied);
  for (const name of named)
    report.obstacle(
      `the policy ${core.namespacePath}${name} was deleted in this cluster, but may restrict tokens, roles, users, entities or groups of the old server: write it again in this cluster, import, and then delete it`,
    );
}

/** Policies of the last import that only the old server still has, and that may restrict their holders. */
async function deletedRestrictions(part: ImportPart): Promise<Set<string>> {
  const policies = await oldPolicies(part.vault);
  const present = new Set(await presentNames(part));
  const inForce = [...policies.keys()].filter((name) => {
    const stored = part.vault.json(POLICIES.folder + name);
    const expiresAtMs = timeMsOf(stored?.Expiration);
    const isExpired = expiresAtMs > 0 && expiresAtMs <= part.core.thread.clock.wallMs();
    return !isExpired && !isVaultPolicy(name, stored);
  });
  const all = rulesIn(policies, inForce);
  const missing = inForce.filter((name) => !present.has(name));
  return new Set(missing.filter((name) => policies.get(name)?.some((rule) => restricts(rule, all))));
}

async function namedAmong(
  wanted: ReadonlySet<string>,
  options: Options,
  copied: readonly CopiedMount[],
): Promise<Set<string>> {
  const found = new Set<string>();
  if (wanted.size === 0) return found;
  for await (const policies of policyLists(options, copied))
    for (const name of policies.map(resolvePolicyName)) if (wanted.has(name)) found.add(name);
  return found;
}

async function* policyLists(
  options: Options,
  copied: readonly CopiedMount[],
): AsyncGenerator<readonly string[]> {
  yield* listsBelow(options.vault, "sys/token/id/");
  yield* listsBelow(options.vault, TOKEN_ROLES);
  for (const { old } of copied) {
    if (old.entry.kind === "auth" && old.entry.type !== "token") yield* listsBelow(options.vault, old.prefix);
    if (old.entry.type !== "identity") continue;
    const identity = { ...options, prefix: old.prefix };
    if (!(await options.vault.hasChanged(`${old.prefix}packer/`))) continue;
    for (const { group } of await storedGroups(identity)) yield group.policies;
    for await (const { policies } of storedIdentities(identity)) yield policies;
  }
}

/** The policies that changed records below the prefix name. */
export async function* listsBelow(vault: StoredVault, prefix: string): AsyncGenerator<readonly string[]> {
  for await (const { value, isGone } of vault.changedEntries(prefix)) {
    if (isGone) continue;
    for (const [field, list] of Object.entries(recordIn(value)))
      if (GRANTING.test(field)) yield [list ?? []].flat().flatMap((names) => String(names).split(","));
  }
}

export function recordIn(value: Uint8Array): object {
  try {
    return jsonOf(value) ?? {};
  } catch {
    // Salts and plugins' entries need not be JSON.
    return {};
  }
}
