// Finds placeholders that would reach the database as they are written. `'{{ password }}'` would give every
// account that text as its password.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { PLUGIN_NAMES, pluginOf } from "../plugins/all.ts";
import type { CredentialType } from "../plugins/plugin.ts";
import { statementsOf } from "./statement-list.ts";

const NAMES = ["name", "username"];
const OF_CREDENTIAL: Readonly<Record<CredentialType, string>> = {
  password: "password",
  rsa_private_key: "public_key",
  client_certificate: "subject",
};
const EVERY_PLACEHOLDER = [...NAMES, "expiration", ...Object.values(OF_CREDENTIAL)].map(braced);
/** Also the spellings of other template languages, but no array literal such as `{{1,2}}`. */
const LOOKALIKE = /\{\{[\s.$-]*[A-Za-z_][\w\s.|-]*\}\}/g;

type Field = `${"creation" | "revocation" | "rollback" | "renew" | "rotation" | "root_rotation"}_statements`;

interface Target {
  /** Absent: the connection does not exist yet. */
  readonly plugin: string | undefined;
  readonly credentialType: CredentialType;
}

/** @throws VaultError invalid_request that names the field and its placeholders without a value */
export function requireFilledPlaceholders(
  statements: { readonly [F in Field]?: readonly string[] | undefined },
  target: Target,
): void {
  for (const [field, sent = []] of Object.entries(statements)) {
    const filled = filledIn(field as Field, target).map(braced);
    const found = new Set(statementsOf(sent).flatMap((statement) => statement.match(LOOKALIKE) ?? []));
    const literal = [...found].filter((one) => !filled.includes(one) && isPlaceholder(one, target.plugin));
    if (literal.length === 0) continue;
    const advice =
      filled.length > 0 ? `write exactly ${filled.join(", ")}` : "JSON statements have no placeholders";
    throwInvalid(`${field}: there is no value for ${literal.join(", ")}: ${advice}`);
  }
}

function filledIn(field: Field, { plugin, credentialType }: Target): string[] {
  const credential = OF_CREDENTIAL[credentialType];
  const all = [...NAMES, "expiration", credential];
  switch (field) {
    case "creation_statements":
      return isBuiltIn(plugin) && pluginOf(plugin).hasLiteralStatements ? [] : all;
    case "rollback_statements":
      return isBuiltIn(plugin) && plugin !== "postgresql-database-plugin" ? NAMES : all;
    case "revocation_statements":
      return NAMES;
    case "renew_statements":
      return [...NAMES, "expiration"];
    default:
      return [...NAMES, credential];
  }
}

/** External plugins may have their own placeholders, and JSON may hold templates for the database itself. */
function isPlaceholder(lookalike: string, plugin: string | undefined): boolean {
  if (isBuiltIn(plugin) && !pluginOf(plugin).hasLiteralStatements) return true;
  return EVERY_PLACEHOLDER.includes(lookalike.toLowerCase().replace(/\s/g, ""));
}

function isBuiltIn(plugin: string | undefined): plugin is string {
  return plugin !== undefined && PLUGIN_NAMES.includes(plugin);
}

function braced(name: string): string {
  return `{{${name}}}`;
}
