// Parses MFA passcodes, which clients send with the login in the X-Vault-MFA header, or in a second request.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { MfaCodes } from "./services.ts";

/** `method:code`; Node joins repeated headers with commas. */
export function codesOfHeader(header: string | undefined): MfaCodes | undefined {
  if (header === undefined) return undefined;
  const pairs = header.split(",").map((pair) => pair.trim().split(":"));
  return new Map(pairs.map(([method = "", code = ""]) => [method, codeIn([code])]));
}

/** `{"<method>": ["<code>"]}`. @throws VaultError invalid_request */
export function codesOfPayload(payload: JsonObject): MfaCodes {
  return new Map(Object.entries(payload).map(([method, given]) => [method, codeIn([given].flat())]));
}

function codeIn(credentials: readonly unknown[]): string {
  const codes = credentials
    .map((one) => String(one ?? "").replace(/^passcode=/, ""))
    .filter((one) => one !== "");
  return codes.length > 1
    ? throwInvalid("found multiple passcodes for the same MFA method")
    : (codes[0] ?? "");
}
