// The old server's policies and token roles may name entities, groups and aliases that it does not have. The
// import stops if this cluster has one of such a name, because the old server's clients would reach it.
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import { matchesAtEnds } from "#lib/base/glob.ts";
import { listOf } from "#sdk/vault-format/values.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type IdentityImportOptions, storedGroups, storedIdentities } from "../content/imported-identity.ts";
import type { Named } from "../content/local-identities.ts";
import { changedPolicies, type RulesByName } from "./policy-index.ts";
import { TOKEN_ROLES } from "./policy-names.ts";
import { grantsByName, grantsBySomeName } from "./policy-reach.ts";

/** Both can be larger than memory. */
interface NamedKind {
  present(records: IdentityRecords, options: IdentityImportOptions): AsyncIterable<Named>;
  imported(options: IdentityImportOptions): AsyncIterable<Named>;
}

const GROUPS: NamedKind = {
  present: (records) => records.groups.all(),
  async *imported(options) {
    for (const { group } of await storedGroups(options)) yield group;
  },
};

const ENTITIES: NamedKind = { present: (records) => records.entities.all(), imported: storedIdentities };

const TOKEN_ALIASES: NamedKind = {
  async *present(records, { core }) {
    const uuid = core.parts.mounts.at(core.namespace, "auth/token/")?.uuid;
    for await (const { aliases } of records.entities.all())
      yield* aliases.filter(({ mountUuid }) => mountUuid === uuid);
  },
  async *imported(options) {
    for await (const { aliases } of storedIdentities(options)) yield* aliases;
  },
};

/** Call after the entities and groups are imported. */
export async function checkIdentityNames(options: IdentityImportOptions): Promise<void> {
  const changed = await changedPolicies(options.vault);
  await checkRules(options, changed, "group", GROUPS);
  await checkRules(options, changed, "entity", ENTITIES);
  await checkRoleAliases(options);
}

async function checkRules(
  options: IdentityImportOptions,
  policies: RulesByName,
  title: string,
  kind: NamedKind,
): Promise<void> {
  const { core, report } = options;
  const folder = `identity/${title}/name/`;
  let own: string[] | undefined;
  for (const [policy, rules] of policies) {
    if (!grantsBySomeName(rules, folder)) continue;
    own ??= await ownNames(options, kind);
    for (const name of own.filter((one) => grantsByName(rules, folder, one)))
      report.obstacle(
        `the policy ${core.namespacePath}${policy} would grant access to this cluster's own ${title} ${name}: rename it in this cluster, then import again`,
      );
  }
}

async function checkRoleAliases(options: IdentityImportOptions): Promise<void> {
  const { core, vault, report } = options;
  let own: string[] | undefined;
  for await (const { name: role } of vault.changes(TOKEN_ROLES)) {
    const added = allowedAliases(vault, role).difference(allowedAliases(vault.before, role));
    if (added.size === 0) continue;
    own ??= await ownNames(options, TOKEN_ALIASES);
    for (const name of own.filter((one) => added.values().some((glob) => matchesAtEnds(glob, one))))
      report.obstacle(
        `allowed_entity_aliases of the token role ${core.namespacePath}${role} matches the alias ${name}, which only this cluster has, and would give tokens the access of its entity: delete the alias, then import again`,
      );
  }
}

function allowedAliases(vault: StoredVault | undefined, role: string): Set<string> {
  const globs = listOf(vault?.json(TOKEN_ROLES + role)?.allowed_entity_aliases);
  return new Set(globs.map((glob) => glob.toLowerCase()));
}

/** In lowercase, since these names are case-insensitive. */
async function ownNames(options: IdentityImportOptions, kind: NamedKind): Promise<string[]> {
  const { core } = options;
  const names = new Map<string, string>();
  await core.run(async (transaction) => {
    const records = core.parts.identity.records(transaction, core.namespace);
    for await (const { id, name } of kind.present(records, options)) names.set(id, name.toLowerCase());
  });
  if (names.size > 0) for await (const { id } of kind.imported(options)) names.delete(id);
  return [...names.values()];
}
