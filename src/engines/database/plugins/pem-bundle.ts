// `pem_bundle` and `pem_json`: CAs, and a certificate with its key, in one setting.
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { ClientIdentity } from "#sdk/logical/egress.ts";
import { type ConnectionDetails, textIn } from "./plugin.ts";

export interface PemBundle {
  /** "": those that the system trusts. */
  readonly caPem: string;
  readonly identity: ClientIdentity | undefined;
}

/** With a key, the first certificate is the client's and the others are CAs. */
export function readPemBundle(details: ConnectionDetails): PemBundle | undefined {
  const [bundle, json] = [textIn(details, "pem_bundle"), textIn(details, "pem_json")];
  const field = json === "" ? "pem_bundle" : "pem_json";
  if (bundle === "" && json === "") return undefined;
  const pem = json === "" ? bundle : pemOfJson(json);
  const blocks = pemBlocks(pem ?? throwInvalid("pem_json: expected JSON from the pki engine"));
  const pems = (kind: RegExp) =>
    blocks
      .filter(({ label }) => kind.test(label))
      .map(({ label, der, headers }) => pemOf(label, der, headers));
  const certificates = pems(/^CERTIFICATE$/);
  const [keyPem] = pems(/PRIVATE KEY$/);
  if (certificates.length === 0) throwInvalid(`${field}: expected certificates as PEM`);
  if (keyPem === undefined) return { caPem: certificates.join("\n"), identity: undefined };
  const [certificatePem = "", ...authorities] = certificates;
  return { caPem: authorities.join("\n"), identity: { certificatePem, keyPem } };
}

/** Reads a PKI response: `certificate`, `private_key`, `issuing_ca`. `undefined`: it is not JSON. */
export function pemOfJson(json: string): string | undefined {
  try {
    const { certificate, private_key: key, issuing_ca: authority, ca_chain: chain } = JSON.parse(json);
    return [certificate, key, authority, chain].flat().filter(Boolean).join("\n");
  } catch {
    return undefined;
  }
}
