// PKCE (RFC 7636): proves that the client that redeems a code is the one that requested it.
import { encodeBase64Url, utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { sha256 } from "#lib/crypto/sha256.ts";

const METHODS = ["plain", "S256"] as const;
type Method = (typeof METHODS)[number];

export interface Challenge {
  readonly text: string;
  readonly method: Method;
}

/** Verifiers have the same form (§4.1). */
const FORM = /^[A-Za-z0-9._~-]{43,128}$/;

/** @returns the challenge, or an error message */
export function readChallenge(text: string, method: string): Challenge | string {
  const known = METHODS.find((one) => one === (method || "plain"));
  if (!known) return "invalid code_challenge_method";
  return FORM.test(text) ? { text, method: known } : "invalid code_challenge";
}

export function isVerified({ text, method }: Challenge, verifier: string): boolean {
  if (!FORM.test(verifier)) return false;
  return equalSecrets(method === "plain" ? verifier : encodeBase64Url(sha256(utf8(verifier))), text);
}
