// An issuer's signers for certificates and for CRLs, whose algorithm is configurable.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { keyIdOfCa, type SignatureBits, type SignatureChoice, shapeOf } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Authority } from "../certificates/build-certificate.ts";
import { keyById, openKey } from "../keys/stored-keys.ts";
import type { PkiMount } from "../pki-mount.ts";
import { certificateOf, type Issuer } from "./stored-issuers.ts";

/** @throws VaultError invalid_request when the issuer has no key */
export function authorityOf(
  mount: PkiMount,
  cachedStorage: ReadStorageView,
  issuer: Issuer,
  choice: SignatureChoice = {},
): Authority {
  const stored =
    keyById(cachedStorage, issuer.keyId) ?? throwInvalid("the issuer has no private key in this mount");
  const certificate = certificateOf(issuer);
  return {
    name: sequence(certificate.subject),
    keyId: keyIdOfCa(certificate),
    signer: mount.signerOf(openKey(stored), choice),
  };
}

/** For CRLs and OCSP responses, with the issuer's revocation algorithm. @throws as above */
export function revocationAuthorityOf(
  mount: PkiMount,
  cachedStorage: ReadStorageView,
  issuer: Issuer,
): Authority {
  return authorityOf(mount, cachedStorage, issuer, revocationChoice(issuer.revocationAlgorithm));
}

/** By the names of Go's crypto/x509, which the API uses. */
const REVOCATION_ALGORITHMS = {
  rsa: [
    "SHA256WithRSA",
    "SHA384WithRSA",
    "SHA512WithRSA",
    "SHA256WithRSAPSS",
    "SHA384WithRSAPSS",
    "SHA512WithRSAPSS",
  ],
  ec: ["ECDSAWithSHA256", "ECDSAWithSHA384", "ECDSAWithSHA512"],
  ed25519: ["PureEd25519", "Ed25519"],
} as const;

export function revocationAlgorithms({ native }: Certificate): readonly string[] {
  const shape = shapeOf(AsymmetricKey.ofCertificate(native));
  if (shape?.type === "mldsa") return [`MLDSA${shape.bits}`];
  return shape ? REVOCATION_ALGORITHMS[shape.type] : [];
}

/** A managed key signs only with its mechanism's padding. @throws VaultError invalid_request */
export function requireManagedPadding(mount: PkiMount, cachedStorage: ReadStorageView, issuer: Issuer): void {
  const id = keyById(cachedStorage, issuer.keyId)?.managed?.id;
  if (id === undefined || !issuer.revocationAlgorithm.includes("RSA")) return;
  const { name, scheme } = mount.findManagedKey({ id });
  if (revocationChoice(issuer.revocationAlgorithm).isPss !== (scheme === "pss"))
    throwInvalid(
      `revocation_signature_algorithm: the mechanism of the managed key ${name} requires ${scheme}`,
    );
}

/** @param name one of the above, or "" */
function revocationChoice(name: string): SignatureChoice {
  const bits = Number(/SHA(\d{3})/.exec(name)?.[1] ?? 0);
  return { isPss: name.endsWith("PSS"), ...(bits > 0 && { bits: bits as SignatureBits }) };
}
