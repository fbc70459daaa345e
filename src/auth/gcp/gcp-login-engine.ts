// The gcp auth method: service accounts and machines log in with self-signed or Google-signed tokens.
import { rotateRootPath } from "#integrations/clouds/access-keys/credentials.ts";
import { federationOfVault } from "#integrations/clouds/gcp/federation-fields.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { caselessRecords } from "#sdk/framework/caseless-records.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { KeySet } from "#sdk/framework/jwt/key-set.ts";
import { CachedByKey, OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { requireSamePolicies, settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { hasChange } from "#sdk/logical/server-version.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { type Admitted, admit, type Candidate } from "./admission.ts";
import {
  adoptKey,
  type Config,
  configPath,
  credentialsOf,
  GCP,
  type GcpLogin,
  readConfig,
  rootCredential,
} from "./config.ts";
import {
  listEditPaths,
  MAX_TOKEN_SECONDS,
  ROLES,
  type Role,
  readRole,
  rolePaths,
  roleRecord,
} from "./role.ts";
import { readToken } from "./signed-token.ts";

const fields = {
  role: text("Name of the role to log in with."),
  jwt: secretText("Signed token whose audience ends in vault/ROLE, from the service account or the machine."),
};
type LoginFields = typeof fields;

const loginPath = definePath<GcpLogin>()(fields, {
  pattern: "login",
  loginRole: { parameter: "role" },
  access: "none",
  summary: "Log in as a service account or a machine.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

const vaultImport: VaultImport<{ readonly hasKnownAliases: boolean }> = {
  // Vault 1.4 has role IDs but another default alias, and versions before 1.9 do not record their number.
  serverRules: (server) => ({ hasKnownAliases: hasChange(server, { vault: ["1.9.0"], openbao: "always" }) }),
  async fill(mount) {
    const haveIds = new Set<boolean>();
    for await (const [name, record] of caselessRecords(mount, "role/")) {
      haveIds.add(Boolean(record.role_id));
      if (record.role_type === "gce" && listOf(record.bound_service_accounts).includes("*")) {
        mount.skipped(
          `the role ${name}`,
          "Vault does not treat * as a wildcard in gce roles: remove it to allow all service accounts",
        );
        continue;
      }
      await mount.write(`role/${name}`, { ...roleParameters(record), ...tokenParameters(record) });
      await keepId(mount, name, record.role_id);
      mount.imported("Google Cloud roles");
    }
    // Vault names aliases after role IDs by default, unlike Coffer and the versions that predate these IDs.
    const usualAlias = haveIds.has(true) || haveIds.size === 0 ? "role_id" : "";
    const config = mount.data.json("config") ?? {};
    if (!mount.serverRules.hasKnownAliases && haveIds.has(true) && !(config.iam_alias && config.gce_alias))
      mount.stop(
        "config",
        "the default aliases depend on the old server's version: set iam_alias and gce_alias there",
      );
    await mount.write("config", configParameters(config, usualAlias));
  },
  login({ metadata, policies }) {
    const { role, service_account_id: subject, instance_id: instanceId } = metadata;
    // Vault cannot renew it either, if its settings omit these.
    if (!role || !subject) return undefined;
    const machine = instanceId && {
      instanceId,
      instanceName: metadata.instance_name ?? "",
      projectId: metadata.project_id ?? "",
      projectNumber: metadata.project_number ?? "",
      zone: metadata.zone ?? "",
      createdAt: metadata.instance_creation_timestamp ?? "",
    };
    return { role, policies, candidate: { subject, ...(machine && { machine }) } };
  },
};

export const gcpLoginEngine = defineEngine<GcpLogin>({
  type: "gcp",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [grantedRoles({ folder: "role", storedBelow: "role/", area: "storage", read: readRole })],
  paths: [
    configPath,
    rotateRootPath(rootCredential, { connection: GCP, idMember: "private_key_id", adopt: adoptKey }),
    loginPath,
    ...rolePaths,
    ...listEditPaths,
  ],
  credentials: [rootCredential],
  open: (context) => ({
    context,
    googleKeys: new KeySet(context.egress, context.logger),
    google: new CachedByKey(),
    asked: new OncePerRequest(),
  }),
  renew: renewLogin,
  vaultImport,
});

async function login(gcp: GcpLogin, call: WriteCall<LoginFields>): Promise<Response> {
  const { storage, cachedStorage, request } = call;
  const roleName = (call.fields.role ?? "").toLowerCase();
  const { jwt = "" } = call.fields;
  if (roleName === "") throwInvalid("role is required");
  const role = readRole(storage, roleName) ?? throwInvalid(`role ${JSON.stringify(roleName)} not found`);
  if (jwt === "") throwInvalid("jwt argument is required");
  const config = readConfig(cachedStorage);
  const credentials = credentialsOf(call);
  const { candidate, admitted } = await gcp.asked.run(
    request,
    async () => {
      const { subject, machine, secondsLeft } = await readToken(
        gcp,
        { roleName, role, endpoints: config.endpoints },
        jwt,
      );
      if (role.type === "iam" && machine && !role.allowsMachines)
        throwInvalid(`Got GCE token but IAM role ${JSON.stringify(roleName)} does not allow GCE inference`);
      if (role.type === "iam" && !machine && secondsLeft > role.maxTokenSeconds)
        throwInvalid(`role requires that service account JWTs expire within ${role.maxTokenSeconds} seconds`);
      const known: Candidate = { subject, machine };
      return {
        candidate: known,
        admitted: await admit(gcp, { credentials, role }, known),
      };
    },
    JSON.stringify([config, role, credentials]),
  );
  return { auth: grantOf({ role, roleName, config, candidate, admitted }, call) };
}

interface GrantInput {
  readonly role: Role;
  readonly roleName: string;
  readonly config: Config;
  readonly candidate: Candidate;
  readonly admitted: Admitted;
}

function grantOf(input: GrantInput, { request }: ReadCall): AuthGrant {
  const { role, roleName, config, candidate, admitted } = input;
  const { account, groups } = admitted;
  const machine = role.type === "gce" ? candidate.machine : undefined;
  const facts: Record<string, string> = {
    role: roleName,
    service_account_id: account.id,
    service_account_email: account.email,
    project_id: account.projectId,
    ...(machine && {
      project_id: machine.projectId,
      project_number: machine.projectNumber,
      zone: machine.zone,
      instance_id: machine.instanceId,
      instance_name: machine.instanceName,
      instance_creation_timestamp: machine.createdAt,
    }),
  };
  const names = machine ? config.machineFacts : config.accountFacts;
  const metadata = Object.fromEntries(
    names.flatMap((name) => (facts[name] === undefined ? [] : [[name, facts[name]]])),
  );
  const own = machine ? `gce-${machine.instanceId}` : account.id;
  const isShared = (machine ? config.machineAlias : config.accountAlias) === "role_id";
  return {
    settings: settingsAt(role.settings, request.connection.remoteAddress),
    displayName: machine ? machine.instanceName : account.email,
    metadata,
    alias: { name: isShared ? role.id : own, metadata },
    groupAliases: groups,
    renewable: true,
    internal: {
      role: roleName,
      policies: role.settings.policies,
      candidate: candidate as unknown as JsonObject,
    },
  };
}

interface StoredLogin {
  readonly role: string;
  readonly candidate: Candidate;
  /** Absent in tokens of earlier releases. */
  readonly policies?: readonly string[];
}

/** Repeats the checks against Google Cloud. */
async function renewLogin(gcp: GcpLogin, internal: JsonObject, call: ReadCall): Promise<AuthGrant> {
  const { role: roleName, candidate, policies } = internal as unknown as StoredLogin;
  const role =
    readRole(call.storage, roleName) ?? throwInvalid(`role ${JSON.stringify(roleName)} no longer exists`);
  if (policies) requireSamePolicies(policies, role.settings.policies);
  const config = readConfig(call.cachedStorage);
  const credentials = credentialsOf(call);
  const ask = () => admit(gcp, { credentials, role }, candidate);
  const admitted = await gcp.asked.run(call.request, ask, JSON.stringify([config, role, credentials]));
  return grantOf({ role, roleName, config, candidate, admitted }, call);
}

function configParameters(config: VaultRecord, usualAlias: string): JsonObject {
  const { credentials, iam_auth_metadata_handler: ofAccount, gce_auth_metadata_handler: ofMachine } = config;
  return {
    // Vault stores the key file's fields without `type`.
    ...(credentials && { credentials: JSON.stringify({ type: "service_account", ...credentials }) }),
    ...federationOfVault(config),
    custom_endpoint: Object.fromEntries(
      ["api", "iam", "crm", "compute"].map((name) => [name, config[`${name}_custom_endpoint`] ?? ""]),
    ),
    iam_alias: config.iam_alias || usualAlias,
    gce_alias: config.gce_alias || usualAlias,
    iam_metadata: ofAccount?.auth_metadata ?? ["default"],
    gce_metadata: ofMachine?.auth_metadata ?? ["default"],
  };
}

function roleParameters(record: VaultRecord): JsonObject {
  const { role_type: type } = record;
  const labels = Object.entries(record.bound_labels ?? {}).map((pair) => pair.join(":"));
  // Early versions stored a single value under another name.
  const listOr = (list: readonly string[] | undefined, single: string | undefined) =>
    list?.length || !single ? listOf(list) : [single];
  return {
    type,
    bound_service_accounts: listOf(record.bound_service_accounts),
    bound_projects: listOr(record.bound_projects, record.project_id),
    add_group_aliases: record.add_group_aliases ?? false,
    add_group_label_aliases: record.add_group_label_aliases ?? false,
    ...(type === "iam"
      ? {
          max_jwt_exp: secondsOf(record.max_jwt_exp),
          // Vault applies max_jwt_exp to instance tokens too, which are valid for an hour.
          allow_gce_inference:
            record.allow_gce_inference === true && secondsOf(record.max_jwt_exp) >= MAX_TOKEN_SECONDS,
        }
      : {
          bound_zones: listOr(record.bound_zones, record.bound_zone),
          bound_regions: listOr(record.bound_regions, record.bound_region),
          bound_instance_groups: listOr(record.bound_instance_groups, record.bound_instance_group),
          bound_labels: labels,
        }),
  };
}

/** Entity aliases may use the role's ID as their name. */
async function keepId(mount: ImportedMount, name: string, id: string | undefined): Promise<void> {
  await mount.change(({ storage }) => {
    const role = readRole(storage, name);
    if (role && id) storage.write(roleRecord, ROLES + name.toLowerCase(), { ...role, id });
  }, name);
}
