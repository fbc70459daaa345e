// Imports an ldap mount, whose logins then follow the rules of the old server's version.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { fillFilter } from "#sdk/framework/directory/names.ts";
import { directoryParameters } from "#sdk/framework/directory/vault-settings.ts";
import { rotationOfVault } from "#sdk/framework/rotation-schedule.ts";
import { tokenParameters } from "#sdk/framework/token-settings.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf } from "#sdk/vault-format/values.ts";
import { readConfig } from "./config.ts";
import { inParentheses, restrictsUsers } from "./directory-user.ts";
import { loginRulesOf } from "./login-compatibility.ts";

function loginParameters(config: VaultRecord, serverVersion: string): JsonObject {
  const { groupfilter, groupattr } = config;
  // The versions that read the entry also replace empty settings with their defaults.
  const keepsEmpty = loginRulesOf(serverVersion).alias !== "entry";
  return {
    // Records from before these settings existed keep the earlier behavior.
    case_sensitive_names: true,
    use_pre111_group_cn_behavior: true,
    ...directoryParameters(config),
    ...(keepsEmpty && !groupfilter && { groupfilter: "" }),
    ...(keepsEmpty && !groupattr && { groupattr: "" }),
    // The default would admit users that the old server rejects.
    ...(config.userattr === "" && (keepsEmpty || !config.username_as_alias) && { userattr: "" }),
    login_compatibility: serverVersion,
  };
}

/** Every login would fail, because the LDAP client cannot parse it. */
const UNSUPPORTED_SYNTAX = /\([\w-]+;|\(\d|\*\*/;

const COMPARISON = /\([\w:.-]+[~<>]?=(?:[^()\\]|\\[\da-f]{2})*\)/gi;
/** An operator whose operands were reduced to `()`. */
const COMBINATION = /\((?:!\(\)|[&|](?:\(\))+)\)/g;

/** RFC 4515. Each server tolerates different mistakes, so a malformed filter may work on only one. */
function isWellFormed(template: string): boolean {
  const filter = fillFilter(template, { UserAttr: "a", UserDN: "a", Username: "a" });
  let rest = filter.replace(COMPARISON, "()");
  while (rest.search(COMBINATION) >= 0) rest = rest.replace(COMBINATION, "()");
  return rest === "()" && !filter.includes("()");
}

function searchesUsers({ discoverdn, binddn, bindpass }: VaultRecord): boolean {
  return Boolean(discoverdn || (binddn && bindpass));
}

function ignoresRestriction(config: VaultRecord): boolean {
  const { userfilter, userattr, upndomain } = config;
  const settings = { userfilter: userfilter ?? "", userattr: userattr || "cn", upndomain: upndomain ?? "" };
  return !searchesUsers(config) && restrictsUsers(settings);
}

/** Why Coffer may find other users or groups than the old server. Groups can deny, so no guess is safe. */
function searchDifference(config: VaultRecord, serverVersion: string): string | undefined {
  if ((config.dereference_aliases || "never") !== "never")
    return "Coffer does not follow LDAP aliases; set dereference_aliases=never";
  const filter = ["userfilter", "groupfilter"].find((name) => UNSUPPORTED_SYNTAX.test(config[name] ?? ""));
  if (filter)
    return `${filter} has an attribute option, a numeric OID as an attribute name or **; rewrite it`;
  const isSearched = searchesUsers(config);
  const used = {
    // Without a search, the old server ignores the filter, so only Coffer has to understand it.
    userfilter: config.userfilter && (isSearched ? config.userfilter : inParentheses(config.userfilter)),
    groupfilter: config.groupdn && !config.use_token_groups && config.groupfilter,
  };
  for (const [name, template] of Object.entries(used))
    if (template && !isWellFormed(template))
      return `${name} is not a well-formed LDAP filter, so Coffer may allow other logins; check its parentheses and escapes`;
  return loginRulesOf(serverVersion).alias === "login name" ? earlyDifference(config, isSearched) : undefined;
}

/** Vault before 1.9 does not record its version, but the fields of the record show a lower limit. */
function earlyDifference(config: VaultRecord, isSearched: boolean): string | undefined {
  const unknown = (setting: string, since: string): string =>
    `versions of Vault before ${since} apply ${setting} differently; upgrade the old server to 1.9 or later`;
  if (config.upndomain && isSearched && !("anonymous_group_search" in config))
    return unknown("upndomain", "1.4");
  if (config.groupdn && config.groupattr !== "cn" && !("use_pre111_group_cn_behavior" in config))
    return unknown("groupattr", "1.2");
  return undefined;
}

export const vaultImport: VaultImport<string> = {
  // The configuration stores the version itself.
  serverRules: ({ name }) => name,
  missingSetting({ cachedStorage }, serverVersion) {
    const config = readConfig(cachedStorage);
    return config && !config.loginCompatibility ? `login_compatibility=${serverVersion}` : undefined;
  },
  async fill(mount) {
    const config = mount.data.json("config");
    const login = config && loginParameters(config, mount.serverRules);
    if (config)
      await mount.write("config", { ...login, ...rotationOfVault(config), ...tokenParameters(config) });
    const difference = config && searchDifference(config, mount.serverRules);
    if (difference) mount.stop("config", difference);
    if (config && ignoresRestriction(config))
      mount.warning(
        "config",
        "the old server ignores userfilter without binddn or discoverdn, but Coffer admits only users who can read their own entries and match it",
      );
    /** Such a record remains from before case_sensitive_names was turned off. */
    const isUnused = (kind: string, name: string): boolean => {
      if (login?.case_sensitive_names !== false || name === name.toLowerCase()) return false;
      mount.skipped(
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
      mount.imported("LDAP users");
    }
  },
  login: ({ metadata, internal, policies }) => ({
    username: metadata.username ?? "",
    password: internal.password ?? "",
    policies,
  }),
};
