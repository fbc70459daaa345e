// issue/:role generates a key and certificate; sign/:role and sign-verbatim sign a CSR.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { keyIdOfCa } from "#lib/crypto/x509/signer.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { boolean, integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { isSelfIssued } from "../issuers/chains.ts";
import { certificateOf, chainOf, type Issuer, requireIssuer } from "../issuers/stored-issuers.ts";
import { keyForRole, requireAllowedKey } from "../keys/key-shape.ts";
import { nameFields, userIdField } from "../names/requested-names.ts";
import type { PkiMount } from "../pki-mount.ts";
import { certificateSecret } from "../revocation/revoke-paths.ts";
import { requireKnownUsages } from "../roles/key-usages.ts";
import { FREE_ROLE, type Role, requireRole } from "../roles/role.ts";
import { requestsCa, requireSigningRequest } from "./csr.ts";
import { issueLeaf, type Leaf, type LeafRequest } from "./issue-leaf.ts";
import { formatFields, formatOf, issuedResponse, type ResponseFormat } from "./response.ts";
import { keyIdWithColons, serialWithColons } from "./stored-certificates.ts";
import { validityFields } from "./validity.ts";

const commonFields = {
  role: text("Name of the role."),
  issuer_ref: text("Issuer ID or name, in the path. Overrides the role."),
  ...nameFields,
  ...userIdField,
  ...validityFields,
  ...formatFields,
  remove_roots_from_chain: boolean("Omit root certificates from ca_chain."),
};
const issueFields = {
  ...commonFields,
  key_type: text("Key type, if the role has key_type = any."),
  key_bits: integer("Key size, if the role has key_type = any."),
};
const csrField = { csr: holdingPem(text("The CSR, in PEM.")) };
const signFields = { ...commonFields, ...csrField };
const verbatimFields = {
  ...commonFields,
  ...csrField,
  key_usage: textList("Key usage, if the CSR has none."),
  ext_key_usage: textList("Purposes, likewise."),
  ext_key_usage_oids: textList("Extended key usage OIDs, if the CSR has none."),
  signature_bits: integer("Signature hash size: 256, 384, 512, or 0 to choose by key."),
  use_pss: boolean("Use PSS signatures with an RSA issuer."),
  basic_constraints_valid_for_non_ca: boolean("Add basic constraints that mark the certificate as not a CA."),
};

type CommonCall = WriteCall<typeof commonFields>;

const issuePaths = ["issue/:role", "issuer/:issuer_ref/issue/:role"].map((pattern) =>
  definePath<PkiMount>()(issueFields, {
    pattern,
    summary: "Issue a certificate with a new key.",
    operations: {
      update: writes((mount, call) => issue(mount, call, issuerChoice(pattern, call)), {
        summary: "Create a key and its certificate. The key is not stored.",
      }),
    },
  }),
);

const signPaths = ["sign/:role", "issuer/:issuer_ref/sign/:role"].map((pattern) =>
  definePath<PkiMount>()(signFields, {
    pattern,
    servesNodes: true,
    summary: "Sign a CSR within the constraints of a role.",
    operations: {
      update: writes((mount, call) => sign(mount, call, issuerChoice(pattern, call)), {
        summary: "Sign a CSR.",
      }),
    },
  }),
);

const verbatimPaths = [
  "sign-verbatim",
  "sign-verbatim/:role",
  "issuer/:issuer_ref/sign-verbatim",
  "issuer/:issuer_ref/sign-verbatim/:role",
].map((pattern) =>
  definePath<PkiMount>()(verbatimFields, {
    pattern,
    servesNodes: true,
    summary: "Sign a CSR verbatim, without the constraints of a role.",
    operations: {
      update: writes((mount, call) => signVerbatim(mount, call, issuerChoice(pattern, call)), {
        summary: "Sign the subject and extensions of a CSR verbatim.",
      }),
    },
  }),
);

export const issuingPaths = [...issuePaths, ...signPaths, ...verbatimPaths];

/** Only the path may override the role's issuer, since policies match paths. `undefined`: none. */
function issuerChoice(pattern: string, { fields }: CommonCall): string | undefined {
  return pattern.startsWith("issuer/") ? (fields.issuer_ref ?? "") : undefined;
}

function issue(mount: PkiMount, call: WriteCall<typeof issueFields>, issuerRef?: string): Promise<Response> {
  const roleName = call.fields.role ?? "";
  const role = requireRole(call.cachedStorage, roleName);
  if (role.require_csr) throwInvalid("the role only signs CSRs: require_csr = true");
  const issuer = issuerFor(call, role, issuerRef);
  return respondWith(mount, call, { role, roleName, issuer, key: keyForRole(role, call.fields, call.warn) });
}

function sign(mount: PkiMount, call: WriteCall<typeof signFields>, issuerRef?: string): Promise<Response> {
  const { cachedStorage, fields, warn } = call;
  const role = requireRole(cachedStorage, fields.role ?? "");
  const csr = requireSigningRequest(fields.csr ?? "");
  if (requestsCa(csr)) throwInvalid("csr asks for a CA, which a role does not allow: use sign-intermediate");
  requireAllowedKey(role, csr.key);
  if (role.use_csr_common_name && fields.common_name) {
    warn("common_name is used only if the CSR has none: the role has use_csr_common_name = true");
  }
  if (role.use_csr_sans && fields.alt_names?.length)
    warn("alt_names are ignored: the role has use_csr_sans = true");
  const issuer = issuerFor(call, role, issuerRef);
  return respondWith(mount, call, { role, roleName: fields.role ?? "", issuer, key: csr.key, csr });
}

function signVerbatim(
  mount: PkiMount,
  call: WriteCall<typeof verbatimFields>,
  issuerRef?: string,
): Promise<Response> {
  const { cachedStorage, fields } = call;
  const csr = requireSigningRequest(fields.csr ?? "");
  if (requestsCa(csr)) throwInvalid("csr asks for a CA: use sign-intermediate");
  requireKnownUsages(fields);
  const role = verbatimRole(fields.role ? requireRole(cachedStorage, fields.role) : undefined, fields);
  requireAllowedKey(role, csr.key);
  const issuer = issuerFor(call, role, issuerRef);
  const roleName = fields.role ?? "";
  return respondWith(mount, call, { role, roleName, issuer, key: csr.key, csr, isVerbatim: true });
}

/** Only the role's validity, storage and issuer settings apply. */
function verbatimRole(role: Role | undefined, fields: WriteCall<typeof verbatimFields>["fields"]): Role {
  return {
    ...FREE_ROLE,
    require_cn: false,
    server_flag: false,
    client_flag: false,
    key_usage: fields.key_usage ?? FREE_ROLE.key_usage,
    ext_key_usage: fields.ext_key_usage ?? [],
    ext_key_usage_oids: fields.ext_key_usage_oids ?? [],
    signature_bits: fields.signature_bits ?? 0,
    use_pss: fields.use_pss ?? false,
    basic_constraints_valid_for_non_ca:
      fields.basic_constraints_valid_for_non_ca ?? role?.basic_constraints_valid_for_non_ca ?? false,
    ...(role && {
      ttl: role.ttl,
      max_ttl: role.max_ttl,
      not_before_duration: role.not_before_duration,
      not_before_bound: role.not_before_bound,
      not_after_bound: role.not_after_bound,
      generate_lease: role.generate_lease,
      no_store: role.no_store,
      issuer_ref: role.issuer_ref,
    }),
  };
}

function issuerFor({ cachedStorage }: CommonCall, role: Role, reference = role.issuer_ref): Issuer {
  return requireIssuer(cachedStorage, reference, "issuing-certificates");
}

async function respondWith(mount: PkiMount, call: CommonCall, request: LeafRequest): Promise<Response> {
  const { cachedStorage, fields } = call;
  const format = formatOf(fields);
  const leaf = await issueLeaf(mount, call, request);
  return leafResponse(mount, cachedStorage, {
    issuer: request.issuer,
    leaf,
    showsKey: request.csr === undefined,
    hasLease: request.role.generate_lease,
    removesRoots: fields.remove_roots_from_chain ?? false,
    format,
  });
}

interface IssuedLeaf {
  readonly issuer: Issuer;
  readonly leaf: Leaf;
  /** The key was generated here. */
  readonly showsKey: boolean;
  readonly hasLease: boolean;
  readonly removesRoots: boolean;
  readonly format: ResponseFormat;
}

export function leafResponse(mount: PkiMount, cachedStorage: ReadStorageView, issued: IssuedLeaf): Response {
  const { issuer, leaf, showsKey, format } = issued;
  const chain = chainOf(cachedStorage, issuer).map(certificateOf);
  const shown = issued.removesRoots ? chain.filter((one) => !isSelfIssued(one)) : chain;
  const issuingCa = certificateOf(issuer).der;
  const key = showsKey ? leaf.key : undefined;
  const data = {
    ...issuedResponse({ certificate: leaf.der, issuingCa, chain: shown.map(({ der }) => der), key }, format),
    authority_key_id: keyIdWithColons(keyIdOfCa(certificateOf(issuer))),
    serial_number: serialWithColons(leaf.serial),
    not_before: Math.floor(leaf.notBeforeMs / 1000),
    expiration: Math.floor(leaf.notAfterMs / 1000),
  };
  if (!issued.hasLease) return { data };
  const ttlSeconds = Math.max(1, Math.floor((leaf.notAfterMs - mount.wallMs()) / 1000));
  const internal = { serial: leaf.serial };
  return {
    data,
    secret: {
      kind: certificateSecret.name,
      ttlSeconds,
      maxTtlSeconds: ttlSeconds,
      renewable: false,
      internal,
    },
  };
}
