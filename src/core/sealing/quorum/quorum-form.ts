// The two forms of quorum operations: the classic one with bare responses, and the newer one with Vault's
// envelope. Both need a token, unless the listener allows the classic form without one, as Vault long did.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { GivenKey } from "./share-authority.ts";

export type QuorumForm = "bare" | "enveloped";

export const GIVEN_KEY = {
  key: secretText("An unseal or recovery key, in hexadecimal or base64."),
  nonce: text("Nonce of the operation."),
};

export function givenKey(fields: { key?: string | undefined; nonce?: string | undefined }): GivenKey {
  return { key: fields.key ?? "", nonce: fields.nonce ?? "" };
}

export function responseIn(form: QuorumForm, data: JsonObject, warning?: string): Response {
  if (form === "enveloped") return { data, ...(warning !== undefined && { warnings: [warning] }) };
  return { data: warning === undefined ? data : { ...data, warnings: [warning] }, bare: true };
}
