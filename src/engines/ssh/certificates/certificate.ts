// Certificates of OpenSSH: https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.certkeys
import { concatBytes, encodeBase64, setUint64At } from "#lib/base/bytes.ts";
import { type SshPublicKey, string } from "../keys/public-key.ts";

export type CertificateType = "user" | "host";

export type Options = Readonly<Record<string, string>>;

export interface CertificateContent {
  key: SshPublicKey;
  type: CertificateType;
  keyId: string;
  principals: readonly string[];
  validFromSeconds: number;
  validUntilSeconds: number;
  criticalOptions: Options;
  extensions: Options;
  /** 8 random bytes. */
  serial: Uint8Array;
  /** 32 random bytes. */
  nonce: Uint8Array;
  issuerBlob: Uint8Array;
}

const TYPE_NUMBERS: Readonly<Record<CertificateType, number>> = { user: 1, host: 2 };

/** `ssh-ed25519-cert-v01@openssh.com` for a key of type `ssh-ed25519`. */
function formatOf({ type }: SshPublicKey): string {
  return `${type.replace(/@openssh\.com$/, "")}-cert-v01@openssh.com`;
}

/** The bytes that the issuer signs. */
export function unsignedCertificate(content: CertificateContent): Uint8Array {
  const { key } = content;
  return concatBytes(
    string(formatOf(key)),
    string(content.nonce),
    // The numbers of the key without its type.
    key.blob.subarray(string(key.type).length),
    content.serial,
    Uint8Array.of(0, 0, 0, TYPE_NUMBERS[content.type]),
    string(content.keyId),
    string(concatBytes(...content.principals.map(string))),
    uint64(content.validFromSeconds),
    uint64(content.validUntilSeconds),
    options(content.criticalOptions),
    options(content.extensions),
    string(""),
    string(content.issuerBlob),
  );
}

/** The line of an `id_*-cert.pub` file. */
export function certificateLine(key: SshPublicKey, unsigned: Uint8Array, signature: Uint8Array): string {
  return `${formatOf(key)} ${encodeBase64(concatBytes(unsigned, string(signature)))}\n`;
}

function uint64(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  setUint64At(bytes, 0, value);
  return bytes;
}

/** Ordered by name, as the format demands. */
function options(values: Options): Uint8Array {
  const names = Object.keys(values).sort();
  const parts = names.flatMap((name) => {
    const value = values[name] ?? "";
    return [string(name), string(value === "" ? "" : string(value))];
  });
  return string(concatBytes(...parts));
}
