// Logging in with TLS client certificates: configuration and roles. The listeners of a comparison speak no TLS.
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { drop, get, list, post, type Step } from "../step.ts";

const { certificatePem } = await makeSelfSignedCertificate({ names: ["client.example.com"], addresses: [] });
const path = "auth/cert/certs";

export const certLoginSteps: Step[] = [
  post("sys/auth/cert", { type: "cert" }),
  get("auth/cert/config"),
  post("auth/cert/config", {
    disable_binding: true,
    enable_identity_alias_metadata: true,
    ocsp_cache_size: 50,
  }),
  get("auth/cert/config"),
  post("auth/cert/config", { ocsp_cache_size: 1 }),
  list(path),
  get(`${path}/none`),
  drop(`${path}/none`),
  post(`${path}/none`, {}),
  post(`${path}/none`, { certificate: "x" }),
  post(`${path}/web`, { certificate: certificatePem }),
  get(`${path}/web`),
  post(`${path}/web`, {
    certificate: certificatePem,
    display_name: "web",
    allowed_names: "*.example.com",
    allowed_common_names: ["client.example.com"],
    allowed_dns_sans: ["client.example.com"],
    allowed_email_sans: "a@example.com",
    allowed_uri_sans: "spiffe://example.com/*",
    allowed_organizational_units: "dev",
    required_extensions: ["1.2.3.4:x"],
    allowed_metadata_extensions: ["1.2.3.4"],
    token_policies: ["some"],
    token_ttl: "1h",
    token_max_ttl: 7200,
  }),
  get(`${path}/web`),
  post(`${path}/old`, {
    certificate: certificatePem,
    policies: "some",
    ttl: 3600,
    max_ttl: "2h",
    period: "1h",
  }),
  get(`${path}/old`),
  post(`${path}/none`, { certificate: certificatePem, token_ttl: "2h", token_max_ttl: "1h" }),
  list(path),
  list("auth/cert/crls"),
  get("auth/cert/crls/none"),
  post("auth/cert/crls/none", {}),
  post("auth/cert/crls/none", { crl: "x" }),
  drop("auth/cert/crls/none"),
  post("auth/cert/login", {}, { as: "nobody" }),
  post("auth/cert/login", { name: "web" }, { as: "nobody" }),
  drop(`${path}/web`),
  drop("sys/auth/cert"),
];
