// Versions of Vault name the alias of an LDAP login differently. A user whose login matches no imported alias
// would get a new entity, without the old one's policies, MFA enforcements or disabled state.
import type { Alias } from "#core/identity/entity.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import type { CopiedMount } from "./copy-mounts.ts";
import { type IdentityImportOptions, storedIdentities } from "./imported-identity.ts";

export async function checkLdapAliases(
  options: IdentityImportOptions,
  copied: readonly CopiedMount[],
): Promise<void> {
  const { core, vault, report, prefix } = options;
  for (const { old, entry, presentData } of copied) {
    if (entry.kind !== "auth" || entry.type !== "ldap" || entry.plugin || presentData === "keep") continue;
    const config = vault.json(`${old.prefix}config`);
    if (!config || usesAttribute(config)) continue;
    if (!(await vault.hasChanged(`${prefix}packer/`, old.prefix))) continue;
    for await (const { aliases } of storedIdentities(options)) {
      const lost = aliases.find((one) => one.mountAccessor === entry.accessor && !matchesLogin(one, config));
      if (!lost) continue;
      report.obstacle(
        `logins at ${core.namespacePath}${entry.path} may not match aliases such as ${lost.name}, so users could lose their entities and those entities' restrictions: on the old server, set binddn and bindpass and turn off username_as_alias, or delete such aliases if they are unused. Then import again`,
      );
      break;
    }
  }
}

/** The Bind DN finds the user, and the entry's `userattr` names the alias. */
function usesAttribute(config: StoredJson): boolean {
  return !config.username_as_alias && Boolean(config.binddn && config.bindpass);
}

/** Otherwise, Coffer names it by the login name, or by the DN or principal of the bind. */
function matchesLogin({ name, metadata }: Alias, config: StoredJson): boolean {
  const normalized = (text: string): string => text.trim().toLowerCase();
  if (config.username_as_alias) return normalized(name) === normalized(metadata?.name ?? name);
  // Vault reads `userattr` as the user. An anonymous search may not return it, and Coffer then uses the DN.
  if (config.discoverdn) return false;
  return normalized(name).endsWith(
    normalized(config.upndomain ? `@${config.upndomain}` : `,${config.userdn}`),
  );
}
