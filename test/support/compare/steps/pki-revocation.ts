// pki: revocation, its lists, OCSP, and tidying.
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { ocspRequestFor } from "#lib/crypto/x509/ocsp-proof.ts";
import { foreignRoot, plainRequest } from "../signing-requests.ts";
import { drop, get, list, post, type Step } from "../step.ts";

const question = ({ certificate = "", issuing_ca = "" }: Readonly<Record<string, string>>): string => {
  const [leaf, issuer] = [readCertificate(certificate), readCertificate(issuing_ca)];
  if (!leaf || !issuer) throw new Error("there is no certificate to ask about");
  return Buffer.from(ocspRequestFor({ certificate: leaf, issuer })).toString("base64");
};
const inPath = (data: Readonly<Record<string, string>>): string => encodeURIComponent(question(data));
const asked = (bytes: string): Step => ({
  method: "POST",
  path: "pki/ocsp",
  bytes,
  headers: { "Content-Type": "application/ocsp-request" },
  as: "nobody",
});

const REVOKE: Step[] = [
  post(
    "pki/issue/web",
    { common_name: "gone.example.org" },
    {
      keep: {
        gone: "data.certificate",
        goneSerial: "data.serial_number",
        goneKey: "data.private_key",
        question,
        inPath,
      },
    },
  ),
  asked("{question}"),
  get("pki/ocsp/{inPath}", { as: "nobody" }),
  post("pki/revoke", {}),
  post("pki/revoke", { serial_number: "00:11" }),
  post("pki/revoke", { serial_number: "nonsense" }),
  post("pki/revoke", { serial_number: "{goneSerial}" }),
  post("pki/revoke", { serial_number: "{goneSerial}" }),
  post("pki/revoke", { certificate: "{gone}" }),
  post("pki/revoke", { certificate: "{gone}", serial_number: "{goneSerial}" }),
  post("pki/revoke", { certificate: "x" }),
  post("pki/revoke", { certificate: foreignRoot.certificate }),
  post("pki/revoke", { certificate: "{lost}" }),
  post("pki/revoke-with-key", { serial_number: "{leafSerial}" }),
  post("pki/revoke-with-key", { serial_number: "{leafSerial}", private_key: "{goneKey}" }),
  post("pki/revoke-with-key", { serial_number: "{leafSerial}", private_key: "x" }),
  post("pki/revoke-with-key", { serial_number: "{leafSerial}", private_key: "{leafKey}" }),
  post("pki/revoke", { serial_number: "{rootSerial}" }),
  get("pki/cert/{goneSerial}"),
  asked("{question}"),
  asked("AAAA"),
  get("pki/ocsp/AAAA", { as: "nobody" }),
  get("pki/ocsp", { as: "nobody" }),
  get("pki/crl", { as: "nobody" }),
  get("pki/crl/pem", { as: "nobody" }),
  get("pki/cert/crl", { as: "nobody" }),
  get("pki/cert/crl/raw", { as: "nobody" }),
  get("pki/cert/crl/raw/pem", { as: "nobody" }),
  get("pki/crl/rotate"),
  get("pki/crl/rotate-delta"),
  get("pki/crl/rotate", { as: "nobody" }),
  list("pki/certs/revoked"),
  post("pki/config/crl", { disable: true }),
  get("pki/crl/pem", { as: "nobody" }),
  post("pki/config/crl", { disable: false, ocsp_disable: true }),
  asked("{question}"),
  post("pki/config/crl", { ocsp_disable: false }),
  post("pki/issuer/{fullId}/revoke", {}),
  post("pki/issuer/{fullId}/revoke", {}),
  get("pki/issuer/{fullId}"),
  post("pki/issuer/none/revoke", {}),
  post("pki-below/issuer/default/revoke", {}),
  // Lists that tools elsewhere have collected.
  post("pki/issuer/root/resign-crls", {}),
  post("pki/issuer/root/sign-revocation-list", {}),
  post("pki/issuer/root/sign-revocation-list", {
    crl_number: 7,
    next_update: "72h",
    format: "pem",
    revoked_certs: [{ serial_number: "00:11", revocation_time: "2026-01-01T00:00:00Z" }],
  }),
  get("pki/unified-crl"),
  list("pki/certs/unified-revoked"),
];

const TIDY: Step[] = [
  post("pki/tidy", {}),
  post("pki/tidy", { tidy_cert_store: true, tidy_revoked_certs: true, safety_buffer: "1s" }),
  get("pki/tidy-status", { until: 200 }),
  post("pki/tidy", { tidy_cert_store: true, safety_buffer: "x" }),
  post("pki/tidy", { tidy_cert_store: true, safety_buffer: 0 }),
  post("pki/tidy", { tidy_cert_store: true, pause_duration: "x" }),
  post("pki/tidy-cancel", {}),
  get("pki/config/auto-tidy"),
  post("pki/config/auto-tidy", { enabled: true }),
  post("pki/config/auto-tidy", {
    enabled: true,
    interval_duration: "24h",
    tidy_cert_store: true,
    tidy_revoked_certs: true,
    tidy_revoked_cert_issuer_associations: true,
    tidy_expired_issuers: true,
    tidy_move_legacy_ca_bundle: true,
    tidy_acme: true,
    safety_buffer: "24h",
    issuer_safety_buffer: "8760h",
    pause_duration: "1s",
    acme_account_safety_buffer: 3600,
    maintain_stored_certificate_counts: true,
    publish_stored_certificate_count_metrics: true,
  }),
  get("pki/config/auto-tidy"),
  // As Terraform's provider writes it.
  post("pki/config/auto-tidy", {
    enabled: true,
    interval_duration: "43200",
    tidy_cert_store: true,
    tidy_revocation_queue: false,
    tidy_cross_cluster_revoked_certs: false,
    tidy_cert_metadata: false,
    tidy_cmpv2_nonce_store: false,
    revocation_queue_safety_buffer: 172800,
    min_startup_backoff_duration: 300,
    max_startup_backoff_duration: 900,
  }),
  post("pki/config/auto-tidy", { enabled: true, interval_duration: "x" }),
  post("pki/config/auto-tidy", { enabled: true, interval_duration: 0 }),
  post("pki/config/auto-tidy", { enabled: false }),
  get("pki/config/auto-tidy"),
];

const FORBIDDEN: Step[] = [
  post("sys/policies/acl/issuer", { policy: 'path "pki/issue/web" { capabilities = ["update"] }' }),
  post("auth/token/create", { policies: ["issuer"] }, { keep: { issuing: "auth.client_token" } }),
  post("pki/issue/web", { common_name: "a.example.org" }, { as: "issuing" }),
  post("pki/issue/all", { common_name: "a.example.org" }, { as: "issuing" }),
  post("pki/revoke", { serial_number: "{goneSerial}" }, { as: "issuing" }),
  post("pki/issue/web", { common_name: "a.example.org" }, { as: "nobody" }),
  // All capabilities but sudo.
  post("sys/policies/acl/pki-admin", {
    policy: 'path "pki*" { capabilities = ["create", "read", "update", "patch", "delete", "list"] }',
  }),
  post("auth/token/create", { policies: ["pki-admin"] }, { keep: { pkiAdmin: "auth.client_token" } }),
  drop("pki-few/root", { as: "pkiAdmin" }),
  post("pki/root/sign-self-issued", { certificate: foreignRoot.certificate }, { as: "pkiAdmin" }),
  post("pki/issuer/root/sign-self-issued", { certificate: foreignRoot.certificate }, { as: "pkiAdmin" }),
  post("pki/root/generate/internal", { common_name: "Admin", key_type: "ec", ttl: "1h" }, { as: "pkiAdmin" }),
  post("pki/sign-verbatim", { csr: plainRequest }, { as: "pkiAdmin" }),
  post("pki/revoke-with-key", { certificate: "{gone}", private_key: "{goneKey}" }, { as: "pkiAdmin" }),
  get("pki/config/urls", { as: "pkiAdmin" }),
  get("pki/issue/web"),
  get("pki/none"),
  post("pki/none", {}),
  list("pki"),
  get("pki/issue/web?help=1"),
];

export const revocationSteps: Step[] = [...REVOKE, ...TIDY, ...FORBIDDEN];
