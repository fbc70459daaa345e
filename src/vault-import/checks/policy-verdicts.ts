// Names the imported rules for which Coffer intentionally gives another verdict than Vault.
import { DENY, grantsSomething, LIST, SUDO } from "#core/policies/capability-set.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { compileAcl } from "#core/policies/matching/compile-acl.ts";
import type { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import type { ImportPart } from "../content/import-part.ts";
import { changedPolicies, oldPolicies, rulesIn } from "./policy-index.ts";

const NEEDS_SUDO = /^sys\/(plugins\/(pins|runtimes\/catalog)|storage\/raft\/snapshot-force)/;
const IGNORES_SLASH = /^sys\/(mounts|auth|policy|policies\/acl)\/.+\/$/;

interface Surroundings {
  /** The rule's own policy. */
  readonly own: CompiledAcl;
  /** The rules that grant `list` in any policy, since a token may have several. */
  readonly listing: CompiledAcl;
  storedSpelling(path: string): string | undefined;
}

/** Call after the mounts are imported. */
export async function checkPolicyVerdicts({ core, vault, report }: ImportPart): Promise<void> {
  const changed = await changedPolicies(vault);
  if (changed.size === 0) return;
  const all = rulesIn(await oldPolicies(vault));
  const lists = all.filter(({ pattern, capabilities }) => pattern.isPrefix && capabilities & LIST);
  const listing = compileAcl(lists, undefined);
  const storedSpelling = (path: string): string | undefined => {
    const route = path === path.toLowerCase() ? undefined : core.parts.router.find(core.namespace, path);
    return route?.match?.normalizedPath && route.mount.entry.path + route.match.normalizedPath;
  };
  for (const [name, rules] of changed) {
    const surroundings = { own: compileAcl(rules, undefined), listing, storedSpelling };
    for (const rule of rules) {
      const difference = differenceOf(rule, surroundings);
      if (difference)
        report.warning(`line ${rule.line} of the policy ${core.namespacePath}${name} ${difference}`);
    }
  }
}

function differenceOf(
  { pattern, capabilities }: Rule,
  { own, listing, storedSpelling }: Surroundings,
): string | undefined {
  if (pattern.isTemplate)
    return capabilities === DENY
      ? "denies the paths of all values to callers for whom its template has none"
      : undefined;
  const path = pattern.parts.join("");
  const bare = path.replace(/\/$/, "");
  const omitsList = (capabilities & LIST) === 0;
  if (pattern.isPrefix && omitsList && mayList(own, bare) && !mayList(own, path))
    return `denies listing ${path}, which Vault may allow: add a rule for exactly that path`;
  if (!grantsSomething(capabilities)) return undefined;
  if (!pattern.isPrefix && omitsList && path.endsWith("/+") && mayList(listing, `${path}/`))
    return `does not stop a glob from allowing lists of ${path}/, unlike in Vault: deny that path if needed`;
  if (NEEDS_SUDO.test(path) && (capabilities & SUDO) === 0) return "needs sudo in Coffer";
  if (!pattern.isPrefix && IGNORES_SLASH.test(path) && own.capabilities(bare).includes("deny"))
    return `also needs a rule for ${bare}`;
  const stored = storedSpelling(bare);
  return stored && own.denies(stored)
    ? `has no effect, because ${stored} is the same object and is denied`
    : undefined;
}

function mayList(rules: CompiledAcl, path: string): boolean {
  return rules.capabilities(path).includes("list");
}
