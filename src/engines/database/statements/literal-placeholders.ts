// Finds placeholders that would reach the database as they are written. `'{{ password }}'` would give every
// account that text as its password.
import type { CredentialType } from "../plugins/plugin.ts";
import { statementsOf } from "./statement-list.ts";

export const NAMES: readonly string[] = ["name", "username"];
export const OF_CREDENTIAL: Readonly<Record<CredentialType, string>> = {
  password: "password",
  rsa_private_key: "public_key",
  client_certificate: "subject",
};
/** Also the spellings of other template languages, but no array literal such as `{{1,2}}`. */
const LOOKALIKE = /\{\{[\s.$-]*[A-Za-z_][\w\s.|-]*\}\}/g;

/** @param known the placeholders that are filled in. @returns a warning, if there are others */
export function literalPlaceholders(
  field: string,
  sent: readonly string[],
  known: readonly string[],
): string[] {
  const filled = known.map((name) => `{{${name}}}`);
  const found = new Set(statementsOf(sent).flatMap((statement) => statement.match(LOOKALIKE) ?? []));
  const literal = [...found].filter((one) => !filled.includes(one));
  if (literal.length === 0) return [];
  const meant = new Set(literal.map((one) => one.toLowerCase().replace(/[\s.$-]/g, "")));
  const spellings = filled.filter((one) => meant.has(one));
  const hint = spellings.length > 0 ? `; write exactly ${spellings.join(", ")}` : "";
  return [`${field}: there is no value for ${literal.join(", ")}${hint}`];
}
