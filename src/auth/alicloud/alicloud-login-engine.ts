// The alicloud auth method: RAM roles log in with a signed GetCallerIdentity request.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { type AliCloudLogin, isBound, type Role, readRole, rolePaths } from "./role.ts";
import { fetchSigner, questionOf, roleOfSession, type Session } from "./signed-request.ts";

const fields = {
  role: text("Name of the role. Default: the name of the RAM role."),
  identity_request_url: secretText("URL of the signed GetCallerIdentity request, in base64."),
  identity_request_headers: secretText("Headers of the request. Not used."),
};
type LoginFields = typeof fields;

const loginPath = definePath<AliCloudLogin>()(fields, {
  pattern: "login",
  loginRole: { parameter: "role" },
  access: "none",
  summary: "Log in as an Alibaba Cloud RAM role.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    for await (const [name, role] of mount.data.records("role/")) {
      await mount.write(`role/${name}`, { arn: role.arn?.Full ?? role.arn, ...tokenParameters(role) });
      mount.imported("Alibaba Cloud auth roles");
    }
  },
  login: ({ name, metadata: { role_name: role, arn, ...facts } }) =>
    role && arn
      ? { role: role.toLowerCase(), session: { arn, ...roleOfSession(arn), principalId: name, facts } }
      : undefined,
};

export const alicloudLoginEngine = defineEngine<AliCloudLogin>({
  type: "alicloud",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [grantedRoles({ folder: "role", storedBelow: "role/", area: "storage", read: readRole })],
  paths: [loginPath, ...rolePaths],
  open: (context) => ({ context, asked: new OncePerRequest() }),
  renew: renewLogin,
  vaultImport,
});

async function login({ context, asked }: AliCloudLogin, call: WriteCall<LoginFields>): Promise<Response> {
  const question = questionOf(call.fields.identity_request_url ?? "");
  const session = await asked.run(call.request, () => fetchSigner(context, question));
  const roleName = (call.fields.role || session.roleName).toLowerCase();
  const role = readRole(call.storage, roleName) ?? throwInvalid("the role does not exist");
  if (!isBound(role, session)) throwInvalid("the caller's arn does not match the role's arn");
  return { auth: grantOf({ role, roleName, session }, call) };
}

interface GrantInput {
  readonly role: Role;
  readonly roleName: string;
  readonly session: Session;
}

function grantOf({ role, roleName, session }: GrantInput, { request }: ReadCall): AuthGrant {
  const { principalId, arn, facts } = session;
  return {
    settings: settingsAt(role.settings, request.connection.remoteAddress),
    displayName: principalId,
    metadata: { ...facts, arn, role_name: roleName },
    alias: { name: principalId, metadata: {} },
    renewable: true,
    internal: { role: roleName, session: session as unknown as JsonObject },
  };
}

/** Renews only while the role exists and is bound to the RAM role. */
function renewLogin(_cloud: AliCloudLogin, internal: JsonObject, call: ReadCall): AuthGrant {
  const { role: roleName, session } = internal as unknown as { role: string; session: Session };
  const role =
    readRole(call.storage, roleName) ?? throwInvalid("the role of the login no longer exists, not renewing");
  if (!isBound(role, session)) throwInvalid("the caller's arn does not match the role's arn");
  return grantOf({ role, roleName, session }, call);
}
