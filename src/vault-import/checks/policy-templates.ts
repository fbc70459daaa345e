// Coffer drops a templated rule if the caller's value has a wildcard or a disallowed slash, or is from an
// alias or group membership that is not imported. The old server may apply that rule or deny the caller, so
// the import stops if the rule restricts an entity with such a value, or with a name that it had to change.
import type { Entity } from "#core/identity/entity.ts";
import { IdentityTemplates } from "#core/identity/identity-templates.ts";
import type { TemplateContext } from "#core/model/caller-identity.ts";
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { DENY } from "#core/policies/capability-set.ts";
import { isUnknownTemplate, renderTemplate } from "#core/policies/document/path-template.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { GroupGraph } from "../content/deleted-identities.ts";
import {
  type IdentityImportOptions,
  storedGroups,
  storedIdentities,
  substituteName,
} from "../content/imported-identity.ts";
import { POLICIES } from "../content/imported-settings.ts";
import { isVaultPolicy } from "../content/vault-policies.ts";
import { EntityPolicies } from "./entity-policies.ts";
import { oldPolicies, rulesIn, rulesOf } from "./policy-index.ts";
import { isSameRule, restricts, treatsAlike } from "./policy-reach.ts";

interface TemplatedRule {
  readonly policy: string;
  readonly rule: Rule;
  readonly allowsSlashes: boolean;
}

const ONE_ENTITY = /^identity\/entity\/name\/[^+]/;
const NAME_TAKEN = "another entity already has its name: rename one of them";
const VALUE_UNUSED =
  "Coffer does not use its value for the template, such as one with *, + or /, or from a skipped auth method or group membership: change the value or the rule on the old server";

export async function checkPolicyTemplates(options: IdentityImportOptions): Promise<void> {
  const { core, vault, report, mounts, prefix } = options;
  if (!(await vault.hasChanged(POLICIES.folder, `${prefix}packer/`, "auth/"))) return;
  await checkEntityPaths(options);
  const templated = await templatedRules(options);
  if (templated.length === 0) return;
  const named = templated.filter(usesEntityName);
  const graph = new GroupGraph(await storedGroups(options), []);
  const policies = await EntityPolicies.of(vault);
  // One entity per policy keeps the plan short.
  const reported = new Set<string>();
  for await (const entity of storedIdentities({ ...options, withAllAliases: true })) {
    const groups = graph.groupsOf(entity.id);
    const aliases = entity.aliases.filter(({ mountAccessor }) => mounts.has(mountAccessor));
    const values = {
      old: new IdentityTemplates(entity, groups),
      imported: new IdentityTemplates({ ...entity, aliases }, graph.importedGroupsOf(entity)),
    };
    const misnamed = await rulesAfterRename(options, entity, named);
    const dropped = templated.filter((one) => misnamed.includes(one) || isDropped(one, values));
    if (dropped.length === 0) continue;
    const held = await policies.possibleFor(entity, groups);
    const reachable = rulesIn(await oldPolicies(vault), held);
    for (const { policy, rule } of dropped) {
      if (!held.has(policy) || reported.has(policy)) continue;
      if (!restricts(rule, reachable)) continue;
      reported.add(policy);
      const reason = misnamed.some((one) => one.rule === rule) ? NAME_TAKEN : VALUE_UNUSED;
      report.obstacle(
        `line ${rule.line} of the policy ${core.namespacePath}${policy} might not restrict the entity ${entity.name}, because ${reason}, then import again`,
      );
    }
  }
}

/** After a rename, a rule for one entity's path would apply to the entity that has the name instead. */
async function checkEntityPaths(options: IdentityImportOptions): Promise<void> {
  const { core, vault, report } = options;
  const byPolicy = new Map<string, Rule[]>();
  for (const [policy, all] of await oldPolicies(vault)) {
    const rules = all.filter(
      ({ pattern }) => !pattern.isTemplate && ONE_ENTITY.test(String(pattern.parts[0])),
    );
    if (rules.length > 0) byPolicy.set(policy, rules);
  }
  if (byPolicy.size === 0) return;
  for await (const entity of storedIdentities(options)) {
    if (!(await isRenamed(options, entity))) continue;
    const [from, to] = [entity.name, substituteName(entity)];
    for (const [policy, rules] of byPolicy)
      if (!treatsAlike(rules, `identity/entity/name/${from}/`, `identity/entity/name/${to}/`))
        report.obstacle(
          `the policy ${core.namespacePath}${policy} has a rule for the entity ${from}, but ${NAME_TAKEN}, then import again`,
        );
  }
}

function usesEntityName({ rule }: TemplatedRule): boolean {
  return rule.pattern.parts.some(
    (part) => typeof part !== "string" && part.of === "entity" && part.field === "name",
  );
}

/** These rules if the import has renamed the entity; otherwise none. */
async function rulesAfterRename(
  options: IdentityImportOptions,
  entity: Entity,
  rules: readonly TemplatedRule[],
): Promise<readonly TemplatedRule[]> {
  return rules.length > 0 && (await isRenamed(options, entity)) ? rules : [];
}

async function isRenamed({ core }: IdentityImportOptions, entity: Entity): Promise<boolean> {
  const { result: imported } = await core.run((transaction) =>
    core.parts.identity.records(transaction, core.namespace).entities.byId(entity.id),
  );
  return imported?.name === substituteName(entity);
}

async function templatedRules({ vault, report }: IdentityImportOptions): Promise<TemplatedRule[]> {
  // These only let callers read their own entity.
  const builtIn = rulesOf(DEFAULT_POLICY_TEXT);
  const found: TemplatedRule[] = [];
  for (const [policy, rules] of await oldPolicies(vault)) {
    const stored = vault.json(POLICIES.folder + policy) ?? {};
    if (isVaultPolicy(policy, stored) || !String(stored.Raw).includes("{{")) continue;
    if (stored.AllowWildcardsInIdentityTemplates && (await vault.hasChanged(POLICIES.folder + policy)))
      report.skipped(
        `allow_wildcards_in_identity_templates of the policy ${policy}`,
        "a template value with * or + grants nothing in Coffer",
      );
    const allowsSlashes = stored.AllowSlashesInIdentityTemplates !== false;
    for (const rule of rules)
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
  const hasValues = parts.every(
    (part) => typeof part === "string" || (!isUnknownTemplate(part) && old.valueOf(part)),
  );
  return hasValues && renderTemplate(parts, imported, allowsSlashes) === undefined;
}
