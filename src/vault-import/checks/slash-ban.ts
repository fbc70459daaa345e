// Vault's `deny_slash_in_templated_paths` is a server setting, so its data does not show whether it applied.
import { hasChange } from "#sdk/logical/server-version.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import { POLICIES } from "../content/imported-settings.ts";
import type { OldServer } from "../content/old-server.ts";
import { isVaultPolicy } from "../content/vault-policies.ts";
import { builtInRules } from "./login-policies.ts";
import { oldPolicies } from "./policy-index.ts";
import { isSameRule } from "./policy-reach.ts";

const SETTING = "deny_slash_in_templated_paths";

/** Either guess would be wrong for some users: one widens their policies, the other locks them out. */
export async function requireKnownSlashBan(
  { core, vault, report }: ImportPart,
  { version, deniesSlashes }: OldServer,
): Promise<void> {
  if (deniesSlashes !== undefined || !hasChange(version, { vault: ["2.0.4"], openbao: "never" })) return;
  const builtIn = builtInRules();
  for (const [name, rules] of await oldPolicies(vault)) {
    const own = rules.filter(
      (rule) => rule.pattern.isTemplate && !builtIn.some((one) => isSameRule(rule, one)),
    );
    if (own.length === 0 || isVaultPolicy(name, vault.json(POLICIES.folder + name))) continue;
    report.obstacle(
      `templated policies such as ${core.namespacePath}${name} depend on the old server's ${SETTING}: pass its configuration with -config`,
    );
    return;
  }
}

/** Policies keep the ban, but PKI roles have no setting for it. */
export async function checkTemplatedUris(
  { vault, report }: ImportPart,
  { old, entry, presentData }: CopiedMount,
  { deniesSlashes }: OldServer,
): Promise<void> {
  if (!deniesSlashes || entry.type !== "pki" || presentData === "keep") return;
  for await (const name of vault.names(`${old.prefix}role/`))
    if (vault.json(`${old.prefix}role/${name}`)?.allowed_uri_sans_template)
      report.restrictionLost(
        `${entry.path}roles/${name}`,
        `Coffer does not apply ${SETTING} to allowed_uri_sans`,
      );
}
