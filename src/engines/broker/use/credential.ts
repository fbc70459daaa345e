// Extracts a service's credential from the fields of its source.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { fieldsIn, type SecretFields } from "#sdk/framework/secret-fields.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import type { Settings } from "../services/service.ts";

/** As the proxy gets it: `credential`, or the parts of an AWS key. */
export type Credential = JsonObject;

type Sourced = Pick<Settings, "source" | "sourceField" | "place">;

/** Whether the source is a static secret instead of a dynamic one. */
export function isStored(others: Pick<SubRequests, "mountOf">, { source }: Sourced): boolean {
  return isKvType(others.mountOf(source)?.type);
}

/** @returns `undefined` for a dynamic secret; "nothing" if the source is empty */
export async function storedCredential(
  others: SubRequests,
  service: Sourced,
): Promise<{ readonly text: string } | "nothing" | undefined> {
  if (!others.mountOf(service.source)) return "nothing";
  if (!isStored(others, service)) return undefined;
  const fields = fieldsIn(others, service.source, await others.read(service.source));
  if (!fields) return "nothing";
  const { credential, access_key: key } = credentialIn(fields, service);
  return { text: String(credential ?? key) };
}

/** @throws VaultError without secret values */
export function credentialIn(fields: SecretFields, { sourceField, place }: Sourced): Credential {
  if (place === "aws") return keyOfAws(fields);
  const names = Object.keys(fields);
  const name = sourceField || (names.length === 1 ? names[0] : undefined);
  if (name === undefined) throwInvalid("source_field is required: the source has multiple fields");
  const value = Object.hasOwn(fields, name) ? fields[name] : undefined;
  if (typeof value !== "string" || withoutLineEnd(value) === "")
    throwInvalid("source_field does not name a non-empty string in the source");
  return { credential: withoutLineEnd(value) };
}

/** Values stored from files often have a trailing newline, which a request cannot carry. */
function withoutLineEnd(value: string): string {
  return value.replace(/\r?\n$/, "");
}

function keyOfAws({ access_key, secret_key, session_token }: SecretFields): Credential {
  if (typeof access_key !== "string" || typeof secret_key !== "string")
    throwInvalid("the source has no access_key and secret_key");
  return {
    access_key: withoutLineEnd(access_key),
    secret_key: withoutLineEnd(secret_key),
    ...(typeof session_token === "string" && { session_token: withoutLineEnd(session_token) }),
  };
}

/** @throws VaultError not_found */
export function requireFields(fields: SecretFields | undefined): SecretFields {
  if (!fields) throw new VaultError("not_found", "the service's source holds no credential");
  return fields;
}
