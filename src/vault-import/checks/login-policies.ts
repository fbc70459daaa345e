// `-only` imports an auth method without its policies. The import stops if its logins would lose a rule that
// restricts them on the old server, or would get a different policy of the same name.
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { grantsSomething } from "#core/policies/capability-set.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { needsExactMatching } from "../content/exact-matching.ts";
import { failureOf, type ImportPart } from "../content/import-part.ts";
import { allowsSlashes, expirationConflict } from "../content/imported-policies.ts";
import { POLICIES, presentPolicy } from "../content/imported-settings.ts";
import type { OldServer } from "../content/old-server.ts";
import { presentRules, type RulesByName } from "./policy-index.ts";
import { isCoveredBy, isSameRule, restricts } from "./policy-reach.ts";

export interface LoginPolicies {
  /** Named by the roles and users, which are imported. */
  readonly direct: ReadonlySet<string>;
  /** Named by entities and groups, which are not. */
  readonly ofIdentities: ReadonlySet<string>;
}

/** Vault's default policy has one more rule than Coffer's. */
const BUILT_IN_TEXT = `${DEFAULT_POLICY_TEXT}\npath "sys/control-group/request" { capabilities = ["update"] }`;

/**
 * Built-in rules that an unedited default policy of Vault or OpenBao may lack. Each allows only reading the
 * caller's own data, or what another rule or an OIDC assignment allows.
 */
const OPTIONAL_RULES_TEXT = `
path "sys/renew" { capabilities = ["update"] }
path "sys/events/subscribe/*" { capabilities = ["read"] }
path "sys/internal/ui/resultant-acl" { capabilities = ["read"] }
path "identity/entity/id/{{identity.entity.id}}" { capabilities = ["read"] }
path "identity/entity/name/{{identity.entity.name}}" { capabilities = ["read"] }
path "identity/oidc/provider/+/authorize" { capabilities = ["read", "update"] }`;

/** The rules that any server's built-in default policy may have. */
export function builtInRules(): readonly Rule[] {
  return parsePolicy(BUILT_IN_TEXT + OPTIONAL_RULES_TEXT).rules;
}

export async function checkLoginPolicies(
  part: ImportPart,
  { direct, ofIdentities }: LoginPolicies,
  server: OldServer,
): Promise<void> {
  const { report } = part;
  const attached = new Set([DEFAULT_POLICY, ...direct]);
  const names = attached.union(ofIdentities);
  const present = await presentRules(part, attached);
  const old = await oldRules(part, names);
  // Includes the old server's rules, because the operator may copy them after the import.
  const reachable = [...present.values(), ...old.values()].flat();
  const builtIn = parsePolicy(BUILT_IN_TEXT).rules;
  checkDefaultGrants(part, present.get(DEFAULT_POLICY) ?? [], old.get(DEFAULT_POLICY) ?? builtIn);
  for (const name of names) {
    const isDefault = name === DEFAULT_POLICY;
    const [here, there] = [present.get(name), old.get(name)];
    const restricting = without(there ?? [], isDefault ? builtIn : []).filter((rule) =>
      restricts(rule, reachable),
    );
    const [missing] = without(restricting, here ?? []);
    const isTemplated = restricting.some(({ pattern }) => pattern.isTemplate);
    const stop = (what: string, advice: string): void =>
      report.obstacle(`${what} may restrict logins to a chosen auth method, but -only ${advice}`);
    if (isTemplated || (restricting.length > 0 && !isDefault && ofIdentities.has(name)))
      stop(`the policy ${name}`, "does not import the entities and groups that it needs: run a full import");
    else if (missing)
      stop(
        `line ${missing.line} of the policy ${name}`,
        "does not import policies: write the policy with that rule in this cluster first, or run a full import",
      );
    else if (here && !isDefault && without(here, there ?? []).length > 0)
      report.obstacle(
        `logins to a chosen auth method would get this cluster's policy ${name}, which has rules that the old server's lacks: give it the same rules on both servers, or rename it in this cluster`,
      );
    else if (there && !here) report.skipped(`the policy ${name}`, "-only does not import policies");
  }
  await checkSettings(part, present, server);
}

/** Equal rules still grant more if they expire at another time, or their templates or values match more. */
async function checkSettings(
  { core, vault, report }: ImportPart,
  present: RulesByName,
  server: OldServer,
): Promise<void> {
  for (const [name, rules] of present) {
    const here = await presentPolicy(core, name);
    const there = vault.json(POLICIES.folder + name);
    if (!here || !there) continue;
    const conflict = expirationConflict(name, here, there);
    if (conflict) report.obstacle(conflict);
    const isTemplated = rules.some(({ pattern }) => pattern.isTemplate);
    if (isTemplated && here.allowsSlashes && !allowsSlashes(there, server))
      report.obstacle(
        `the policy ${name} has allow_slashes_in_identity_templates only in this cluster: use the same setting on both servers`,
      );
    if (!here.matchesExactly && needsExactMatching(server.version, rules))
      report.obstacle(
        `the policy ${name} allows more values in this cluster than on the old server: set exact_allowed_parameters=true on it`,
      );
  }
}

/** Unlike other policies, the two `default` policies need not be equal: this cluster's may grant less. */
function checkDefaultGrants({ report }: ImportPart, here: readonly Rule[], there: readonly Rule[]): void {
  const known = [...there, ...parsePolicy(OPTIONAL_RULES_TEXT).rules];
  const lines = here
    .filter((rule) => grantsSomething(rule.capabilities) && !known.some((other) => isCoveredBy(rule, other)))
    .map(({ line }) => line);
  if (lines.length > 0)
    report.obstacle(
      `logins to a chosen auth method would get this cluster's default policy, which grants more than the old server's (line ${lines.join(", ")}): add those rules on the old server, or move them to another policy in this cluster`,
    );
}

function without(rules: readonly Rule[], others: readonly Rule[]): Rule[] {
  return rules.filter((rule) => !others.some((other) => isSameRule(rule, other)));
}

/** An unparsable policy stops the import. */
async function oldRules({ vault, report }: ImportPart, names: Iterable<string>): Promise<RulesByName> {
  const found = new Map<string, readonly Rule[]>();
  for (const name of names) {
    const text = vault.json(POLICIES.folder + name)?.Raw;
    if (text === undefined) continue;
    const failure = await failureOf(async () => void found.set(name, parsePolicy(String(text)).rules));
    if (failure !== undefined) report.restrictionLost(`the policy ${name}`, failure);
  }
  return found;
}
