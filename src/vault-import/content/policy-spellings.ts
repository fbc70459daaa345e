// Vault authorizes a path only as written. Coffer also requires its normalized spelling, so a rule for
// `auth/approle/role/MyApp/secret-id` no longer suffices. The plan warns about such rules.
import { grantsSomething } from "#core/policies/capability-set.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import type { ImportPart } from "./import-part.ts";
import { POLICIES } from "./imported-settings.ts";
import { rulesOf } from "./policy-paths.ts";

/** Call after the mounts are imported. */
export async function checkPolicySpellings({ core, vault, report }: ImportPart): Promise<void> {
  for await (const { name, isGone } of vault.changes(POLICIES.folder)) {
    if (isGone) continue;
    const paths = new Set(rulesOf(vault.json(POLICIES.folder + name)?.Raw).flatMap(grantedPath));
    for (const path of paths) {
      const normalized = normalizedPath(core, path);
      if (normalized === undefined || paths.has(normalized)) continue;
      report.warning(
        `the policy ${core.namespacePath}${name} allows ${path}, but Coffer denies those requests unless a rule also allows ${normalized}: add that rule`,
      );
    }
  }
}

function grantedPath({ pattern, capabilities }: Rule): string[] {
  if (pattern.isTemplate || !grantsSomething(capabilities)) return [];
  return [withoutLastSlashes(pattern.parts.join(""))];
}

function normalizedPath(core: ImportPart["core"], path: string): string | undefined {
  if (path === path.toLowerCase()) return undefined;
  const route = core.parts.router.find(core.namespace, path);
  const relative = route?.match?.normalizedPath;
  return route && relative !== undefined ? route.mount.entry.path + relative : undefined;
}
