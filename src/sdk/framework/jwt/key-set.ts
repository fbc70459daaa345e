// A provider's published keys (JWKS, RFC 7517). They are cached for a few minutes and refetched when none
// verifies a token: providers rotate keys at any time and may reuse key IDs.
import {
  compactVerify,
  createLocalJWKSet,
  decodeJwt,
  decodeProtectedHeader,
  errors,
  type JSONWebKeySet,
  type JWK,
  type JWSHeaderParameters,
} from "jose";
import { decodeBase64Url, utf8Text } from "#lib/base/bytes.ts";
import { DEFAULT_JSON_LIMITS } from "#lib/base/json/json-limits.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { JsonScanner } from "#lib/base/json/scan-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { type PublicKey, readPublicKeys } from "#lib/crypto/public-key.ts";
import { hasUsableSize, RSA_SIZE_LIMIT } from "#lib/crypto/rsa/key-size.ts";
import type { Egress } from "#sdk/logical/egress.ts";

const MAX_AGE_MS = 300_000;
/** Delay after a failed fetch. */
const RETRY_MS = 30_000;
/** Keys tried for one token. Anyone can attempt a login, and each key takes milliseconds. */
const MAX_KEYS = 100;
/** RFC 7518 requires it, and jose enforces it. */
const MIN_RSA_BITS = 2048;

export interface KeySetPlace {
  readonly url: string;
  readonly caPem: string;
  /** The configured URL whose response supplied `url`. Absent: `url` is configured directly. */
  readonly namedBy?: string;
}

type PublishedKeys = ReturnType<typeof createLocalJWKSet>;

interface Kept {
  readonly place: string;
  readonly fetchedAtMs: number;
  readonly keys: PublishedKeys;
  /** Keys that no warning has named yet. Anyone can attempt a login, so each is named once per fetch. */
  readonly unreported: Set<JWK>;
}

export class KeySet {
  readonly #egress: Egress;
  readonly #logger: Logger;
  #kept: Kept | undefined;
  #retryAtMs = 0;
  /** Concurrent callers share one fetch. */
  #fetching: { readonly place: string; readonly kept: Promise<Kept> } | undefined;

  constructor(egress: Egress, logger: Logger) {
    this.#egress = egress;
    this.#logger = logger;
  }

  /**
   * Returns the claims if a published key signed them.
   * @param isRenewed whether to refetch when no cached key matches
   * @throws VaultError upstream_failed if no keys are available
   */
  async verify(
    token: string,
    algorithms: readonly string[],
    at: KeySetPlace,
    isRenewed = true,
  ): Promise<JsonObject | undefined> {
    const place = JSON.stringify(at);
    const known = this.#kept?.place === place ? this.#kept : undefined;
    // Another provider's logins must not query a failing one each time.
    if (!known && !isRenewed && performance.now() < this.#retryAtMs) return undefined;
    const kept = await this.#current(known, at);
    const claims = await claimsBy(kept.keys, token, algorithms);
    if (claims !== "no key fits") return claims;
    this.#explain(kept, token);
    if (kept !== known || !isRenewed) return undefined;
    const renewed = await claimsBy((await this.fetch(at)).keys, token, algorithms);
    return renewed === "no key fits" ? undefined : renewed;
  }

  /** Logs why the key that the token names was not tried. */
  #explain({ unreported }: Kept, token: string): void {
    const { kid, alg } = decodeProtectedHeader(token);
    for (const key of unreported) {
      const reason = !kid || key.kid === kid ? whyUnusable(key, alg) : undefined;
      if (reason === undefined) continue;
      unreported.delete(key);
      this.#logger.warn("a key of the provider cannot verify the token", { kid: String(key.kid), reason });
    }
  }

  /** Stale keys stay in use while the provider is unreachable, and few logins wait for it. */
  async #current(known: Kept | undefined, at: KeySetPlace): Promise<Kept> {
    if (known && performance.now() - known.fetchedAtMs < MAX_AGE_MS) return known;
    try {
      return await this.fetch(at);
    } catch (error) {
      this.#retryAtMs = performance.now() + RETRY_MS;
      if (!known) throw error;
      this.#kept = { ...known, fetchedAtMs: performance.now() - MAX_AGE_MS + RETRY_MS };
      return this.#kept;
    }
  }

  async fetch(at: KeySetPlace): Promise<Kept> {
    const place = JSON.stringify(at);
    if (this.#fetching?.place === place) return await this.#fetching.kept;
    const fetching = { place, kept: this.#ask(at, place) };
    this.#fetching = fetching;
    try {
      this.#kept = await fetching.kept;
      return this.#kept;
    } finally {
      if (this.#fetching === fetching) this.#fetching = undefined;
    }
  }

  async #ask({ url, caPem, namedBy }: KeySetPlace, place: string): Promise<Kept> {
    try {
      const { status, text } = await this.#egress.request({
        method: "GET",
        url,
        caPem,
        namedBy,
        isPublic: true,
      });
      if (status !== 200) throw new Error(`the JWKS server responded with ${status}`);
      const published = JSON.parse(text, withoutEmptyMembers) as JSONWebKeySet;
      const all = createLocalJWKSet(published).jwks().keys.map(asSigningKey);
      const keys = createLocalJWKSet({ keys: all });
      return { place, fetchedAtMs: performance.now(), keys, unreported: new Set(all) };
    } catch (error) {
      const reason = error instanceof SyntaxError ? "the response is not JSON" : (error as Error).message;
      this.#logger.warn("cannot fetch the provider's keys", { reason });
      throw new VaultError(
        "upstream_failed",
        "the provider returned no keys; see the server's log for the reason",
      );
    }
  }
}

/** Many providers write absent members as `"use": null`, which jose rejects. */
function withoutEmptyMembers(name: string, value: unknown): unknown {
  const isEmpty = value === null || value === "" || (Array.isArray(value) && value.length === 0);
  return isEmpty && name !== "keys" ? undefined : value;
}

/** SPIFFE bundles use `jwt-svid`, and some providers list the operations of the whole key pair. */
function asSigningKey({ ext, ...key }: JWK): JWK {
  const signs = Array.isArray(key.key_ops) && key.key_ops.some((one) => one === "sign" || one === "verify");
  return {
    ...key,
    ...(key.use === "jwt-svid" && { use: "sig" }),
    ...(key.alg === "Ed25519" && { alg: "EdDSA" }),
    ...(signs && { key_ops: ["verify"] }),
  };
}

function modulusBitsOf({ n }: JWK): number {
  const bytes = Buffer.from(String(n), "base64url");
  const first = bytes.findIndex((byte) => byte !== 0);
  return (bytes.length - first) * 8 - (Math.clz32(bytes[first] ?? 0) - 24);
}

function whyUnusable(key: JWK, algorithm: string | undefined): string | undefined {
  if (key.d !== undefined) return "it includes the private key";
  if (key.kty === "RSA" && modulusBitsOf(key) < MIN_RSA_BITS) return `it has fewer than ${MIN_RSA_BITS} bits`;
  if (key.use !== undefined && key.use !== "sig") return `its use is ${JSON.stringify(key.use)}`;
  if (key.key_ops !== undefined && key.key_ops[0] !== "verify") return "its key_ops do not include verify";
  if (key.alg !== undefined && key.alg !== algorithm) return `it is only for ${JSON.stringify(key.alg)}`;
  return undefined;
}

async function claimsBy(
  keys: PublishedKeys,
  token: string,
  algorithms: readonly string[],
): Promise<JsonObject | undefined | "no key fits"> {
  const options = { algorithms: [...algorithms] };
  const claimsOf = async (verified: Promise<{ payload: Uint8Array }>) =>
    JSON.parse(utf8Text((await verified).payload)) as JsonObject;
  // Some issuers send an empty "kid" instead of none.
  const keyFor = ({ kid, ...header }: JWSHeaderParameters) => keys({ ...header, ...(kid && { kid }) });
  try {
    return await claimsOf(compactVerify(token, keyFor, options));
  } catch (error) {
    // Newer keys cannot repair a malformed token, but may replace an unusable key.
    if (error instanceof errors.JWSInvalid || error instanceof errors.JOSEAlgNotAllowed) return undefined;
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) return "no key fits";
    // The token does not say which key has signed it.
    let tried = 0;
    for await (const key of error) {
      if (++tried > MAX_KEYS)
        throwInvalid(`more than ${MAX_KEYS} keys of the provider match the token: it needs a unique "kid"`);
      const claims = await claimsOf(compactVerify(token, key, options)).catch(() => undefined);
      if (claims) return claims;
    }
    return "no key fits";
  }
}

/** No symmetric algorithm: a public key must never serve as a shared secret. */
export const SIGNATURE_ALGORITHMS: readonly string[] = [
  ...["RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384", "PS512"],
  "EdDSA",
];

/** Even tokens with hundreds of groups have only a few kilobytes. */
const MAX_TOKEN_LENGTH = 256 * 1024;

/** Validates a new configuration; a stored one may have more or larger keys. @throws VaultError */
export function requirePublicKeys(
  field: string,
  pems: readonly string[],
  warn: (text: string) => void,
): void {
  const blocks = pems.reduce((total, pem) => total + pem.split("-----BEGIN ").length - 1, 0);
  if (blocks > MAX_KEYS) throwInvalid(`${field}: exceeds the limit of ${MAX_KEYS} keys and certificates`);
  const keys = parsePublicKeys(field, pems);
  if (!keys.every(hasUsableSize)) throwInvalid(`${field}: ${RSA_SIZE_LIMIT}`);
  if (keys.some((key) => (key.asymmetricKeyDetails?.modulusLength ?? MIN_RSA_BITS) < MIN_RSA_BITS))
    warn(`${field}: an RSA key with fewer than ${MIN_RSA_BITS} bits verifies no token`);
}

/** jose and `hasUsableSize` cache their work by key object, so logins must reuse the objects. */
const parsedKeys = new WeakMap<readonly string[], readonly PublicKey[]>();

/** @throws VaultError invalid_request that names the field */
export function parsePublicKeys(field: string, pems: readonly string[]): readonly PublicKey[] {
  const parse = (pem: string, at: number): PublicKey[] =>
    readPublicKeys(pem) ??
    throwInvalid(`${field}: number ${at + 1} is neither a public key nor a certificate in PEM form`);
  return parsedKeys.getOrInsertComputed(pems, () => pems.flatMap(parse));
}

/** The unverified claims; `undefined`: not a JWT, or a duplicate claim, on which parsers disagree. */
export function claimsOf(token: string): JsonObject | undefined {
  if (token.length > MAX_TOKEN_LENGTH || !/^[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) return undefined;
  try {
    const payload = decodeBase64Url(token.split(".")[1] ?? "") ?? new Uint8Array();
    new JsonScanner(payload, DEFAULT_JSON_LIMITS).members();
    return decodeJwt(token) as JsonObject;
  } catch {
    return undefined;
  }
}

/** Returns the claims if one of `keys` signed them. The caller validates the claims. */
export async function signedClaims(
  token: string,
  keys: readonly PublicKey[],
  algorithms: readonly string[] = SIGNATURE_ALGORITHMS,
): Promise<JsonObject | undefined> {
  if (claimsOf(token) === undefined) return undefined;
  for (const key of keys) {
    if (!hasUsableSize(key)) continue;
    try {
      const { payload } = await compactVerify(token, key, { algorithms: [...algorithms] });
      return JSON.parse(utf8Text(payload)) as JsonObject;
    } catch {
      // Another key may have signed it.
    }
  }
  return undefined;
}
