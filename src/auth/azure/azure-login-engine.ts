// The azure auth method: machines, services and applications log in with tokens of their identities.
import { rotateRootPath } from "#integrations/clouds/access-keys/credentials.ts";
import { azureCloud } from "#integrations/clouds/azure/azure-cloud.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { identityOfVault } from "#sdk/framework/identity-token-fields.ts";
import { PublishedIssuer } from "#sdk/framework/jwt/published-issuer.ts";
import { untimely } from "#sdk/framework/jwt/token-time.ts";
import { CachedByKey, OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { hasChange } from "#sdk/logical/server-version.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import {
  AZURE,
  type AzureLogin,
  adoptSecret,
  type Config,
  configPath,
  currentConfig,
  rootCredential,
} from "./config.ts";
import { type MachinePlace, needsMachine, requireIssuedTo, requireMachine, requirePlace } from "./machine.ts";
import { type Bounds, isForAll, type Role, readRole, rolePaths } from "./role.ts";

const fields = {
  role: text("Name of the role to log in with."),
  jwt: secretText("Access token of the identity, for the audience in `resource`."),
  subscription_id: text("Subscription ID of the machine. Required if the role has machine constraints."),
  resource_group_name: text("Resource group of the machine."),
  vm_name: text("Name of the virtual machine."),
  vmss_name: text("Name of the virtual machine scale set."),
  resource_id: text("Full ID of the resource, if it is not a virtual machine."),
};
type LoginFields = typeof fields;

const loginPath = definePath<AzureLogin>()(fields, {
  pattern: "login",
  loginRole: { parameter: "role" },
  access: "none",
  summary: "Log in with an Azure identity.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

/** Kept for renewals. */
interface Identity {
  readonly objectId: string;
  readonly groups: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
  /** Absent if the login checked no machine, and in imported and older tokens. */
  readonly machine?: MachinePlace;
}

const NO_LEEWAY = { expiration: 0, notBefore: 0, clockSkew: 0 };

const vaultImport: VaultImport<{ readonly needsIds: boolean }> = {
  // OpenBao's version does not identify that of its external plugin, so the stricter rule applies.
  serverRules: (server) => ({ needsIds: hasChange(server, { vault: ["1.20.0"], openbao: "always" }) }),
  async fill(mount) {
    const config = mount.data.json("config");
    if (config)
      await mount.write("config", {
        tenant_id: config.tenant_id ?? "",
        resource: config.resource ?? "",
        environment: config.environment ?? "",
        client_id: config.client_id ?? "",
        client_secret: config.client_secret ?? "",
        root_password_ttl: secondsOf(config.root_password_ttl),
        ...identityOfVault(config),
      });
    const { needsIds } = mount.serverRules;
    for await (const [name, record] of mount.data.records("role/")) {
      if (needsIds && !record.bound_service_principal_ids?.length && !record.bound_group_ids?.length) {
        mount.skipped(
          `the role ${name}`,
          "Vault 1.20 and later deny its logins: set bound_service_principal_ids or bound_group_ids",
        );
        continue;
      }
      const bounds = Object.keys(record)
        .filter((member) => member.startsWith("bound_") && member !== "bound_cidrs")
        .map((member) => [member, listOf(record[member])] as const);
      const [blank] = bounds.find(([, ids]) => losesConstraint(ids)) ?? [];
      if (blank) {
        mount.skipped(
          `the role ${name}`,
          `${blank} has an empty item, without which it would allow every login`,
        );
        continue;
      }
      await mount.write(`role/${name}`, { ...Object.fromEntries(bounds), ...tokenParameters(record) });
      mount.imported("Azure roles");
    }
  },
  login({ name, metadata, internal, stored }) {
    const role = internal.role ?? metadata.role;
    if (!role) return undefined;
    const groups = (stored.group_aliases ?? []).map((alias: { name?: string }) => alias.name ?? "");
    return { role, identity: { objectId: name, groups, metadata } };
  },
};

/** Coffer drops empty items. On the old server they match nothing, and `*` is a wildcard only on its own. */
function losesConstraint(ids: readonly string[]): boolean {
  const kept = ids.filter((id) => id.trim() !== "");
  return kept.length < ids.length && (kept.length === 0 || isForAll(kept));
}

export const azureLoginEngine = defineEngine<AzureLogin>({
  type: "azure",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [grantedRoles({ folder: "role", storedBelow: "role/", area: "storage", read: readRole })],
  paths: [
    configPath,
    rotateRootPath(rootCredential, {
      connection: AZURE,
      pattern: "rotate-root",
      idMember: "",
      adopt: adoptSecret,
    }),
    loginPath,
    ...rolePaths,
  ],
  credentials: [rootCredential],
  open: (context) => ({
    context,
    issuer: new PublishedIssuer(context.egress, context.logger),
    manager: new CachedByKey(),
    asked: new OncePerRequest(),
  }),
  renew: renewLogin,
  vaultImport,
});

async function login(azure: AzureLogin, call: WriteCall<LoginFields>): Promise<Response> {
  const { fields: sent, storage, request } = call;
  const { jwt = "", role: roleName = "" } = sent;
  if (jwt === "") throwInvalid("jwt is required");
  if (roleName === "") throwInvalid("role is required");
  const role = readRole(storage, roleName) ?? throwInvalid(`invalid role name ${JSON.stringify(roleName)}`);
  const config = currentConfig(call);
  const claims = await verifiedClaims(azure, config, jwt);
  let identity = identityOf(claims, call);
  requireBound(role.bounds, identity);
  if (needsMachine(role.bounds)) {
    const named = {
      subscription: sent.subscription_id ?? "",
      group: sent.resource_group_name ?? "",
      machine: sent.vm_name ?? "",
      scaleSet: sent.vmss_name ?? "",
      resource: sent.resource_id ?? "",
    };
    requireIssuedTo(named, claims);
    const place = { config, bounds: role.bounds };
    const ask = () => requireMachine(azure, place, named, identity.objectId);
    identity = { ...identity, machine: await azure.asked.run(request, ask, JSON.stringify(place)) };
  }
  return { auth: grantOf({ role, roleName: roleName.toLowerCase(), identity }, call) };
}

async function verifiedClaims(
  { context, issuer }: AzureLogin,
  { environment, tenantId, resource }: Config,
  jwt: string,
): Promise<JsonObject> {
  const { authority } = azureCloud(environment);
  const claims = await issuer.verify(`${authority}/${tenantId}/.well-known/openid-configuration`, jwt, [
    "RS256",
  ]);
  if (!claims) throw new VaultError("permission_denied", "the token was not issued by this tenant");
  if (![claims.aud].flat().includes(resource))
    throw new VaultError("permission_denied", "the audience of the token is not the one in `resource`");
  const late = untimely(claims, NO_LEEWAY, context.wallMs() / 1000);
  if (late !== undefined) throw new VaultError("permission_denied", late);
  return claims;
}

function identityOf(claims: JsonObject, { fields: sent }: WriteCall<LoginFields>): Identity {
  const { oid, appid, groups = [] } = claims;
  if (typeof oid !== "string" || oid === "") throwInvalid("the token has no object id (oid)");
  const named = {
    role: sent.role?.toLowerCase(),
    subscription_id: sent.subscription_id ?? "",
    resource_group_name: sent.resource_group_name ?? "",
    vm_name: sent.vm_name,
    vmss_name: sent.vmss_name,
    resource_id: sent.resource_id,
    app_id: typeof appid === "string" ? appid : undefined,
  };
  return {
    objectId: oid,
    groups: [groups].flat().filter((id): id is string => typeof id === "string" && id !== ""),
    metadata: Object.fromEntries(Object.entries(named).filter(([, value]) => value !== undefined)) as Record<
      string,
      string
    >,
  };
}

function requireBound(
  { bound_service_principal_ids: principals, bound_group_ids: groups }: Bounds,
  { objectId, groups: own }: Identity,
): void {
  if (principals.length > 0 && !isForAll(principals) && !principals.includes(objectId))
    throwInvalid(`service principal not authorized: ${objectId}`);
  if (groups.length > 0 && !isForAll(groups) && !groups.some((id) => own.includes(id)))
    throwInvalid("groups not authorized");
}

interface GrantInput {
  readonly role: Role;
  readonly roleName: string;
  readonly identity: Identity;
}

function grantOf({ role, roleName, identity }: GrantInput, { request }: ReadCall): AuthGrant {
  const { objectId, groups, metadata } = identity;
  const { role: _, ...ofAlias } = metadata;
  return {
    settings: settingsAt(role.settings, request.connection.remoteAddress),
    displayName: objectId,
    metadata,
    alias: { name: objectId, metadata: ofAlias },
    groupAliases: groups,
    renewable: true,
    internal: { role: roleName, identity: identity as unknown as JsonObject },
  };
}

/**
 * Renews only while the role exists and admits the identity. The machine is not looked up again, because
 * Resource Manager throttles reads, and logins need them.
 */
function renewLogin(_azure: AzureLogin, internal: JsonObject, call: ReadCall): AuthGrant {
  const { role: roleName, identity } = internal as unknown as { role: string; identity: Identity };
  const role =
    readRole(call.storage, roleName) ?? throwInvalid("the role of the login no longer exists, not renewing");
  requireBound(role.bounds, identity);
  if (identity.machine) requirePlace(role.bounds, identity.machine);
  return { ...grantOf({ role, roleName, identity }, call), repeatsGroups: true };
}
