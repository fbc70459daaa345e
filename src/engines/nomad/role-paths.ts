// nomad/role/:name
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { orNull, type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import type { NomadMount } from "./access.ts";

export const roleFields = {
  name: text("Name of the role."),
  policies: setting("policies", textList("Nomad policies to attach to tokens."), { show: orNull }),
  type: setting(
    "type",
    choice(["client", "management"], '"client" (default), or "management" for unrestricted tokens.'),
    { first: "client", take: typeOf },
  ),
  global: setting("isGlobal", boolean("Create global tokens, which are replicated to all regions.")),
};
type RoleFields = typeof roleFields;
export type RoleRecord = SettingsOf<RoleFields>;

const roleSettings = settingsOf(roleFields);
export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "nomad-role");

export const rolePaths = defineRoles<NomadMount>()({
  pattern: "role/:name",
  keepsOmitted: true,
  fields: roleFields,
  summary: "A role for creating tokens.",
  listSummary: "Roles for creating tokens.",
  afterDeletion: "Its tokens stay valid until their leases expire.",
  defaults: { type: "client" },
  stored: storedRoles,
  describe: (role) => ({ type: role.type, ...roleSettings.describe(role) }),
  update: writes(saveRole, { summary: "Create or change a role." }),
});

function saveRole(_mount: NomadMount, { cachedStorage, fields: sent }: WriteCall<RoleFields>): undefined {
  const { name = "" } = sent;
  const role = roleSettings.after(storedRoles.find(cachedStorage, name) ?? roleSettings.first, sent);
  const { type, policies } = role;
  if (type === "client" && policies.length === 0)
    throwInvalid("policies cannot be empty when using client tokens");
  if (type === "management" && policies.length > 0)
    throwInvalid("policies should be empty when using management tokens");
  storedRoles.write(cachedStorage, name, role);
}

function typeOf(given: string): "client" | "management" | undefined {
  if (given === "") return undefined;
  return given === "client" || given === "management"
    ? given
    : throwInvalid('type must be "client" or "management"');
}
