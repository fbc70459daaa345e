// The jwt/oidc auth method: logins with provider-signed tokens, such as those of CI, and browser logins.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { skipCelRoles } from "#sdk/framework/cel/skipped-roles.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { KeySet } from "#sdk/framework/jwt/key-set.ts";
import { KeySets } from "#sdk/framework/jwt/key-sets.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import { authUrlPath } from "./browser/auth-url-path.ts";
import { callbackPath, pollPath } from "./browser/callback-path.ts";
import { tidyLogins } from "./browser/login-progress.ts";
import { importedProgramLogin } from "./cel/program-grant.ts";
import { PROGRAM_ROLES, readProgramRole } from "./cel/program-role.ts";
import { celLoginPath, celRolePaths } from "./cel/role-paths.ts";
import { configPath } from "./jwt-config-path.ts";
import { loginPath, renewLogin } from "./login-path.ts";
import { Provider } from "./provider.ts";
import { type Jwt, readRole, rolePaths } from "./role.ts";

const OLD_TOKEN_NAMES = new Set(["policies", "ttl", "max_ttl", "period", "num_uses", "bound_cidrs"]);
const DURATIONS = new Set(["expiration_leeway", "not_before_leeway", "clock_skew_leeway", "max_age"]);

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    // Without the lookup, users could leave the external groups that restrict them.
    if (config?.provider_config?.provider === "azure" && config.provider_config.fetch_groups)
      mount.stop(
        "config",
        "Coffer does not support fetch_groups: add the groups claim to the provider's tokens, and turn it off",
      );
    if (config) {
      try {
        await mount.write("config", settingsOf(config));
      } catch (error) {
        mount.skipped(
          "the provider's settings",
          `${(error as Error).message}: write ${"config"} again once it responds`,
        );
      }
    }
    for await (const [name, record] of mount.data.records("role/")) {
      if (
        Object.values(record.bound_claims ?? {})
          .flat()
          .some((value) => typeof value === "number")
      ) {
        mount.skipped(
          `the role ${name}`,
          "Coffer also matches a number in bound_claims against a list claim: if that is acceptable, write the role again",
        );
        continue;
      }
      await mount.write(`role/${name}`, {
        ...settingsOf(record),
        ...tokenParameters(record),
        role_type: record.role_type || "jwt",
      });
      mount.imported("JWT roles");
    }
    await skipCelRoles(mount);
  },
  login(login) {
    if (login.path === "cel/login") return importedProgramLogin(login);
    const { name, metadata, stored } = login;
    return {
      role: metadata.role ?? "",
      user: name,
      metadata,
      groups: (stored.group_aliases ?? []).map((alias: { name?: string }) => alias.name ?? ""),
    };
  },
};

export const jwtEngine = defineEngine<Jwt>({
  type: "jwt",
  formerType: "oidc",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [
    grantedRoles({ folder: "role", storedBelow: "role/", area: "storage", read: readRole }),
    {
      folder: "cel/role",
      storedBelow: PROGRAM_ROLES,
      viewOf: ({ storage }) => storage,
      // The program computes the policies at each login.
      policiesOf: (view, name) => readProgramRole(view, name) && [],
      isDecidedAtLogin: () => true,
    },
  ],
  paths: [
    loginPath,
    authUrlPath,
    callbackPath,
    pollPath,
    configPath,
    ...rolePaths,
    celLoginPath,
    ...celRolePaths,
  ],
  vaultImport,
  open: ({ egress, logger, wallMs }) => ({
    keys: new KeySet(egress, logger),
    keysOfSeveral: new KeySets(() => new KeySet(egress, logger)),
    provider: new Provider(egress, logger),
    asked: new OncePerRequest(),
    logger,
    wallMs,
  }),
  renew: renewLogin,
  periodicTask: { isDeferrable: true, step: tidyLogins },
});

function settingsOf(record: VaultRecord): JsonObject {
  const named = Object.entries(record)
    .filter(([name, value]) => value !== null && value !== "" && !name.startsWith("token_"))
    .filter(([name]) => !OLD_TOKEN_NAMES.has(name))
    .map(([name, value]) => [name, DURATIONS.has(name) ? secondsOf(value) : value]);
  return Object.fromEntries(named);
}
