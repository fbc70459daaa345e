// A named key that signs identity tokens and rotates automatically. The next key is published before it
// signs, since verifiers cache public keys; former keys stay published until their tokens expire.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { bytesRecord, jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { type AlgorithmName, type JwtKey, keyKindOf } from "./jwt.ts";

interface PublicKey {
  readonly id: string;
  readonly algorithm: AlgorithmName;
  readonly jwk: Readonly<Record<string, string>>;
}

export interface SigningKey {
  readonly name: string;
  readonly algorithm: AlgorithmName;
  readonly rotationSeconds: number;
  readonly verificationSeconds: number;
  /** Clients whose roles may use it; `*`: all. */
  readonly allowedClientIds: readonly string[];
  readonly current: PublicKey;
  readonly next: PublicKey;
  readonly former: readonly (PublicKey & { readonly endsAtMs: number })[];
  readonly rotatesAtMs: number;
}

const signingKeyRecord = jsonRecord<SigningKey>("identity-oidc-key", 1);
/** PKCS #8. */
const secretRecord = bytesRecord("identity-oidc-secret", 1);

export const KEYS = "oidc/key/";
const SECRETS = "oidc/secret/";

export function readKey(storage: ReadStorageView, name: string): SigningKey | undefined {
  return storage.read(signingKeyRecord, KEYS + name);
}

/** Omits the settings, because `allowedClientIds` can be large. */
type PublishedKey = Pick<SigningKey, "current" | "next" | "former" | "rotatesAtMs">;

export async function publishedKeys(
  storage: ReadStorageView,
  names: readonly string[],
): Promise<PublishedKey[]> {
  const found = await mapInSlices(names, (name) => {
    const key = readKey(storage, name);
    return key
      ? { current: key.current, next: key.next, former: key.former, rotatesAtMs: key.rotatesAtMs }
      : [];
  });
  return found.flat();
}

export async function allKeys(storage: ReadStorageView): Promise<PublishedKey[]> {
  return publishedKeys(storage, await storage.list(KEYS));
}

export type KeySettings = Omit<SigningKey, keyof PublishedKey>;

/** Exists implicitly. Its key pairs are generated when a role first uses it. */
export const DEFAULT_KEY: KeySettings = {
  name: "default",
  algorithm: "RS256",
  rotationSeconds: 86_400,
  verificationSeconds: 86_400,
  allowedClientIds: ["*"],
};

export function readSettings(storage: ReadStorageView, name: string): KeySettings | undefined {
  return readKey(storage, name) ?? (name === DEFAULT_KEY.name ? DEFAULT_KEY : undefined);
}

export interface KeyMaker {
  storage: StorageView;
  nowMs: number;
  keyWork: KeyWork;
}

/** Stores the settings; a new key, and one with another algorithm, also gets new key pairs. */
export async function writeKey(maker: KeyMaker, settings: KeySettings): Promise<void> {
  const { storage, nowMs } = maker;
  const before = readKey(storage, settings.name);
  const rotatesAtMs = nowMs + settings.rotationSeconds * 1000;
  if (before?.algorithm === settings.algorithm) {
    storage.write(signingKeyRecord, KEYS + settings.name, { ...before, ...settings, rotatesAtMs });
    return;
  }
  const [current, next] = [
    await newPair(maker, settings.algorithm),
    await newPair(maker, settings.algorithm),
  ];
  const former = before ? retired(maker, before, before.verificationSeconds) : [];
  if (before) storage.delete(SECRETS + before.next.id);
  storage.write(signingKeyRecord, KEYS + settings.name, { ...settings, current, next, former, rotatesAtMs });
}

/** @param verificationSeconds how long tokens of the current key can still be verified */
export async function rotateKey(
  maker: KeyMaker,
  key: SigningKey,
  verificationSeconds = key.verificationSeconds,
): Promise<void> {
  const former = retired(maker, key, verificationSeconds);
  maker.storage.write(signingKeyRecord, KEYS + key.name, {
    ...key,
    current: key.next,
    next: await newPair(maker, key.algorithm),
    former,
    rotatesAtMs: maker.nowMs + key.rotationSeconds * 1000,
  });
}

interface AdoptedPair {
  readonly id: string;
  readonly secret: AsymmetricKey;
}

/** Imported key pairs for a key of the same name. */
export interface AdoptedKeys {
  readonly current: AdoptedPair;
  /** Absent: keep this cluster's next key. */
  readonly next: AdoptedPair | undefined;
  readonly former: readonly { readonly id: string; readonly key: AsymmetricKey; readonly endsAtMs: number }[];
  readonly rotatesAtMs: number;
}

/** Replaces the key pairs with imported ones, so that their tokens and cached key sets stay valid. */
export function adoptKeys(storage: StorageView, key: SigningKey, adopted: AdoptedKeys): void {
  const { algorithm } = key;
  const take = (pair: AdoptedPair, replaced: PublicKey): PublicKey => {
    storage.delete(SECRETS + replaced.id);
    storage.write(secretRecord, SECRETS + pair.id, pair.secret.toBytes().secret);
    return { id: pair.id, algorithm, jwk: pair.secret.publicJwk() };
  };
  storage.write(signingKeyRecord, KEYS + key.name, {
    ...key,
    current: take(adopted.current, key.current),
    next: adopted.next ? take(adopted.next, key.next) : key.next,
    former: adopted.former.map(({ id, key: old, endsAtMs }) => ({
      id,
      algorithm,
      jwk: old.publicJwk(),
      endsAtMs,
    })),
    rotatesAtMs: adopted.rotatesAtMs,
  });
}

export function deleteKey(storage: StorageView, { name, current, next }: SigningKey): void {
  storage.delete(SECRETS + current.id);
  storage.delete(SECRETS + next.id);
  storage.delete(KEYS + name);
}

/** Adds the current key to the former ones, and deletes its private key. */
function retired(
  { storage, nowMs }: KeyMaker,
  key: SigningKey,
  verificationSeconds: number,
): SigningKey["former"] {
  storage.delete(SECRETS + key.current.id);
  const left = key.former.filter(({ endsAtMs }) => endsAtMs > nowMs);
  return [...left, { ...key.current, endsAtMs: nowMs + verificationSeconds * 1000 }];
}

async function newPair({ storage, keyWork }: KeyMaker, algorithm: AlgorithmName): Promise<PublicKey> {
  const id = randomUuid();
  const { secret } = await keyWork.make((rsa) => generateKeyBytes(keyKindOf(algorithm), rsa));
  storage.write(secretRecord, SECRETS + id, secret);
  return { id, algorithm, jwk: AsymmetricKey.ofSecret(secret).publicJwk() };
}

export function signerOf(storage: ReadStorageView, { current }: SigningKey): JwtKey {
  const secret = storage.read(secretRecord, SECRETS + current.id);
  if (!secret) throw new TypeError("the private key of a signing key is missing");
  return { id: current.id, algorithm: current.algorithm, key: AsymmetricKey.ofSecret(secret) };
}

function publishedOf({ current, next, former }: PublishedKey, nowMs: number): PublicKey[] {
  return [current, next, ...former.filter(({ endsAtMs }) => endsAtMs > nowMs)];
}

/** The public keys as a JWK set (RFC 7517 §5). */
export function jwkSet(keys: readonly PublishedKey[], nowMs: number): JsonObject {
  const published = keys.flatMap((key) => publishedOf(key, nowMs));
  return {
    keys: published.map(({ id, algorithm, jwk }) => ({ use: "sig", kid: id, alg: algorithm, ...jwk })),
  };
}

/** How long the key set stays complete: the next key of each is already in it. */
export function secondsUntilRotation(keys: readonly PublishedKey[], nowMs: number): number {
  const firstMs = Math.min(...keys.map(({ rotatesAtMs }) => rotatesAtMs));
  return Math.max(0, Math.floor((firstMs - nowMs) / 1000));
}

export function findPublished(
  keys: readonly PublishedKey[],
  keyId: string,
  nowMs: number,
): JwtKey | undefined {
  const found = keys.flatMap((key) => publishedOf(key, nowMs)).find(({ id }) => id === keyId);
  return found && { id: keyId, algorithm: found.algorithm, key: AsymmetricKey.ofPublicJwk(found.jwk) };
}

/** Visits the next key and rotates it if due. @returns the key's name; `undefined`: no more keys */
export async function rotateNextDue(maker: KeyMaker, after: string | undefined): Promise<string | undefined> {
  const [name] = await maker.storage.list(KEYS, { limit: 1, after });
  const key = name === undefined ? undefined : readKey(maker.storage, name);
  if (key && key.rotatesAtMs <= maker.nowMs) await rotateKey(maker, key);
  return name;
}
