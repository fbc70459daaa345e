// Wrapping tokens as signed JWTs (`X-Vault-Wrap-Format: jwt`): their signature proves, without a request,
// that this cluster issued them. The key is created with the first one.
import { decodeBase64Url, EMPTY_BYTES, utf8, utf8Text } from "#lib/base/bytes.ts";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { isCompactSigned, signCompact } from "#lib/crypto/jws.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

const KEY = clusterKey("core", "wrapping-jwt-key");
const keyRecord = bytesRecord("wrapping-jwt-key", 1);
const ALGORITHM = "ES512";
/** Tolerance for clocks of other machines. */
const LEEWAY_SECONDS = 5;

export interface JwtSubject {
  id: string;
  entry: TokenEntry;
  /** Accessor of the credential in the response, or else of the wrapping token. */
  accessor: string;
}

export class WrappingJwt {
  readonly #apiAddress: () => string;

  /** @param apiAddress where the token can be unwrapped */
  constructor(apiAddress: () => string) {
    this.#apiAddress = apiAddress;
  }

  async sign(transaction: Transaction, { id, entry, accessor }: JwtSubject): Promise<string> {
    const issuedAt = Math.floor(transaction.wallOf(entry.createdAtMs) / 1000);
    const claims = {
      accessor,
      addr: this.#apiAddress(),
      exp: issuedAt + entry.creationTtlSeconds,
      iat: issuedAt,
      jti: id,
      nbf: issuedAt - LEEWAY_SECONDS,
      type: "wrapping",
    };
    const key = knownKey(transaction) ?? (await newKey(transaction));
    return signCompact({ key, algorithm: ALGORITHM }, utf8(JSON.stringify(claims)));
  }

  /** The wrapping token in a JWT of this cluster. */
  async idOf(transaction: Transaction, jwt: string): Promise<string | undefined> {
    const key = knownKey(transaction);
    if (!key || !(await isCompactSigned(jwt, { key, algorithm: ALGORITHM }))) return undefined;
    const payload = decodeBase64Url(jwt.split(".")[1] ?? "") ?? EMPTY_BYTES;
    return (JSON.parse(utf8Text(payload)) as { jti: string }).jti;
  }

  async publicKey(transaction: Transaction): Promise<string> {
    return (knownKey(transaction) ?? (await newKey(transaction))).publicPem();
  }
}

/** Imports another server's key. @param secret PKCS #8 @returns false: this cluster has its own already */
export function adoptWrappingKey(transaction: Transaction, secret: Uint8Array): boolean {
  const present = knownKey(transaction);
  if (present) return present.publicPem() === AsymmetricKey.ofSecret(secret).publicPem();
  transaction.write(keyRecord, KEY, secret);
  return true;
}

function knownKey(transaction: Transaction): AsymmetricKey | undefined {
  const stored = transaction.read(keyRecord, KEY);
  return stored && AsymmetricKey.ofSecret(stored);
}

async function newKey(transaction: Transaction): Promise<AsymmetricKey> {
  const { secret } = await generateKeyBytes({ type: "ec", curve: "P-521" });
  transaction.write(keyRecord, KEY, secret);
  return AsymmetricKey.ofSecret(secret);
}
