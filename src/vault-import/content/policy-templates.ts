// Coffer drops a templated rule if the caller's value has a wildcard or a disallowed slash, or is from an
// alias that is not imported. The old server may apply that rule or deny the caller, so the import stops if
// the rule restricts an entity with such a value.
import type { Entity } from "#core/identity/entity.ts";
import { IdentityTemplates } from "#core/identity/identity-templates.ts";
import type { TemplateContext } from "#core/model/caller-identity.ts";
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { DENY } from "#core/policies/capability-set.ts";
import { renderTemplate } from "#core/policies/document/path-template.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { GroupGraph } from "./deleted-identities.ts";
import { type IdentityImportOptions, storedGroups, storedIdentities } from "./imported-identity.ts";
import { vaultMounts } from "./imported-mounts.ts";
import { POLICIES } from "./imported-settings.ts";
import { policiesOfMethods } from "./login-restrictions.ts";
import { rulesOf } from "./policy-paths.ts";
import { isExplicitRestriction, isSameRule, mayOverride } from "./policy-reach.ts";

interface TemplatedRule {
  readonly policy: string;
  readonly rule: Rule;
  readonly allowsSlashes: boolean;
}

export async function checkPolicyTemplates(options: IdentityImportOptions): Promise<void> {
  const { core, vault, report, mounts, prefix } = options;
  if (!(await vault.hasChanged(POLICIES.folder, `${prefix}packer/`, "auth/"))) return;
  const templated = await templatedRules(options);
  if (templated.length === 0) return;
  const graph = new GroupGraph(await storedGroups(options), []);
  const policiesOfLogins = await loginPolicies(options);
  const parsed = new Map<string, readonly Rule[]>();
  const rulesIn = (policy: string) =>
    parsed.getOrInsertComputed(policy, () => rulesOf(vault.json(POLICIES.folder + policy)?.Raw));
  // One entity per policy keeps the plan short.
  const reported = new Set<string>();
  for await (const entity of storedIdentities({ ...options, withAllAliases: true })) {
    const groups = graph.groupsOf(entity.id);
    const aliases = entity.aliases.filter(({ mountAccessor }) => mounts.has(mountAccessor));
    const values = {
      old: new IdentityTemplates(entity, groups),
      imported: new IdentityTemplates({ ...entity, aliases }, groups),
    };
    const dropped = templated.filter((one) => isDropped(one, values));
    if (dropped.length === 0) continue;
    const own = [entity, ...groups].flatMap(({ policies }) => policies.map((name) => name.toLowerCase()));
    const held = new Set([DEFAULT_POLICY, ...own, ...(await policiesOfLogins(entity))]);
    const reachable = [...held].flatMap(rulesIn);
    for (const { policy, rule } of dropped) {
      if (!held.has(policy) || reported.has(policy)) continue;
      if (!isExplicitRestriction(rule) && !mayOverride(rule, reachable)) continue;
      reported.add(policy);
      report.obstacle(
        `line ${rule.line} of the policy ${core.namespacePath}${policy} might not restrict the entity ${entity.name}, because Coffer does not use its value for the template, such as one with *, + or /, or from a skipped auth method: change the value or the rule on the old server, then import again`,
      );
    }
  }
}

async function templatedRules({ vault, report }: IdentityImportOptions): Promise<TemplatedRule[]> {
  // These only let callers read their own entity.
  const builtIn = rulesOf(DEFAULT_POLICY_TEXT);
  const found: TemplatedRule[] = [];
  for await (const policy of vault.names(POLICIES.folder)) {
    const stored = vault.json(POLICIES.folder + policy) ?? {};
    if (POLICIES.builtIn?.has(policy) || !String(stored.Raw).includes("{{")) continue;
    if (stored.AllowWildcardsInIdentityTemplates && (await vault.hasChanged(POLICIES.folder + policy)))
      report.left(
        `allow_wildcards_in_identity_templates of the policy ${policy}`,
        "a template value with * or + grants nothing in Coffer",
      );
    const allowsSlashes = stored.AllowSlashesInIdentityTemplates !== false;
    for (const rule of rulesOf(stored.Raw))
      if (rule.pattern.isTemplate && !builtIn.some((other) => isSameRule(rule, other)))
        found.push({ policy, rule, allowsSlashes });
  }
  return found;
}

function isDropped(
  { rule, allowsSlashes }: TemplatedRule,
  { old, imported }: Readonly<Record<"old" | "imported", TemplateContext>>,
): boolean {
  // Without a usable value, such a rule denies the paths of all values.
  if (rule.capabilities === DENY && allowsSlashes) return false;
  const { parts } = rule.pattern;
  // The old server also drops a rule whose value is missing.
  const hasValues = parts.every((part) => typeof part === "string" || old.valueOf(part));
  return hasValues && renderTemplate(parts, imported, allowsSlashes) === undefined;
}

/** The policies that an entity may get from the auth methods of its aliases, or from a token role. */
async function loginPolicies({ vault }: IdentityImportOptions) {
  // Includes skipped auth methods, because their tokens are imported.
  const all = await vaultMounts(vault);
  const byAccessor = new Map<string, Promise<ReadonlySet<string>>>();
  const ofMethod = (accessor: string) => {
    const mounts = all.filter(({ entry }) => entry.accessor === accessor);
    const stored = mounts.map((old) => ({
      entry: old.entry,
      old: old.entry.type.endsWith("token") ? { ...old, prefix: "sys/token/roles/" } : old,
    }));
    return policiesOfMethods(vault, stored);
  };
  return async ({ aliases }: Entity): Promise<string[]> => {
    const lists = aliases.map(({ mountAccessor }) => byAccessor.getOrInsertComputed(mountAccessor, ofMethod));
    return (await Promise.all(lists)).flatMap((names) => [...names]);
  };
}
