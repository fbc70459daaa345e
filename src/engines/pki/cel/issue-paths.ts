// cel/issue/:role and cel/sign/:role
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { addressText } from "#lib/crypto/x509/ip-address.ts";
import { valuesOf } from "#lib/crypto/x509/name.ts";
import type { CertificateRequest } from "#lib/crypto/x509/request.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { runProgram } from "#sdk/framework/cel/cel-program.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { constraintsBelow } from "../authorities/sign-intermediate.ts";
import { newCertificate } from "../certificates/build-certificate.ts";
import { requireSigningRequest } from "../certificates/csr.ts";
import { leafResponse } from "../certificates/issue-paths.ts";
import { requireNamesOfIssuer } from "../certificates/issuer-limits.ts";
import { requesterFor, storeCertificate } from "../certificates/stored-certificates.ts";
import { hasNoOwnLimit, type Validity, validityFor } from "../certificates/validity.ts";
import { urlsFor } from "../issuers/authority-urls.ts";
import { authorityOf } from "../issuers/issuer-signer.ts";
import { certificateOf, type Issuer, requireIssuer } from "../issuers/stored-issuers.ts";
import { newKeyShape, signatureChoice } from "../keys/key-shape.ts";
import type { PkiMount } from "../pki-mount.ts";
import { FREE_ROLE } from "../roles/role.ts";
import {
  CERTIFICATE_TYPES,
  constraintsOfMessage,
  extensionsOfMessage,
  namesOfMessage,
  type OutputMessage,
  policiesOfMessage,
  subjectOfMessage,
  type TemplateMessage,
  usagesOfMessage,
} from "./certificate-message.ts";
import { requireProgram } from "./program-role.ts";

const fields = { role: text("Name of the role. All other parameters are passed to its CEL program.") };
type IssueCall = WriteCall<typeof fields>;
const removesRoots = boolean("Omit root certificates from ca_chain.");

export const programIssuePaths = [
  { pattern: "cel/issue/:role", summary: "Issue a key and certificate with a CEL role." },
  { pattern: "cel/sign/:role", summary: "Sign a CSR with a CEL role." },
].map(({ pattern, summary }) =>
  definePath<PkiMount>()(fields, {
    pattern,
    summary,
    takesAnyParameter: true,
    operations: {
      update: writes((mount, call) => issue(mount, call, pattern === "cel/sign/:role"), {
        summary,
      }),
    },
  }),
);

async function issue(mount: PkiMount, call: IssueCall, isSigning: boolean): Promise<Response> {
  const { cachedStorage, request } = call;
  const { csr: pem } = parametersOf(call);
  const csr = isSigning ? requireSigningRequest(typeof pem === "string" ? pem : "") : undefined;
  const output = await outputOf(mount, call, csr);
  const template = output.template ?? throwInvalid("the role's program returned no template");
  for (const warning of output.warnings ?? []) if (warning !== "") call.warn(warning);
  const issuer = requireIssuer(cachedStorage, output.issuer_ref || "default", "issuing-certificates");
  const validity = validityOf(mount, call, template, issuer);
  const key =
    csr?.key ?? (await mount.makeKey(newKeyShape(output.key_type ?? "", output.key_bits ?? 0), request));
  const ca = constraintsOfMessage(template, isSigning);
  const choice = signatureChoice(output);
  const { der, serial } = await newCertificate(
    mount,
    {
      ...validity,
      ...usagesOfMessage(template),
      subject: subjectOfMessage(template.Subject),
      names: namesOfMessage(template),
      publicKey: key.publicDer(),
      policies: policiesOfMessage(template),
      urls: urlsFor(cachedStorage, issuer),
      ca: ca && constraintsBelow(certificateOf(issuer), ca),
      deniesCa: template.BasicConstraintsValid ?? false,
      subjectKeyId: output.subject_key_id,
      further: extensionsOfMessage(template),
    },
    authorityOf(mount, cachedStorage, issuer, choice),
  );
  requireNamesOfIssuer(issuer, der);
  const leaf = { ...validity, der, key, serial };
  if (!output.no_store) store(call, issuer, template, leaf);
  const rootsParameter = request.parameters.get("remove_roots_from_chain");
  return leafResponse(mount, cachedStorage, {
    issuer,
    leaf,
    showsKey: !isSigning,
    hasLease: output.generate_lease === true && !output.no_store,
    removesRoots: rootsParameter !== undefined && removesRoots.parse(rootsParameter) === true,
    format: { format: "pem", isPkcs8: false },
  });
}

function parametersOf({ request }: IssueCall): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    [...request.parameters].map(([name, value]) => [name, value instanceof RawJson ? value.toJSON() : value]),
  );
}

/** @throws VaultError invalid_request with the program's reason */
async function outputOf(
  mount: PkiMount,
  call: IssueCall,
  csr: CertificateRequest | undefined,
): Promise<OutputMessage> {
  const { cachedStorage, caller } = call;
  const { role = "" } = call.fields;
  const verdict = await runProgram(requireProgram(cachedStorage, role), {
    types: CERTIFICATE_TYPES,
    variables: {
      request: { ...parametersOf(call), role },
      now: new Date(mount.wallMs()),
      use_csr: csr !== undefined,
      entity_id: caller?.entityId ?? "",
      ...(csr && { parsed_csr: describeRequest(csr) }),
    },
    // Stored programs may treat a request's integers as doubles.
    mixesNumbers: true,
    identity: (expression) => caller?.identityValue(expression),
  });
  if ("message" in verdict) return verdict.message as OutputMessage;
  return throwInvalid(
    `role ${JSON.stringify(role)} rejected this certificate: ${verdict.rejection || "request denied"}`,
  );
}

/** The issuer's leaf_not_after_behavior applies here too. */
function validityOf(
  mount: PkiMount,
  { warn }: IssueCall,
  template: TemplateMessage,
  issuer: Issuer,
): Validity {
  const { NotBefore, NotAfter } = template;
  return validityFor({
    fields: {
      ...(NotBefore && { not_before: NotBefore.toISOString() }),
      ...(NotAfter && { not_after: NotAfter.toISOString() }),
    },
    role: { ...FREE_ROLE, not_before_bound: "permit" },
    limits: mount.limits,
    isUncapped: hasNoOwnLimit(mount.limits),
    issuer: { notAfterMs: certificateOf(issuer).notAfterMs, behavior: issuer.leafNotAfterBehavior },
    nowMs: mount.wallMs(),
    warn,
  });
}

function store(
  { storage, caller, fields: { role = "" } }: IssueCall,
  { id: issuerId }: Issuer,
  { Subject, DNSNames }: TemplateMessage,
  { serial, notAfterMs, der }: Validity & { readonly serial: string; readonly der: Uint8Array },
): void {
  const commonName = Subject?.CommonName ?? DNSNames?.[0] ?? "";
  const holder = requesterFor(caller, { commonName, role: `cel/${role}` });
  storeCertificate(storage, { serial, notAfterMs, holder, issuerId, der });
}

// Programs see a CSR as `parsed_csr`, with the names of Go's crypto/x509.
const ALGORITHMS = { rsa: "RSA", ec: "ECDSA", ed25519: "Ed25519", mldsa: "ML-DSA" } as const;

function describeRequest(csr: CertificateRequest): Readonly<Record<string, unknown>> {
  const { subjectAttributes: name, extensions, names } = csr;
  const type = shapeOf(csr.key)?.type;
  return {
    Subject: {
      CommonName: valuesOf(name, "common_name").at(-1) ?? "",
      SerialNumber: valuesOf(name, "serial_number").at(-1) ?? "",
      Country: valuesOf(name, "country"),
      Organization: valuesOf(name, "organization"),
      OrganizationalUnit: valuesOf(name, "ou"),
      Locality: valuesOf(name, "locality"),
      Province: valuesOf(name, "province"),
      StreetAddress: valuesOf(name, "street_address"),
      PostalCode: valuesOf(name, "postal_code"),
    },
    DNSNames: names.dns,
    EmailAddresses: names.emails,
    IPAddresses: names.addresses.map((address) => addressText(address) ?? ""),
    // As in Go, another spelling of the scheme must not pass a check.
    URIs: names.uris.map((uri) => uri.replace(/^[a-z][a-z\d+.-]*:/i, (scheme) => scheme.toLowerCase())),
    PublicKeyAlgorithm: type ? ALGORITHMS[type] : "",
    RawSubjectPublicKeyInfo: csr.publicKey,
    Extensions: Object.fromEntries(extensions.map(({ oid, value }) => [oid, value])),
  };
}
