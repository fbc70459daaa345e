// Issues CA, server and client certificates, backdated by a day for appliances with clock skew.
import { pemOf } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { signLeaf, signOwnCertificate } from "#lib/crypto/authority-certificates.ts";
import { alternativeNames, DAY_MS, SERIAL_BYTES } from "#lib/crypto/self-signed-certificate.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import type { KeyShape } from "#lib/crypto/x509/signer.ts";
import type { KmipMount } from "../kmip-mount.ts";

/** A certificate with its key, as PEM. */
export interface Identity {
  readonly certificate: string;
  /** PKCS #8. */
  readonly key: string;
}

const AUTHORITY_DAYS = 3650;
const SERVERS = "1.3.6.1.5.5.7.3.1";
const CLIENTS = "1.3.6.1.5.5.7.3.2";

export function newKey({ keyWork }: KmipMount, shape: KeyShape): Promise<AsymmetricKey> {
  return keyWork.make((generateRsa) => makeKey(shape, generateRsa));
}

export function keyPem(key: AsymmetricKey): string {
  return pemOf("PRIVATE KEY", key.toBytes().secret);
}

/** DER of a subject with one name. */
export function commonName(name: string, unit?: string): Uint8Array {
  return writeName([
    ...(unit === undefined ? [] : [{ type: ATTRIBUTES.ou, value: unit }]),
    { type: ATTRIBUTES.common_name, value: name },
  ]);
}

/** @param ttlSeconds 0: ten years */
export async function newAuthority(
  mount: KmipMount,
  name: string,
  { shape, ttlSeconds = 0 }: { readonly shape: KeyShape; readonly ttlSeconds?: number },
): Promise<Identity> {
  const key = await newKey(mount, shape);
  const { random, wallMs } = mount.context;
  const der = await signOwnCertificate(key, {
    subject: commonName(name),
    serialNumber: random.bytes(SERIAL_BYTES),
    nowMs: wallMs(),
    validMs: ttlSeconds * 1000 || AUTHORITY_DAYS * DAY_MS,
  });
  return { certificate: pemOf("CERTIFICATE", der), key: keyPem(key) };
}

interface Leaf {
  /** DER. */
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
  /** Capped by the CA's validity, which is also the default. */
  readonly ttlSeconds?: number;
  /** A server's SANs. Absent: a client certificate. */
  readonly reachedAt?: { readonly names: readonly string[]; readonly addresses: readonly string[] };
}

/** @returns DER */
export async function issue({ context }: KmipMount, authority: Identity, leaf: Leaf): Promise<Uint8Array> {
  const certificate = readCertificate(authority.certificate);
  if (!certificate) throw new TypeError("cannot parse the stored CA certificate");
  if (certificate.notAfterMs <= context.wallMs())
    throwInvalid("the CA has expired: create another with ca/:name/generate");
  const { subject, publicKey, ttlSeconds = Number.POSITIVE_INFINITY, reachedAt } = leaf;
  return signLeaf(
    { certificate, key: AsymmetricKey.ofSecretPem(authority.key) },
    {
      subject,
      serialNumber: context.random.bytes(SERIAL_BYTES),
      nowMs: context.wallMs(),
      validMs: ttlSeconds * 1000,
      publicKey,
      purposes: [reachedAt ? SERVERS : CLIENTS],
      alternativeNames: reachedAt ? alternativeNames(reachedAt) : [],
    },
  );
}

/** Always included, for local clients. */
const OWN_NAMES = { names: ["localhost"], addresses: ["127.0.0.1", "::1"] };

export async function newServerIdentity(
  mount: KmipMount,
  authority: Identity,
  { names, addresses }: { readonly names: readonly string[]; readonly addresses: readonly string[] },
): Promise<Identity> {
  // An RSA CA is the way to serve clients that support only RSA cipher suites.
  const isRsa = AsymmetricKey.ofSecretPem(authority.key).kind.type === "rsa";
  const key = await newKey(mount, isRsa ? { type: "rsa", bits: 2048 } : { type: "ec", bits: 256 });
  const der = await issue(mount, authority, {
    subject: commonName(names[0] ?? "localhost"),
    publicKey: key.publicDer(),
    reachedAt: {
      names: [...new Set([...names, ...OWN_NAMES.names])],
      addresses: [...new Set([...addresses, ...OWN_NAMES.addresses])],
    },
  });
  return { certificate: pemOf("CERTIFICATE", der), key: keyPem(key) };
}
