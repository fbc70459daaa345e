// azure: dynamic service principals, and passwords for existing applications.
import { rotateRootPath } from "#integrations/clouds/access-keys/credentials.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { parametersOf } from "#sdk/framework/setting.ts";
import { makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type OperationDeclaration, type ReadCall } from "#sdk/logical/path.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { AZURE, AzureMount, configFields, configPath, rootCredential } from "./azure-mount.ts";
import { applicationPassword, leaseTerms, lifetimeOf, MARK, servicePrincipal } from "./new-credentials.ts";
import { type AzureGroup, type AzureRole, type RoleRecord, rolePaths, storedRoles } from "./role-paths.ts";

/** A creation keeps its slot while it waits for replication, and revocations need slots too. */
const WIDTH = 16;

const fields = { role: text("Name of the role.") };
type CredsFields = typeof fields;

const makePrincipal = makesSecret(servicePrincipal, {
  prepare(mount: AzureMount, call: ReadCall<CredsFields>) {
    const { role, terms, facts } = newCredential(mount, call);
    const assignments = role.roles.map(
      ({ scope }) =>
        `${withoutLastSlashes(scope)}/providers/Microsoft.Authorization/roleAssignments/${randomUuid()}`,
    );
    const { isDeletedForGood } = role;
    return {
      ...terms,
      internal: { ...facts, assignments, isDeletedForGood },
      plan: { role, endsAtMs: facts.endsAtMs },
    };
  },
  commitOutcome: (_mount, { data }) => ({ data }),
});

const addPassword = makesSecret(applicationPassword, {
  prepare(mount: AzureMount, call: ReadCall<CredsFields>) {
    const { role, terms, facts } = newCredential(mount, call);
    const { application, clientId } = role;
    return {
      ...terms,
      internal: { ...facts, application },
      plan: { clientId, endsAtMs: facts.endsAtMs },
    };
  },
});

const operation: OperationDeclaration<AzureMount, CredsFields> = {
  summary: "Create credentials. They are deleted when their lease expires or is revoked.",
  writes: true,
  isExternal: true,
  run: (mount, call) => (requireRole(call).application === "" ? makePrincipal : addPassword).run(mount, call),
};

const credsPath = definePath<AzureMount>()(fields, {
  pattern: "creds/:role",
  caseless: ["role"],
  summary: "Generate credentials for a role.",
  operations: { read: operation },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) await mount.write("config", parametersOf(configFields, config));
    for await (const [name, record] of mount.data.records("roles/")) {
      if (record.persist_app)
        mount.skipped(
          `persist_app of the role ${name}`,
          "the role keeps its application, but changing or deleting the role no longer changes the application or its permissions",
        );
      // Bypasses the API, which would look up the role's references in Azure.
      await mount.change(({ cachedStorage }) => storedRoles.write(cachedStorage, name, roleOf(record)), name);
      mount.imported("Azure roles");
    }
  },
  lease(type, internal) {
    const {
      role = "",
      app_object_id: application,
      role_assignment_ids: assignments,
      key_id: keyId,
    } = internal;
    if (!application) return undefined;
    const facts = { role, application, displayName: "" };
    if (type === "static_service_principal" && keyId)
      return { secret: type, internal: { ...facts, keyId }, server: { connection: AZURE, account: keyId } };
    if (type !== "service_principal") return undefined;
    return {
      secret: type,
      internal: {
        ...facts,
        assignments: listOf(assignments),
        isDeletedForGood: internal.permanently_delete ?? false,
      },
      server: { connection: AZURE, account: application },
    };
  },
};

export const azureEngine = defineEngine<AzureMount>({
  type: "azure",
  kind: "secret",
  isTransactional: true,
  awaitsReplication: true,
  paths: [
    configPath,
    rotateRootPath(rootCredential, { connection: AZURE, pattern: "rotate-root", idMember: "" }),
    ...rolePaths,
    credsPath,
  ],
  secrets: [servicePrincipal, applicationPassword],
  credentials: [rootCredential],
  vaultImport,
  open: (context) => new AzureMount(context),
});

function requireRole({ cachedStorage, fields: { role = "" } }: ReadCall<CredsFields>): RoleRecord {
  return storedRoles.find(cachedStorage, role) ?? throwInvalid(`role '${role}' does not exist`);
}

function newCredential(mount: AzureMount, call: ReadCall<CredsFields>) {
  const role = requireRole(call);
  const displayName = `${MARK}${randomUuid()}`;
  const terms = {
    connection: AZURE,
    width: WIDTH,
    ...leaseTerms(role),
    renewable: true,
    account: displayName,
  };
  return { role, terms, facts: { role: call.fields.role ?? "", displayName, ...lifetimeOf(mount, role) } };
}

/** An application that Vault persisted for a role is imported as an existing one. */
function roleOf(record: VaultRecord): RoleRecord {
  return {
    roles: (record.azure_roles ?? []).map(({ role_name, role_id, scope }: AzureRole) => ({
      role_name,
      role_id,
      scope,
    })),
    groups: (record.azure_groups ?? []).map(({ group_name, object_id }: AzureGroup) => ({
      group_name,
      object_id,
    })),
    application: record.application_object_id ?? "",
    clientId: record.application_id ?? "",
    isDeletedForGood: record.permanently_delete ?? false,
    signInAudience: record.sign_in_audience ?? "",
    tags: listOf(record.tags),
    ttlSeconds: secondsOf(record.ttl),
    maxTtlSeconds: secondsOf(record.max_ttl),
    explicitMaxTtlSeconds: secondsOf(record.explicit_max_ttl),
  };
}
