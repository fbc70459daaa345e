// Certificate functions of External Secrets (https://external-secrets.io/latest/guides/templating/).
import { sameBytes } from "#lib/base/bytes.ts";
import { pemBlocks, pemOf, readPem } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readKeyStore, WRONG_PASSWORD, writeKeyStore } from "#lib/crypto/pkcs12/key-store.ts";
import { RsaSizeError } from "#lib/crypto/rsa/key-size.ts";
import { decryptOaepSync } from "#lib/crypto/rsa/oaep.ts";
import { type Certificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import { subjectNamesOf } from "#lib/crypto/x509/general-names.ts";
import { addressText } from "#lib/crypto/x509/ip-address.ts";
import { FunctionError, SafeError } from "../function-error.ts";
import { fromBytes, ofBuffer, toBuffer, toBytes } from "../text/byte-text.ts";
import { List } from "../values/value.ts";
import { define, type Functions } from "./define.ts";
import { encodeBase64 } from "./texts.ts";

const pemText = (label: string, ders: readonly Uint8Array[]): string =>
  ders.map((der) => `${pemOf(label, der)}\n`).join("");

const UNREADABLE = "it cannot be read";

/** Reports OpenSSL's errors as template errors. @param what a constant */
function attempt<T>(what: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const reason = error instanceof RangeError || error instanceof RsaSizeError ? error.message : UNREADABLE;
    if (reason === WRONG_PASSWORD) throw new SafeError(`${what}: ${WRONG_PASSWORD}`);
    if (reason === UNREADABLE) throw new SafeError(`${what}: ${UNREADABLE}`);
    throw new FunctionError(toBytes(`${what}: ${reason}`), `${what}: ${UNREADABLE}`);
  }
}

function certificatesIn(pem: string): readonly [Certificate, ...Certificate[]] {
  const [first, ...others] = readCertificates(toBuffer(pem));
  const isWhole = (one: Certificate | undefined): one is Certificate => one !== undefined;
  if (!first || !others.every(isWhole)) throw new SafeError("the text does not contain certificates in PEM");
  return [first, ...others];
}

function filterPem(type: string, text: string): string {
  const blocks = readPem(toBuffer(text));
  if (blocks.length === 0 && text !== "") throw new SafeError("filterPEM: the text contains no PEM");
  const wanted = pemBlocks(toBuffer(text)).filter(({ label }) => label.toLowerCase() === type.toLowerCase());
  return wanted.map(({ label, der, headers }) => `${pemOf(label, der, headers)}\n`).join("");
}

const isRoot = ({ authorityKeyId, subjectKeyId }: Certificate): boolean =>
  authorityKeyId.length === 0 || sameBytes(authorityKeyId, subjectKeyId);

/** Orders certificates from leaf to root; `undefined` unless they form a single chain. */
function chainOf(certificates: readonly Certificate[]): readonly Certificate[] | undefined {
  const issuerOf = (one: Certificate): Certificate | undefined =>
    isRoot(one)
      ? undefined
      : certificates.find((other) => other !== one && sameBytes(other.subjectKeyId, one.authorityKeyId));
  const issuers = new Set(certificates.map(issuerOf));
  const [leaf, ...others] = certificates.filter((one) => !issuers.has(one));
  if (!leaf || others.length > 0) return undefined;
  const chain: Certificate[] = [];
  for (let next: Certificate | undefined = leaf; next && !chain.includes(next); next = issuerOf(next))
    chain.push(next);
  return chain;
}

function filterChain(type: string, pem: string): string {
  const chain = chainOf(certificatesIn(pem));
  if (!chain) throw new SafeError("filterCertChain: the certificates are not a single chain");
  const wanted = chain.filter((one, at) => {
    if (type === "root") return isRoot(one) && at === chain.length - 1;
    return !isRoot(one) && (type === "leaf" ? at === 0 : type === "intermediate" && at > 0);
  });
  return pemText(
    "CERTIFICATE",
    wanted.map(({ der }) => der),
  );
}

function namesOf({ extensions, dnsNames, emailAddresses, uris }: Certificate): List {
  const addresses = subjectNamesOf(extensions).addresses.flatMap((bytes) => addressText(bytes) ?? []);
  return new List("string", [...dnsNames, ...addresses, ...emailAddresses, ...uris].map(toBytes));
}

function keyOfStore(password: string, file: string): string {
  const { key } = attempt("PKCS #12", () => readKeyStore(toBuffer(file), fromBytes(password)));
  if (!key) throw new SafeError("the PKCS #12 file has no private key");
  return pemText("PRIVATE KEY", [key.toBytes().secret]);
}

function certificatesOfStore(password: string, file: string): string {
  const { certificates } = attempt("PKCS #12", () => readKeyStore(toBuffer(file), fromBytes(password)));
  const pem = pemText("CERTIFICATE", certificates);
  const chain = chainOf(certificatesIn(pem));
  return chain?.length === certificates.length
    ? pemText(
        "CERTIFICATE",
        chain.map(({ der }) => der),
      )
    : pem;
}

/** @param most how many of the certificates to include. @returns base64 */
function storeOf(pem: string, keyPem: string | undefined, password: string, most = Infinity): string {
  const certificates = certificatesIn(pem)
    .slice(0, most)
    .map(({ der }) => der);
  const file = attempt("the private key", () => {
    const key = keyPem === undefined ? undefined : AsymmetricKey.ofSecretPem(toBuffer(keyPem));
    return writeKeyStore({ key, certificates }, fromBytes(password));
  });
  return encodeBase64(ofBuffer(file));
}

const OAEP_HASHES: Readonly<Record<string, "sha1" | "sha512">> = { SHA1: "sha1", SHA512: "sha512" };

function decrypt(scheme: string, hash: string, data: string, keyPem: string): string {
  if (scheme === "None") return data;
  if (scheme !== "RSA-OAEP") throw new SafeError("rsaDecrypt: the scheme must be RSA-OAEP or None");
  return attempt("rsaDecrypt", () => {
    const key = AsymmetricKey.ofSecretPem(toBuffer(keyPem));
    return ofBuffer(decryptOaepSync(key, toBuffer(data), OAEP_HASHES[hash] ?? "sha256"));
  });
}

const jwkOf = (text: string): Readonly<Record<string, string>> => JSON.parse(fromBytes(text));

export const CERTIFICATE_FUNCTIONS: Functions = {
  filterPEM: define(["string", "string"], filterPem),
  filterCertChain: define(["string", "string"], filterChain),
  certSANs: define(["string"], (pem) => namesOf(certificatesIn(pem)[0])),
  jwkPublicKeyPem: define(["string"], (jwk) =>
    attempt("the JSON Web Key", () => AsymmetricKey.ofPublicJwk(jwkOf(jwk)).publicPem()),
  ),
  jwkPrivateKeyPem: define(["string"], (jwk) =>
    attempt("the JSON Web Key", () =>
      pemText("PRIVATE KEY", [AsymmetricKey.ofSecretJwk(jwkOf(jwk)).toBytes().secret]),
    ),
  ),
  rsaDecrypt: define(["string", "string", "string", "string"], decrypt),
  pkcs12key: define(["string"], (file) => keyOfStore("", file)),
  pkcs12keyPass: define(["string", "string"], keyOfStore),
  pkcs12cert: define(["string"], (file) => certificatesOfStore("", file)),
  pkcs12certPass: define(["string", "string"], certificatesOfStore),
};

/** Their results are salted, so they differ on every call. */
export const KEY_STORE_FUNCTIONS: Functions = {
  pemToPkcs12: define(["string", "string"], (pem, key) => storeOf(pem, key, "", 1)),
  pemToPkcs12Pass: define(["string", "string", "string"], (pem, key, password) =>
    storeOf(pem, key, password, 1),
  ),
  fullPemToPkcs12: define(["string", "string"], (pem, key) => storeOf(pem, key, "")),
  fullPemToPkcs12Pass: define(["string", "string", "string"], (pem, key, password) =>
    storeOf(pem, key, password),
  ),
  pemTruststoreToPKCS12: define(["string"], (pem) => storeOf(pem, undefined, "")),
  pemTruststoreToPKCS12Pass: define(["string", "string"], (pem, password) =>
    storeOf(pem, undefined, password),
  ),
};
