// database/roles/:name: what accounts may do, as statements.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { type SettingsOf, setting, settingsOf, unlessEmpty } from "#sdk/framework/setting.ts";
import { textMap, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { holdingPem, narrowing } from "#sdk/logical/fields/field.ts";
import { choice, multiline } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import { readConnection } from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { requireFilledPlaceholders } from "../statements/literal-placeholders.ts";
import { staticRoles } from "../static/static-credential.ts";
import {
  type CredentialSettings,
  credentialSettings,
  describeCredentialConfig,
} from "./credential-config.ts";

const LOCKINGS = ["auto", "always", "never"];

const fields = {
  name: text("Name of the role."),
  db_name: setting("connection", text("Name of the connection.")),
  creation_statements: multiline(
    setting(
      "creation",
      wholeTexts("Statements that create an account, with {{name}}, {{password}} and {{expiration}}."),
    ),
  ),
  revocation_statements: multiline(
    setting(
      "revocation",
      wholeTexts("Statements that delete an account. Default: revoke its permissions and drop it."),
    ),
  ),
  lock_on_revocation: setting(
    "locking",
    choice(
      LOCKINGS,
      'Whether a revocation first locks the account: "auto", "always" or "never". The default, auto, locks accounts that have random names or are to be dropped, and others if their lease becomes irrevocable.',
    ),
    { take: lockingIn, show: unlessEmpty },
  ),
  rollback_statements: multiline(
    setting("rollback", wholeTexts("Statements that roll back an incomplete creation.")),
  ),
  renew_statements: multiline(
    setting("renewal", wholeTexts("Statements to run when a lease is renewed. Default: the plugin's.")),
  ),
  default_ttl: setting("defaultTtlSeconds", seconds("Default lease TTL of accounts.")),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum lease TTL of accounts."))),
  credential_type: choice(["password", "rsa_private_key", "client_certificate"]),
  credential_config: holdingPem(textMap("Settings for new credentials, such as password_policy=strict.")),
};
const roleSettings = settingsOf(fields);

export interface RoleRecord extends SettingsOf<typeof fields> {
  credential: CredentialSettings;
}

export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "database-role");

type RoleFields = typeof fields;

const NEW_ROLE: RoleRecord = { ...roleSettings.first, credential: { type: "password", config: {} } };

export const rolePaths = defineRoles<DatabaseMount>()({
  pattern: "roles/:name",
  keepsOmitted: true,
  fields,
  summary: "Manage a role, which defines the permissions of dynamic credentials.",
  listSummary: "List the roles.",
  afterDeletion: "Its accounts remain valid until their leases expire.",
  stored: storedRoles,
  describe: (role) => ({
    ...roleSettings.describe(role),
    credential_type: role.credential.type,
    ...describeCredentialConfig(role.credential),
  }),
  update: writes(saveRole, { summary: "Create or change a role." }),
  deleted: ({ emitEvent }, name) => emitEvent("database/role-delete", { metadata: { name } }),
});

function lockingIn(given: string): string {
  if (given === "" || LOCKINGS.includes(given)) return given;
  return throwInvalid('lock_on_revocation: expected "auto", "always" or "never"');
}

function saveRole(_mount: DatabaseMount, call: WriteCall<RoleFields>): undefined {
  const { cachedStorage, fields } = call;
  const { name = "" } = fields;
  if (staticRoles.has(cachedStorage, name)) throwInvalid("Role and Static Role names must be unique");
  const known = storedRoles.find(cachedStorage, name);
  const before = known ?? NEW_ROLE;
  const role: RoleRecord = {
    ...roleSettings.after(before, fields),
    credential: credentialSettings(
      fields.credential_type ?? before.credential.type,
      fields.credential_config ?? before.credential.config,
      isRestoring(call.request) ? undefined : fields.credential_config,
    ),
  };
  if (role.connection === "") throwInvalid("database name is required");
  if (!isRestoring(call.request))
    requireFilledPlaceholders(
      {
        creation_statements: role.creation,
        revocation_statements: role.revocation,
        rollback_statements: role.rollback,
        renew_statements: role.renewal,
      },
      {
        plugin: readConnection(cachedStorage, role.connection)?.plugin,
        credentialType: role.credential.type,
      },
    );
  storedRoles.write(cachedStorage, name, role);
  call.emitEvent(`database/role-${known ? "update" : "create"}`, { metadata: { name } });
  if (role.maxTtlSeconds > 0 && role.defaultTtlSeconds > role.maxTtlSeconds)
    call.warn("default_ttl is longer than max_ttl: accounts are valid for max_ttl");
}
