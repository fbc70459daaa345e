// Settings that Terraform's provider and its own tests write. Vault accepts them: a value may become right later, and a blank takes out
// what was there. What cannot work yet is said in a warning.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ENGINES } from "#test/all-engines.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

type Body = Record<string, unknown>;
interface Case {
  readonly path: string;
  /** Written one after the other. */
  readonly bodies: readonly Body[];
  /** What is read then; `undefined`: the response lacks it. */
  readonly read?: Body;
  /** Of the last write. */
  readonly warning?: RegExp;
}

const authority = await TestAuthority.root();
const PEM = "no PEM";
const consul = { address: "127.0.0.1:8500", token: "t" };
const nomad = { address: "http://127.0.0.1:4646", token: "t" };
const azure = { tenant_id: "t", subscription_id: "s", client_id: "c", client_secret: "x" };
const rabbit = {
  connection_uri: "http://127.0.0.1:1",
  username: "u",
  password: "p",
  verify_connection: false,
};
const redis = { plugin_name: "redis-database-plugin", host: "127.0.0.1", port: 1, verify_connection: false };

const CASES: Readonly<Record<string, Case>> = {
  "the name of an account may be that of who asks alone": {
    path: "database/config/x",
    bodies: [{ ...redis, username: "u", password: "p", username_template: "{{.DisplayName}}" }],
  },
  "or that of the role": {
    path: "database/config/x",
    bodies: [{ ...redis, username: "u", password: "p", username_template: "{{.RoleName}}" }],
  },
  "a blank validity of revocation lists is the default": {
    path: "pki/config/crl",
    bodies: [{ expiry: "24h" }, { expiry: "", ocsp_expiry: "" }],
    read: { expiry: "", ocsp_expiry: "" },
  },
  "ACME may be enabled before its address is known": {
    path: "pki/config/acme",
    bodies: [{ enabled: true }],
    read: { enabled: true },
    warning: /config\/cluster/,
  },
  "a tidy may have no interval of its own": {
    path: "pki/config/auto-tidy",
    bodies: [{ interval_duration: 0, tidy_revocation_queue: true, revocation_queue_safety_buffer: 60 }],
    read: { interval_duration: 0, tidy_revocation_queue: true, revocation_queue_safety_buffer: 60 },
  },
  "a tidy shows the options of the licensed edition, too": {
    path: "pki/config/auto-tidy",
    bodies: [{ tidy_cmpv2_nonce_store: false }],
    read: { tidy_cmpv2_nonce_store: false, tidy_cert_metadata: false },
  },
  "a key of AWS goes with its name": {
    path: "auth/aws/config/client",
    bodies: [{ access_key: "a", secret_key: "s" }, { access_key: "" }],
    read: { access_key: "" },
  },
  "half a key of AWS may come first": {
    path: "auth/aws/config/client",
    bodies: [{ access_key: "a" }],
    read: { access_key: "a" },
    warning: /must be set together/,
  },
  "for the engine too": {
    path: "aws/config/root",
    bodies: [{ access_key: "a" }],
    read: { access_key: "a" },
    warning: /must be set together/,
  },
  "its second half completes it": {
    path: "aws/config/root",
    bodies: [{ secret_key: "s" }, { access_key: "a" }],
    read: { access_key: "a" },
  },
  "a role of another account that is no ARN": {
    path: "auth/aws/config/sts/1",
    bodies: [{ sts_role: "role" }],
    read: { sts_role: "role" },
    warning: /ARN/,
  },
  "an application of Azure is taken out with its secret": {
    path: "azure/config",
    bodies: [azure, { client_id: "" }],
    read: { client_id: "", tenant_id: "t" },
  },
  "so it is where people log in": {
    path: "auth/azure/config",
    bodies: [{ tenant_id: "t", resource: "r", client_id: "c", client_secret: "x" }, { client_id: "" }],
    read: { client_id: "" },
  },
  "a certificate for Consul is taken out with its key": {
    path: "consul/config/access",
    bodies: [{ ...consul, client_cert: PEM, client_key: PEM }, { client_cert: "" }],
  },
  "an authority that is no PEM": {
    path: "consul/config/access",
    bodies: [{ ...consul, ca_cert: PEM }],
    warning: /ca_cert: expected certificates as PEM/,
  },
  "an address of Nomad without a scheme": {
    path: "nomad/config/access",
    bodies: [{ ...nomad, address: "127.0.0.1:4646" }],
    read: { address: "127.0.0.1:4646" },
    warning: /https:\/\/ is used/,
  },
  "a key for Nomad without its certificate": {
    path: "nomad/config/access",
    bodies: [{ ...nomad, client_key: PEM }],
    warning: /must be set together/,
  },
  "no cluster of Kubernetes at all": {
    path: "kubernetes/config",
    bodies: [{ kubernetes_host: "" }],
    read: { kubernetes_host: "" },
    warning: /kubernetes_host is missing/,
  },
  "a key file of Google Cloud with nothing in it": {
    path: "gcp/config",
    bodies: [{ credentials: '{"hello":"world"}' }],
    warning: /expected the key file/,
  },
  "the same where people log in": {
    path: "auth/gcp/config",
    bodies: [{ credentials: '{"hello":"world"}' }],
    warning: /expected the key file/,
  },
  "a RAM role that nobody can have": {
    path: "auth/alicloud/role/r",
    bodies: [{ arn: "acs:ram:1:tf:role/r" }],
    read: { arn: "acs:ram:1:tf:role/r" },
    warning: /This arn matches no RAM role/,
  },
  "a server for OCSP without a scheme": {
    path: "auth/cert/certs/c",
    bodies: [{ certificate: authority.own.pem, ocsp_servers_override: "server1.com" }],
    read: { ocsp_servers_override: ["server1.com"] },
  },
  "a password policy that is written later": {
    path: "rabbitmq/config/connection",
    bodies: [{ ...rabbit, password_policy: "later" }],
    warning: /no password policy found/,
  },
  "no time limits of a directory": {
    path: "auth/ldap/config",
    bodies: [{ url: "ldap://127.0.0.1:1", request_timeout: 0, connection_timeout: 0 }],
    read: { request_timeout: 0, connection_timeout: 0 },
  },
  "a blank choice of a directory is the default": {
    path: "auth/ldap/config",
    bodies: [
      { url: "ldap://127.0.0.1:1", dereference_aliases: "always" },
      { dereference_aliases: "", schema: "", tls_min_version: "" },
    ],
    read: { dereference_aliases: "never", schema: "openldap", tls_min_version: "tls12" },
  },
  "a blank bound of times is none": {
    path: "pki/roles/r",
    bodies: [
      { not_before_bound: "forbid", not_after_bound: "forbid" },
      { not_before_bound: "", not_after_bound: "" },
    ],
    read: { not_before_bound: "duration", not_after_bound: "permit" },
  },
  "a certificate's name is that of the role again": {
    path: "auth/cert/certs/c",
    bodies: [{ certificate: authority.own.pem, display_name: "d" }, { display_name: "" }],
    read: { display_name: "c" },
  },
  "the lifetime of a new secret is the usual one again": {
    path: "azure/config",
    bodies: [{ ...azure, root_password_ttl: "1h" }, { root_password_ttl: 0 }],
    read: { root_password_ttl: 4380 * 3600 },
  },
  "an organization at Okta has no address that nobody has set": {
    path: "auth/okta/config",
    bodies: [{ org_name: "o", base_url: "oktapreview.com" }, { base_url: "" }],
    read: { org_name: "o", base_url: undefined },
  },
  "a team without policies": {
    path: "auth/github/map/teams/t",
    bodies: [{ value: "" }],
    read: { key: "t", value: "" },
  },
  "a user written without a value": {
    path: "auth/github/map/users/u",
    bodies: [{}],
    read: { key: "u", value: undefined },
  },
  "policies of a team come as they were written": {
    path: "auth/github/map/teams/t",
    bodies: [{ value: "security, admin,security" }],
    read: { value: "security,admin" },
  },
  "groups of a user come in order": {
    path: "auth/ldap/users/u",
    bodies: [{ groups: "b,a" }],
    read: { groups: "a,b" },
  },
  "headers keep their capitals": {
    path: "auth/aws/config/client",
    bodies: [{ allowed_sts_header_values: ["X-Custom-Header"], max_retries: 4 }],
    read: { allowed_sts_header_values: ["X-Custom-Header"], max_retries: 4 },
  },
  "headers can be taken out again": {
    path: "auth/aws/config/client",
    bodies: [{ allowed_sts_header_values: ["X-Custom-Header"] }, { allowed_sts_header_values: [] }],
    read: { allowed_sts_header_values: [] },
  },
  "the region of AWS that clients have signed for is taken only if that is set": {
    path: "auth/aws/config/client",
    bodies: [{ use_sts_region_from_client: false }],
    read: { use_sts_region_from_client: false, allowed_sts_header_values: null },
  },
  "an address of STS stays while clients choose their region": {
    path: "auth/aws/config/client",
    bodies: [{ sts_endpoint: "http://127.0.0.1:1" }, { use_sts_region_from_client: true }],
    read: { sts_endpoint: "http://127.0.0.1:1", use_sts_region_from_client: true },
  },
  "settings without an effect are shown as they were written": {
    path: "auth/azure/config",
    bodies: [{ tenant_id: "t", resource: "r", max_retries: 5, retry_delay: "10s", max_retry_delay: 20 }],
    read: { max_retries: 5, retry_delay: 10_000_000_000, max_retry_delay: 20_000_000_000 },
  },
};

for (const [what, { path, bodies, read = {}, warning }] of Object.entries(CASES)) {
  test(what, async () => {
    const core = await withMountOf(path);
    let response = await core.post(path, bodies[0]);
    for (const body of bodies.slice(1)) response = await core.post(path, body);
    assert.ok(response.status < 300, response.errors.join());
    if (warning) assert.match(`${response.warnings}`, warning);
    const names = Object.keys(read);
    const { data } = await core.get(path);
    assert.deepEqual(Object.fromEntries(names.map((name) => [name, data?.[name]])), read);
  });
}

/** The mount has the name of its type. */
function withMountOf(path: string): Promise<TestCore> {
  const [first = "", second = ""] = path.split("/");
  const mount =
    first === "auth" ? { path: `auth/${second}/`, type: second } : { path: `${first}/`, type: first };
  return aCore({ engines: ENGINES, mounts: [mount] });
}
