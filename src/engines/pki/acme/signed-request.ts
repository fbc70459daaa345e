// A request of an ACME client is signed by its account's key (RFC 8555 §6.2), in place of a token.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { isJwsSigned, type Jwk, plainJwk, SIGNATURE_ALGORITHMS } from "#lib/crypto/jws.ts";
import { MAX_RSA_NUMBER_BITS } from "#lib/crypto/rsa/key-size.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import type { PkiMount } from "../pki-mount.ts";
import { type Account, findAccount } from "./accounts.ts";
import type { Directory } from "./directory.ts";
import { useNonce } from "./nonces.ts";
import { AcmeProblem } from "./problem.ts";

export const jwsFields = {
  protected: text("The signature's header, in base64url."),
  payload: text("The request itself, in base64url."),
  signature: text("The signature, in base64url."),
};
export type JwsValues = FieldValues<typeof jwsFields>;

export interface SignedRequest {
  readonly jwk: Jwk;
  /** Absent: the request embeds its key. */
  readonly account: Account | undefined;
  /** `undefined`: a read (POST-as-GET). */
  readonly payload: JsonObject | undefined;
}

interface SignedCall extends Pick<WriteCall, "cachedStorage" | "storage" | "nowMs"> {
  readonly directory: Directory;
  readonly url: string;
}

export async function verifiedRequest(call: SignedCall, values: JwsValues): Promise<SignedRequest> {
  const { cachedStorage, storage, nowMs, url, directory } = call;
  const header = headerOf(values);
  // Consumed first, so that a request that fails later also needs a new nonce.
  const nonce = typeof header.nonce === "string" ? header.nonce : "";
  if (!useNonce(cachedStorage, storage, nonce, nowMs))
    throw new AcmeProblem("badNonce", "the nonce is unknown, old or used");
  if (header.url !== url)
    throw new AcmeProblem("unauthorized", "url in the header does not match the request URL");
  const account = header.kid === undefined ? undefined : requireAccount(call, header.kid);
  const jwk = account?.jwk ?? keyOf(header);
  await requireSignature(jwk, header, values);
  if (account && account.status !== "valid")
    throw new AcmeProblem("unauthorized", `the account is ${account.status}`);
  if (account && directory.config.eab_policy === "always-required" && account.eabId === "")
    throw new AcmeProblem("externalAccountRequired", "the account has no external binding: see acme/new-eab");
  return { jwk, account, payload: payloadOf(values.payload ?? "") };
}

function requireAccount({ storage, directory }: SignedCall, kid: unknown): Account {
  const prefix = `${directory.url}/account/`;
  const id = typeof kid === "string" && kid.startsWith(prefix) ? kid.slice(prefix.length) : "";
  const account = findAccount(storage, directory.name, id);
  if (!account) throw new AcmeProblem("accountDoesNotExist", "this directory has no such account");
  return account;
}

export function headerOf({ protected: text = "" }: JwsValues): JsonObject {
  const header = jsonInBase64url(text);
  if (!header) throw new AcmeProblem("malformed", "protected must be a JSON object in base64url");
  if (header.kid !== undefined && header.jwk !== undefined)
    throw new AcmeProblem("malformed", "the header has both kid and jwk");
  return header;
}

export function keyOf({ jwk }: JsonObject): Jwk {
  const plain =
    typeof jwk === "object" && jwk !== null ? plainJwk(jwk as Readonly<Record<string, unknown>>) : undefined;
  if (!plain)
    throw new AcmeProblem(
      "badPublicKey",
      `jwk must be a public key of type RSA (at most ${MAX_RSA_NUMBER_BITS} bits), EC or Ed25519`,
    );
  if (plain.kty === "RSA" && Buffer.from(plain.n ?? "", "base64url").length < 256)
    throw new AcmeProblem("badPublicKey", "RSA keys must have at least 2048 bits");
  return plain;
}

export async function requireSignature(jwk: Jwk, { alg }: JsonObject, values: JwsValues): Promise<void> {
  const { protected: header = "", payload = "", signature = "" } = values;
  if (typeof alg !== "string" || !SIGNATURE_ALGORITHMS.includes(alg))
    throw new AcmeProblem("badSignatureAlgorithm", `alg must be one of ${SIGNATURE_ALGORITHMS.join(", ")}`);
  if (!(await isJwsSigned(jwk, { protected: header, payload, signature })))
    throw new AcmeProblem("malformed", "the signature does not match the key");
}

function payloadOf(text: string): JsonObject | undefined {
  if (text === "") return undefined;
  const payload = jsonInBase64url(text);
  if (!payload) throw new AcmeProblem("malformed", "payload must be a JSON object in base64url");
  return payload;
}

/** Decodes a base64url JSON object. */
export function jsonInBase64url(text: string): JsonObject | undefined {
  try {
    const value = JSON.parse(Buffer.from(text, "base64url").toString("utf8"));
    return typeof value === "object" && value !== null && !Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

export interface AcmeCall extends Pick<WriteCall, "cachedStorage" | "storage" | "nowMs" | "warn"> {
  readonly mount: PkiMount;
  readonly directory: Directory;
  readonly signed: SignedRequest;
  /** The values of the variable parts of the path. */
  readonly names: Readonly<Record<string, string | undefined>>;
}

export interface AcmeResponse {
  readonly status?: number;
  readonly body?: JsonObject;
  /** A chain of certificates in PEM, instead of JSON. */
  readonly pem?: string;
  /** Below the directory. */
  readonly location?: string;
  /** The resource above this one, below the directory. */
  readonly up?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Must reject before writing: writes are committed even for an error response. @throws AcmeProblem */
export type AcmeHandler = (call: AcmeCall) => MaybePromise<AcmeResponse>;

/** @throws AcmeProblem when the request was not signed by an account */
export function accountOf({ signed }: AcmeCall): Account {
  if (signed.account) return signed.account;
  throw new AcmeProblem("malformed", "the header must name the account by kid");
}
