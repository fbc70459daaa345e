// Imports an ldap mount, and stops at settings that Coffer would apply differently.
import { directoryParameters } from "#sdk/framework/directory/vault-settings.ts";
import { rotationOfVault } from "#sdk/framework/rotation-schedule.ts";
import { tokenParameters } from "#sdk/framework/token-settings.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf } from "#sdk/vault-format/values.ts";

const GROUP_ATTRIBUTES = ["memberOf", "sAMAccountName", "displayName", "description", "name", "ou", "uid"];

/** Why Coffer may find other groups than the old server. Groups can grant and deny, so no guess is safe. */
function groupSearchDifference(config: VaultRecord): string | undefined {
  if (!config.groupdn || config.use_token_groups) return undefined;
  if (config.groupfilter === "")
    return "an empty groupfilter means the default filter on some servers and no groups on others; set groupfilter, or clear groupdn";
  if ((config.dereference_aliases || "never") !== "never")
    return "Coffer does not find groups through LDAP aliases; set dereference_aliases=never";
  // It affects only the names that are taken from DNs.
  if (config.use_pre111_group_cn_behavior && config.groupattr !== "cn")
    return "Coffer names a group by the common name in its DN, even after a lowercase cn=; set use_pre111_group_cn_behavior=false";
  const attribute = GROUP_ATTRIBUTES.find((one) => one.toLowerCase() === config.groupattr?.toLowerCase());
  if (attribute && attribute !== config.groupattr)
    return `Vault ignores a groupattr with the wrong case, and Coffer does not; set groupattr=cn to keep the current groups, or groupattr=${attribute}`;
  return undefined;
}

function isSearched(config: VaultRecord): boolean {
  return Boolean(config.discoverdn || (config.binddn && config.bindpass));
}

/** Recent versions of Vault give all of a user's login names one entity, and Coffer gives each its own. */
function hasSeveralLoginNames(config: VaultRecord): boolean {
  if (!config.username_as_alias || !isSearched(config)) return false;
  const names = String(config.userfilter ?? "").match(/\.Username\b/g) ?? [];
  return names.length > 1 || Boolean(config.upndomain && config.enable_samaccountname_login);
}

const SEVERAL_NAMES =
  "with username_as_alias, each of a user's login names would get its own entity; allow only one name in userfilter, and turn off enable_samaccountname_login";

export const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    const directory = directoryParameters(config ?? {});
    if (config) {
      await mount.write("config", { ...directory, ...rotationOfVault(config), ...tokenParameters(config) });
      const difference = groupSearchDifference(config);
      if (difference) mount.stop("config", difference);
      if (hasSeveralLoginNames(directory)) mount.stop("config", SEVERAL_NAMES);
      if (directory.upndomain && directory.enable_samaccountname_login && !isSearched(directory))
        mount.left("logins by sAMAccountName", "Coffer needs a search for them: set binddn and bindpass");
    }
    /** Such a record remains from before case_sensitive_names was turned off. */
    const isUnused = (kind: string, name: string): boolean => {
      if (directory.case_sensitive_names !== false || name === name.toLowerCase()) return false;
      mount.left(
        `the ${kind} ${name}`,
        "without case_sensitive_names, the old server uses only lowercase names",
      );
      return true;
    };
    for await (const [name, record] of mount.data.records("group/"))
      if (!isUnused("group", name))
        await mount.write(`groups/${name}`, { policies: listOf(record.Policies) });
    for await (const [name, record] of mount.data.records("user/")) {
      if (isUnused("user", name)) continue;
      const groups = listOf(record.Groups);
      await mount.write(`users/${name}`, { groups, policies: listOf(record.Policies) });
      mount.came("LDAP users");
    }
  },
  login: ({ metadata, internal, policies }) => ({
    username: metadata.username ?? "",
    password: internal.password ?? "",
    policies,
  }),
};
