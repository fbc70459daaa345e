// The key file of a service account, as mounts keep it.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isJsonObject, parseJson } from "#lib/client/json-text.ts";

export interface AccountKeyFacts {
  readonly client_email: string;
  readonly client_id: string;
  readonly private_key_id: string;
  readonly project_id: string;
}

const EXPECTED = "expected the key file of a service account, with client_email and private_key";

/**
 * The file's nonsecret fields, which may be incomplete. Other credential types are rejected: they can name
 * commands, files and URLs that this server would have to use.
 * @throws VaultError invalid_request
 */
export function accountKeyFacts(
  field: string,
  text: string,
  warn?: (warning: string) => void,
): AccountKeyFacts {
  let file: unknown;
  try {
    file = parseJson(text);
  } catch {
    throwInvalid(`${field}: expected the JSON of a key file`);
  }
  const { type, client_email: email, private_key: key, ...more } = isJsonObject(file) ? file : {};
  if (!isJsonObject(file) || (type !== undefined && type !== "service_account"))
    throwInvalid(`${field}: ${EXPECTED}`);
  if (!(type && typeof email === "string" && typeof key === "string"))
    warn?.(`cannot call Google Cloud yet: ${field}: ${EXPECTED}`);
  const read = (name: string) => (typeof more[name] === "string" ? more[name] : "");
  return {
    client_email: typeof email === "string" ? email : "",
    client_id: read("client_id"),
    private_key_id: read("private_key_id"),
    project_id: read("project_id"),
  };
}
