// root/sign-intermediate, issuer/:ref/sign-intermediate
import { pemOf } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type Certificate, EXTENSIONS, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { NO_NAMES } from "#lib/crypto/x509/general-names.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { requireChainSize } from "#lib/crypto/x509/submitted-certificates.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { buildCertificate, type CaConstraints, newCertificate } from "../certificates/build-certificate.ts";
import { copiedExtensions, requireSigningRequest } from "../certificates/csr.ts";
import { formatOf, issuedResponse } from "../certificates/response.ts";
import {
  requesterFor,
  serialBytes,
  serialWithColons,
  storeCertificate,
} from "../certificates/stored-certificates.ts";
import { subjectOf } from "../certificates/subject.ts";
import { hasNoOwnLimit, validityFor } from "../certificates/validity.ts";
import { hasUrls, NO_URLS_WARNING, urlsFor } from "../issuers/authority-urls.ts";
import { isSelfIssued } from "../issuers/chains.ts";
import { authorityOf } from "../issuers/issuer-signer.ts";
import { certificateOf, chainOf, requireIssuer } from "../issuers/stored-issuers.ts";
import { requireAllowedKey, signatureChoice } from "../keys/key-shape.ts";
import { requestedNames } from "../names/requested-names.ts";
import type { PkiMount } from "../pki-mount.ts";
import type { Role } from "../roles/role.ts";
import {
  caFields,
  caRole,
  caUsages,
  constraintFields,
  constraintsOf,
  NO_PATH_WARNING,
  requireSubject,
} from "./ca-fields.ts";

const signFields = {
  ...caFields,
  ...constraintFields,
  issuer_ref: text('ID or name of the signing issuer; default "default".'),
  csr: holdingPem(text("The CSR, in PEM.")),
  use_csr_values: boolean("Use the subject and other extensions from the CSR."),
  enforce_leaf_not_after_behavior: boolean(
    "Apply the issuer's leaf_not_after_behavior to a certificate that outlives its issuer; by default it is allowed.",
  ),
  skid: text("Subject key ID in hexadecimal; default: the SHA-1 of the key."),
};
type SignCall = WriteCall<typeof signFields>;

/** These CA extensions come from the parameters, never from the CSR. */
const FROM_PARAMETERS: readonly string[] = [
  EXTENSIONS.basicConstraints,
  EXTENSIONS.keyUsage,
  EXTENSIONS.authorityKeyId,
  EXTENSIONS.subjectKeyId,
];

/** The CSR's name constraints apply unless the parameters set some: dropping them would widen the CA. */
function notCopied({ permitted, excluded }: CaConstraints): readonly string[] {
  const hasOwn = [permitted, excluded].some((limits) => Object.values(limits).flat().length > 0);
  return hasOwn ? [...FROM_PARAMETERS, EXTENSIONS.nameConstraints] : FROM_PARAMETERS;
}

export const signIntermediatePaths = ["root/sign-intermediate", "issuer/:issuer_ref/sign-intermediate"].map(
  (pattern) =>
    definePath<PkiMount>()(signFields, {
      pattern,
      takesBounds: true,
      summary: "Sign an intermediate CA.",
      operations: {
        update: writes(signIntermediate, {
          summary: "Sign the certificate of an intermediate CA.",
        }),
      },
    }),
);

async function signIntermediate(mount: PkiMount, call: SignCall): Promise<Response> {
  const { cachedStorage, storage, fields, caller, warn } = call;
  const format = formatOf(fields);
  const csr = requireSigningRequest(fields.csr ?? "");
  const { use_csr_values: usesCsr = false } = fields;
  const role: Role = { ...caRole(fields), use_csr_common_name: !fields.common_name, use_csr_sans: usesCsr };
  requireAllowedKey(role, csr.key);
  const issuer = requireIssuer(cachedStorage, fields.issuer_ref || "default", "issuing-certificates");
  const signing = certificateOf(issuer);
  const isEnforced =
    fields.enforce_leaf_not_after_behavior || issuer.leafNotAfterBehavior === "always_enforce_err";
  const behavior = isEnforced ? issuer.leafNotAfterBehavior : "permit";
  const hasOwnNames = usesCsr || fields.exclude_cn_from_sans === true;
  const names = { ...fields, exclude_cn_from_sans: hasOwnNames };
  const requested = requestedNames({ role, roleName: "", caller, fields: names, csr });
  const validity = validityFor({
    fields,
    role,
    limits: mount.limits,
    issuer: { notAfterMs: signing.notAfterMs, behavior },
    isUncapped: hasNoOwnLimit(mount.limits),
    nowMs: mount.wallMs(),
    warn,
  });
  if (validity.notAfterMs > signing.notAfterMs) warn("The certificate expires later than its issuer");
  const subject = usesCsr ? csr.subject : subjectOf(role, requested);
  requireSubject(subject);
  const urls = urlsFor(cachedStorage, issuer);
  if (!hasUrls(urls)) warn(NO_URLS_WARNING);
  const ca = constraintsBelow(signing, constraintsOf(fields));
  if (ca.maxPathLength === 0) warn(NO_PATH_WARNING);
  const plan = {
    ...validity,
    ...caUsages(fields),
    subject,
    names: requested.names,
    publicKey: csr.publicKey,
    policies: [],
    urls,
    ca,
    subjectKeyId: keyIdFrom(fields.skid ?? ""),
    ...(usesCsr && { further: copiedExtensions(csr.extensions, notCopied(ca)) }),
  };
  const authority = authorityOf(mount, cachedStorage, issuer, signatureChoice(role));
  const { der, serial } = await newCertificate(mount, plan, authority);
  const holder = requesterFor(caller, { commonName: requested.commonName, role: "" });
  storeCertificate(storage, { serial, notAfterMs: validity.notAfterMs, holder, issuerId: issuer.id, der });
  const chain = [der, ...chainOf(cachedStorage, issuer).map((one) => certificateOf(one).der)];
  return {
    data: {
      ...issuedResponse({ certificate: der, issuingCa: signing.der, chain }, format),
      expiration: Math.floor(validity.notAfterMs / 1000),
      serial_number: serialWithColons(serial),
    },
  };
}

/** A CA's path length must be less than its issuer's. */
export function constraintsBelow({ maxPathLength: most }: Certificate, ca: CaConstraints): CaConstraints {
  if (most === 0) throwInvalid("the issuer has max_path_length = 0, so it cannot have intermediates");
  if (!Number.isFinite(most)) return ca;
  const { maxPathLength = most - 1 } = ca;
  if (maxPathLength >= most) throwInvalid(`max_path_length must be less than ${most}, which is the issuer's`);
  return { ...ca, maxPathLength };
}

function keyIdFrom(hex: string): Uint8Array | undefined {
  if (hex === "") return undefined;
  const digits = hex.replaceAll(/[:\- ]/g, "");
  const isHex = digits.length % 2 === 0 && /^[0-9a-f]{2,128}$/i.test(digits);
  return isHex ? Uint8Array.fromHex(digits) : throwInvalid("skid must be hexadecimal");
}

// root/sign-self-issued: signs another root as it is, so that clients that trust this CA trust that one too.
const selfIssuedFields = {
  issuer_ref: text('ID or name of the signing issuer; default "default".'),
  certificate: holdingPem(text("The root's certificate, in PEM.")),
  require_matching_certificate_algorithms: boolean("Reject a root whose key type differs from the issuer's."),
};
type SelfIssuedCall = WriteCall<typeof selfIssuedFields>;

export const signSelfIssuedPaths = [
  { pattern: "root/sign-self-issued", access: "sudo" as const },
  { pattern: "issuer/:issuer_ref/sign-self-issued", access: "token" as const },
].map(({ pattern, access }) =>
  definePath<PkiMount>()(selfIssuedFields, {
    pattern,
    access,
    summary: "Sign another root CA's certificate unchanged.",
    operations: { update: writes(signSelfIssued, { summary: "Sign the certificate of another root." }) },
  }),
);

async function signSelfIssued(mount: PkiMount, { cachedStorage, fields }: SelfIssuedCall): Promise<Response> {
  requireChainSize("certificate", fields.certificate ?? "");
  const root =
    readCertificate(fields.certificate ?? "") ?? throwInvalid("certificate must be one certificate in PEM");
  if (!root.isCa) throwInvalid("certificate is not a CA certificate");
  if (!AsymmetricKey.ofSubmittedCertificate(root.native))
    throwInvalid("certificate has a public key that cannot be read");
  if (!isSelfIssued(root)) throwInvalid("certificate is not self-issued: its issuer is another CA");
  const issuer = requireIssuer(cachedStorage, fields.issuer_ref || "default", "issuing-certificates");
  const signing = certificateOf(issuer);
  const typeOf = ({ native }: Certificate) => shapeOf(AsymmetricKey.ofCertificate(native))?.type;
  if (fields.require_matching_certificate_algorithms && typeOf(root) !== typeOf(signing))
    throwInvalid("certificate: its key type differs from the issuer's");
  const der = await buildCertificate(
    {
      serialNumber: serialBytes(root.serialNumber),
      subject: sequence(root.subject),
      notBeforeMs: root.notBeforeMs,
      notAfterMs: root.notAfterMs,
      publicKey: sequence(root.publicKey),
      names: NO_NAMES,
      keyUsages: [],
      extendedUsages: [],
      policies: [],
      urls: urlsFor(cachedStorage, issuer),
      further: copiedExtensions(root.extensions, [EXTENSIONS.authorityKeyId]),
    },
    authorityOf(mount, cachedStorage, issuer),
  );
  return { data: { certificate: pemOf("CERTIFICATE", der), issuing_ca: issuer.certificate } };
}
