// azure/roles/:name
import { type AzureClient, filterFor, listAzure } from "#integrations/clouds/azure/azure-client.ts";
import { explainedToSender } from "#integrations/clouds/rejected-call.ts";
import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { constant, type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, json, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { ReadCall, WriteCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { AzureClients, AzureMount } from "./azure-mount.ts";

/** Uses the API's field names. */
export interface AzureRole extends JsonObject {
  readonly role_name: string;
  /** Role definition: `/subscriptions/…/providers/Microsoft.Authorization/roleDefinitions/…` */
  readonly role_id: string;
  readonly scope: string;
}

export interface AzureGroup extends JsonObject {
  readonly group_name: string;
  readonly object_id: string;
}

const fields = {
  name: text("Name of the role. Case-insensitive."),
  azure_roles: setting(
    "roles",
    json(
      'Azure roles that are assigned: [{"role_name": "Reader", "scope": "/subscriptions/…"}]. A role_id overrides the name.',
    ),
    { first: [], take: (sent) => listIn<AzureRole>("azure_roles", sent, ["role_name", "role_id", "scope"]) },
  ),
  azure_groups: setting(
    "groups",
    json(
      'Groups that the service principals are added to: [{"group_name": "web"}]. An object_id overrides the name.',
    ),
    { first: [], take: (sent) => listIn<AzureGroup>("azure_groups", sent, ["group_name", "object_id"]) },
  ),
  application_object_id: setting(
    "application",
    text("Object ID of an existing application. A password is added to it for each request."),
  ),
  permanently_delete: setting(
    "isDeletedForGood",
    boolean("Delete the applications permanently. Otherwise Azure keeps them for 30 days."),
  ),
  persist_app: constant(
    false,
    apiOnly(boolean("Not supported: use application_object_id instead.")),
    "persist_app is not supported: use application_object_id",
  ),
  sign_in_audience: setting(
    "signInAudience",
    text("Accounts that can sign in to the applications, for example AzureADMyOrg."),
  ),
  tags: setting("tags", textList("Tags of the applications.")),
  ttl: setting("ttlSeconds", seconds("Lifetime of the credentials, unless the lease is renewed.")),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum lifetime of the credentials."))),
  // Limits both leases and passwords. 0: passwords outlast any lease.
  explicit_max_ttl: setting(
    "explicitMaxTtlSeconds",
    narrowing(seconds("Maximum lifetime of the credentials, enforced by Azure.")),
  ),
};
type RoleFields = typeof fields;

export interface RoleRecord extends SettingsOf<RoleFields> {
  /** Client ID of `application`. */
  clientId: string;
}

const roleSettings = settingsOf(fields);
const NEW: RoleRecord = { ...roleSettings.first, clientId: "" };
export const storedRoles = new StoredFolder(
  "role/",
  jsonRecord<RoleRecord>("azure-role", 2, {
    defaults: roleSettings.first,
    oldest: 1,
  }),
);
export const rolePaths = defineRoles<AzureMount>()({
  pattern: "roles/:name",
  keepsOmitted: true,
  caseless: ["name"],
  fields,
  summary: "Manage a role, which defines the permissions of its credentials.",
  afterDeletion: "Its credentials are kept until their leases expire.",
  stored: storedRoles,
  describe: roleSettings.describe,
  update: queriesExternal<AzureMount, RoleFields, RoleRecord>(
    {
      ask: (mount, call, externalCall) => resolved(mount.clients(externalCall), changed(call)),
      commitOutcome: (_mount, role, { cachedStorage, fields: { name = "" } }: WriteCall<RoleFields>) =>
        void storedRoles.write(cachedStorage, name, role),
    },
    { summary: "Create or change a role. Its roles, groups and application must exist in Azure." },
  ),
});

function changed({ cachedStorage, fields: sent }: ReadCall<RoleFields>): RoleRecord {
  const role = roleSettings.after(storedRoles.find(cachedStorage, sent.name ?? "") ?? NEW, sent);
  const { roles, groups, application, isDeletedForGood } = role;
  requireOrder(role);
  if (application !== "" && isDeletedForGood)
    throwInvalid("permanently_delete must be false if application_object_id is provided");
  if (application === "" && roles.length + groups.length === 0)
    throwInvalid(
      "either Azure role definitions, group definitions, or an Application Object ID must be provided",
    );
  if (application !== "" && !/^\w[\w-]*$/.test(application))
    throwInvalid("application_object_id: expected an object ID");
  if (roles.some(({ scope }) => !/^\/[^?#]*$/.test(scope) || scope.includes("/.")))
    throwInvalid("azure_roles: each needs a scope, such as /subscriptions/…/resourceGroups/web");
  return role;
}

function requireOrder({ ttlSeconds, maxTtlSeconds, explicitMaxTtlSeconds: longest }: RoleRecord): void {
  if (maxTtlSeconds !== 0 && ttlSeconds > maxTtlSeconds) throwInvalid("ttl cannot be greater than max_ttl");
  if (longest !== 0 && ttlSeconds > longest) throwInvalid("ttl cannot be greater than explicit_max_ttl");
  if (longest !== 0 && maxTtlSeconds > longest)
    throwInvalid("max_ttl cannot be greater than explicit_max_ttl");
}

/** Accepts JSON or a JSON-encoded string. */
function listIn<T extends JsonObject>(
  field: string,
  sent: RawJson,
  members: readonly (keyof T & string)[],
): T[] {
  let list: unknown = sent.parse();
  if (typeof list === "string") {
    try {
      list = list.trim() === "" ? [] : JSON.parse(list);
    } catch {
      throwInvalid(`error parsing Azure ${field.slice(6)}: expected JSON`);
    }
  }
  if (!Array.isArray(list)) throwInvalid(`${field}: expected a list of objects`);
  return list.map((item: unknown) => {
    if (typeof item !== "object" || item === null) throwInvalid(`${field}: expected a list of objects`);
    if (!Object.keys(item).every((name) => (members as readonly string[]).includes(name)))
      throwInvalid(`${field}: each has ${members.join(", ")}`);
    return Object.fromEntries(members.map((name) => [name, String((item as JsonObject)[name] ?? "")])) as T;
  });
}

const VERSION = "api-version=2022-04-01";

function pathOf(id: string): string {
  return `/${encodedPath(id.replace(/^\/+/, ""))}`;
}

/** Resolves names and IDs. @throws VaultError invalid_request, RejectedCallError, EgressError */
async function resolved({ graph, manager, config }: AzureClients, role: RoleRecord): Promise<RoleRecord> {
  const one = (what: string, found: readonly Record<string, unknown>[]) => {
    const [first] = found;
    if (first && found.length === 1) return first;
    return throwInvalid(
      found.length === 0 ? `no ${what}` : `multiple matches found for ${what}. Specify it by ID instead.`,
    );
  };
  const read = async (client: AzureClient, path: string) => [await client({ method: "GET", path })];
  const definitions = "providers/Microsoft.Authorization/roleDefinitions";
  const findRole = async ({ role_id: id, role_name: name, scope }: AzureRole): Promise<AzureRole> => {
    const named = `/subscriptions/${config.subscriptionId}/${definitions}?${filterFor("roleName", name)}&${VERSION}`;
    const response = id === "" ? listAzure(manager, named) : read(manager, `${pathOf(id)}?${VERSION}`);
    const found = one(
      `role found for role_name: '${name}'`,
      await explainedToSender("role of Azure", response),
    );
    const { roleName } = (found.properties ?? {}) as Record<string, unknown>;
    return { role_name: String(roleName ?? name), role_id: String(found.id), scope };
  };
  const findGroup = async ({ object_id: id, group_name: name }: AzureGroup): Promise<AzureGroup> => {
    const named = `/groups?${filterFor("displayName", name)}`;
    const response = id === "" ? listAzure(graph, named) : read(graph, `/groups/${encodeURIComponent(id)}`);
    const found = one(
      `group found for group_name: '${name}'`,
      await explainedToSender("group of Azure", response),
    );
    return { group_name: String(found.displayName ?? name), object_id: String(found.id) };
  };
  const { application } = role;
  const [known] =
    application === ""
      ? []
      : await explainedToSender("application", read(graph, `/applications/${application}`));
  return {
    ...role,
    roles: await Promise.all(role.roles.map(findRole)),
    groups: await Promise.all(role.groups.map(findGroup)),
    clientId: known ? String(known.appId) : "",
  };
}
