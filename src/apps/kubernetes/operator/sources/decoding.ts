// Decodes stored values: `decodingStrategy` of External Secrets.
import { decodeBase64, decodeBase64Url, utf8Text } from "#lib/base/bytes.ts";
import { Rejection } from "../rejection.ts";

/** Without the lookbehind, a long inner run of `=` takes quadratic time. */
const PADDING = /(?<!=)=+$/;

/** @throws Rejection that does not quote the value */
export function decoded(bytes: Uint8Array, strategy = "None"): Uint8Array {
  if (strategy === "None") return bytes;
  const text = utf8Text(bytes);
  const plain = strategy === "Base64URL" ? undefined : decodeBase64(text);
  const result = plain ?? (strategy === "Base64" ? undefined : decodeBase64Url(text.replace(PADDING, "")));
  if (result) return result;
  if (strategy === "Auto") return bytes;
  throw new Rejection("SecretSyncedError", `a value is not ${strategy}: see decodingStrategy`);
}
