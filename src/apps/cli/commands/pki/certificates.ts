// Reads issuers by their paths, and compares two of them.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { isJsonObject, textsOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";

export interface ReadIssuer {
  readonly path: string;
  readonly name: string;
  /** Empty if the mount does not have the key. */
  readonly keyId: string;
  readonly certificate: Certificate;
  /** PEM. */
  readonly chain: readonly string[];
}

/** @param path of an issuer, such as `pki/issuer/default`. @throws CliError */
export async function readIssuer(call: Call<FlagSet>, path: string): Promise<ReadIssuer> {
  const envelope = await call.read(`Error reading ${path}`, path);
  const { certificate: pem, ca_chain: chain, issuer_name: name, key_id: keyId } = envelope?.data ?? {};
  const certificate = typeof pem === "string" ? readCertificate(pem) : undefined;
  if (!certificate) throw new CliError(`${path} is not an issuer: use a path like pki/issuer/default`, 2);
  return { path, name: String(name ?? ""), keyId: String(keyId ?? ""), certificate, chain: textsOf(chain) };
}

export interface Match {
  readonly subject_match: boolean;
  readonly key_id_match: boolean;
  readonly path_match: boolean;
  readonly signature_match: boolean;
  readonly trust_match: boolean;
}

/** Whether one certificate has issued the other, by several criteria. */
export function compareIssuers(parent: ReadIssuer, child: ReadIssuer): Match {
  const { certificate: above } = parent;
  const { certificate: below } = child;
  const isSignedBy = (one: Certificate, other: Certificate) =>
    one.native.checkIssued(other.native) && one.native.verify(other.native.publicKey);
  const chain = child.chain.flatMap((pem) => readCertificate(pem) ?? []);
  return {
    subject_match: Buffer.from(above.subject).equals(below.issuer),
    key_id_match: Buffer.from(above.subjectKeyId).equals(below.authorityKeyId),
    path_match: chain.some(({ der }) => Buffer.from(der).equals(above.der)),
    signature_match: isSignedBy(below, above),
    trust_match: isTrusted(below, above, chain, isSignedBy),
  };
}

/** Whether the chain connects the two certificates. */
function isTrusted(
  below: Certificate,
  above: Certificate,
  chain: readonly Certificate[],
  isSignedBy: (one: Certificate, other: Certificate) => boolean,
): boolean {
  const reached = new Set([below]);
  for (const one of reached) {
    if (isSignedBy(one, above)) return true;
    for (const next of chain) if (!reached.has(next) && isSignedBy(one, next)) reached.add(next);
  }
  return false;
}

/** Paths of all pki mounts, without a trailing slash. */
export async function pkiMounts(client: VaultClient): Promise<string[]> {
  const { data = {} } = (await client.read("sys/mounts")) ?? {};
  const mounts = Object.entries(data).filter(([, mount]) => isJsonObject(mount) && mount.type === "pki");
  return mounts.map(([path]) => path.replace(/\/$/, ""));
}

export async function issuersOf(client: VaultClient, mount: string): Promise<string[]> {
  const envelope = await client.list(`${mount}/issuers`);
  return textsOf(envelope?.data?.keys).map((id) => `${mount}/issuer/${id}`);
}
