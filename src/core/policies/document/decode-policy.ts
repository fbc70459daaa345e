// Decodes a policy, which may be sent as HCL, as JSON, or as base64 of either.
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { POLICY_LIMITS } from "./policy-limits.ts";

/** The decoded text, which is what gets stored. @throws VaultError too_large, invalid_request */
export function decodePolicyText(sent: string): string {
  // Base64 is a third longer than the text that it encodes.
  if (sent.length > POLICY_LIMITS.maxTextLength * 2) throw tooLong();
  const text =
    textOrBase64(sent) ??
    throwInvalid("failed to parse policy: the base64 data does not contain valid UTF-8");
  if (text.length > POLICY_LIMITS.maxTextLength) throw tooLong();
  return text;
}

/** The text itself unless it is base64; `undefined` for base64 of something that is not UTF-8. */
export function textOrBase64(sent: string): string | undefined {
  const bytes = decodeBase64(sent.replaceAll("\n", "").replaceAll("\r", ""));
  if (bytes === undefined || bytes.length === 0) return sent;
  try {
    return utf8Text(bytes);
  } catch {
    return undefined;
  }
}

function tooLong(): VaultError {
  const limit = POLICY_LIMITS.maxTextLength;
  return new VaultError("too_large", `failed to parse policy: longer than ${limit} characters`);
}
