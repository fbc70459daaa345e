// consul/roles/:name
import { throwInvalidRequest } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { constant, type SettingsOf, setting, settingsOf, unlessEmpty } from "#sdk/framework/setting.ts";
import { textList, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import type { ConsulMount } from "./access.ts";

const OLD_TOKENS = "policy and token_type apply only to Consul before 1.11: use consul_policies";
export const roleFields = {
  name: text("Name of the role."),
  consul_policies: setting("policies", textList("Consul policies to attach to tokens."), {
    show: unlessEmpty,
  }),
  policies: oldNameOf("consul_policies", textList),
  consul_roles: setting("roles", textList("Consul roles to attach to tokens."), { show: unlessEmpty }),
  service_identities: setting(
    "serviceIdentities",
    wholeTexts('Service identities to attach to tokens, such as "web:dc1,dc2".'),
    { show: unlessEmpty },
  ),
  node_identities: setting(
    "nodeIdentities",
    wholeTexts('Node identities to attach to tokens, such as "node1:dc1".'),
    { show: unlessEmpty },
  ),
  local: setting("isLocal", boolean("Create tokens that are local to one datacenter.")),
  consul_namespace: setting("namespace", text("Namespace of the tokens (Consul Enterprise).")),
  partition: setting("partition", text("Admin partition of the tokens (Consul Enterprise).")),
  ttl: setting("ttlSeconds", seconds("Default TTL of tokens.")),
  lease: setting("ttlSeconds", oldNameOf("ttl", seconds)),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum TTL."))),
  token_type: constant(
    "client",
    text('Only "client": Consul 1.11 and later have no other tokens.'),
    OLD_TOKENS,
  ),
  policy: text("Inline rules, which Consul 1.11 and later do not support. Must be empty."),
};
type RoleFields = typeof roleFields;
export type RoleRecord = SettingsOf<RoleFields>;

const roleSettings = settingsOf(roleFields);
export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "consul-role");

export const rolePaths = defineRoles<ConsulMount>()({
  pattern: "roles/:name",
  fields: roleFields,
  summary: "A role for creating tokens.",
  listSummary: "Roles for creating tokens.",
  afterDeletion: "Its tokens stay valid until their leases expire.",
  stored: storedRoles,
  describe: roleSettings.describe,
  update: writes(saveRole, { summary: "Create or replace a role." }),
});

/** Takes the place of the whole role, as in Vault. */
function saveRole(_mount: ConsulMount, { cachedStorage, fields: sent }: WriteCall<RoleFields>): undefined {
  if (sent.policy) throwInvalidRequest(OLD_TOKENS);
  const role = roleSettings.after(roleSettings.first, sent);
  const { policies, roles, serviceIdentities, nodeIdentities } = role;
  if ([policies, roles, serviceIdentities, nodeIdentities].every((list) => list.length === 0)) {
    throwInvalidRequest(
      "Use either a policy document, a list of policies or roles, or a set of service or node identities, depending on your Consul version",
    );
  }
  if (nodeIdentities.some((one) => !/^[^:]+:[^:]+$/.test(one)))
    throwInvalidRequest('node_identities: expected a node and its datacenter, such as "node1:dc1"');
  storedRoles.write(cachedStorage, sent.name ?? "", role);
}
