// Settings that only the registered plugin of a database supports.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { ConnectionDetails } from "../plugin.ts";

const SECRET =
  /password|private|secret|credential|token|certificate_key|service_account|api_key|client_key|pem_bundle|pem_json/;
const SCALARS = ["string", "number", "boolean"];

/** Secret details appear in no response. */
export function isSecretDetail(name: string): boolean {
  return SECRET.test(name) && name !== "password_authentication";
}

/** @param known the fields that the engine has already parsed */
export function programDetails(
  parameters: ReadonlyMap<string, Parameter>,
  known: Readonly<Record<string, unknown>>,
): ConnectionDetails {
  const details: Record<string, string | number | boolean> = {};
  for (const [name, parameter] of parameters) {
    if (Object.hasOwn(known, name) && name !== "plugin_version") continue;
    const value = jsonOf(parameter);
    if (value === null) continue;
    if (!SCALARS.includes(typeof value)) throwInvalid(`${name}: expected a string, a number or a boolean`);
    details[name] = value as string | number | boolean;
  }
  return details;
}
