// The ldap auth method: users log in with the passwords and groups of a directory.
import { withoutAccents } from "#lib/base/accents.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { BindOrder } from "#sdk/framework/directory/bind-order.ts";
import { bindCredential, rotateBindPath, withBindPasswords } from "#sdk/framework/directory/bind-password.ts";
import { type SearchedDirectory, withSomeServer } from "#sdk/framework/directory/server.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { requireSamePolicies, settingsAt } from "#sdk/framework/token-settings.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secret, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { authenticateCompatibly } from "./compatible-user.ts";
import { configPath, type Ldap, nameAsWritten, nameIn, readConfig } from "./config.ts";
import { authenticate, type Credentials, type FoundUser } from "./directory-user.ts";
import { loginRulesOf } from "./login-compatibility.ts";
import { grantedLogins, policiesOf, policyPaths } from "./policy-paths.ts";
import { vaultImport } from "./vault-import.ts";

const bind = bindCredential<Ldap>(readConfig);
const rotateRootPath = rotateBindPath(bind, readConfig, {
  pattern: "config/rotate-root",
  missing: "auth is not using authenticated search, no root to rotate",
});

// auth/<mount>/login/:username. A wrong name, a wrong password and a locked account get the same response
// (CVE-2020-35177, CVE-2023-3462).
const MAX_BYTES = 1024;

const loginFields = { username: text("Name of the user."), password: secret("The password.") };

const loginPath = definePath<Ldap>()(loginFields, {
  pattern: "login/:username*",
  caseless: ["username"],
  printable: ["username"],
  access: "none",
  // Active Directory treats `zoe` and `zoë` as one user, so their failed logins count together.
  lockoutName: ({ username = "" }) => withoutAccents(username),
  summary: "Log in with an LDAP username and password.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

interface KeptLogin extends Omit<Credentials, "written"> {
  /** Absent from logins of early releases. */
  readonly written?: string;
  readonly policies: readonly string[];
}

async function login(ldap: Ldap, call: WriteCall<typeof loginFields>): Promise<Response> {
  const { username: lower = "", password } = call.fields;
  const username = nameIn(call.cachedStorage, call.request, lower);
  const given = password ? utf8Text(password.reveal()) : "";
  password?.wipe();
  const written = nameAsWritten(call.request, lower);
  return { auth: await grantFor(ldap, call, { username, written, password: given }) };
}

/** @throws VaultError invalid_credentials, or upstream_failed if the directory does not respond */
async function grantFor(ldap: Ldap, call: ReadCall, credentials: Credentials): Promise<AuthGrant> {
  const { cachedStorage, request } = call;
  const { username, written, password } = credentials;
  const config = readConfig(cachedStorage);
  if (!config) throwInvalid("ldap backend not configured");
  // Servers treat a bind without a password as anonymous (CVE-2025-13357). Some truncate it at a NUL.
  if (password === "") throwInvalid("password cannot be of zero length");
  if (password.includes("\0") || Math.max(username.length, password.length) > MAX_BYTES) throw wrong();
  const { token } = config;
  const directory = {
    ...withBindPasswords(call.credentials, config.directory, ldap.bindOrder),
    loginCompatibility: config.loginCompatibility,
  };
  const ask = () => findUser(ldap.egress, directory, credentials);
  const user = await ldap.asked
    .run(request, ask, JSON.stringify(directory))
    .catch((error: unknown) => rejectUnanswered(ldap, error));
  if (!user) throw wrong();
  const { policies, groups } = policiesOf(call, user.name, user.groups);
  const all = [...new Set([...token.policies, ...policies])];
  return {
    settings: { ...settingsAt(token, request.connection.remoteAddress), policies: all },
    displayName: username,
    metadata: { username },
    alias: user.alias,
    groupAliases: groups,
    directoryGroups: user.groups,
    renewable: true,
    // A renewal checks the directory again, as in Vault: tokens of locked accounts are not renewed.
    internal: { username, written, password, policies: all },
  };
}

/** `undefined`: name or password is wrong. @throws EgressError if no server responds */
function findUser(
  egress: Egress,
  config: SearchedDirectory & { readonly loginCompatibility: string | undefined },
  credentials: Credentials,
): Promise<FoundUser | undefined> {
  const rules = config.loginCompatibility && loginRulesOf(config.loginCompatibility);
  return withSomeServer(egress, config, (directory) =>
    rules
      ? authenticateCompatibly(directory, config, rules, credentials)
      : authenticate(directory, config, credentials),
  );
}

const WRONG = "invalid credentials";

function wrong(): VaultError {
  return new VaultError("invalid_credentials", WRONG);
}

/** The reason names servers and settings, which an unauthenticated caller must not see. */
function rejectUnanswered({ logger }: Ldap, error: unknown): never {
  if (!(error instanceof EgressError)) throw error;
  logger.warn("the directory cannot be used", { reason: error.message });
  // It may concern only this account, so it looks like a wrong password, but does not count for lockout.
  if (error.failure === "refused") throwInvalid(WRONG);
  throw new VaultError(
    "upstream_failed",
    "the LDAP server returned an unexpected response; see the server's log for the reason",
    { cause: error.message },
  );
}

/** @throws VaultError when the password is no longer right, or the policies have changed */
async function renewLogin(ldap: Ldap, internal: JsonObject, call: ReadCall): Promise<AuthGrant> {
  const { username, password, policies, written = username } = internal as unknown as KeptLogin;
  const grant = await grantFor(ldap, call, { username, written, password });
  requireSamePolicies(policies, grant.settings.policies);
  return grant;
}

export const ldapEngine = defineEngine<Ldap>({
  type: "ldap",
  kind: "auth",
  isTransactional: true,
  grantedLogins,
  paths: [configPath, rotateRootPath, ...policyPaths, loginPath],
  credentials: [bind],
  vaultImport,
  open: ({ egress, logger, makePassword }) => ({
    egress,
    logger,
    makePassword,
    bindOrder: new BindOrder(),
    asked: new OncePerRequest(),
  }),
  renew: renewLogin,
});
