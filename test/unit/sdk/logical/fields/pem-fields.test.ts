// Every field that takes PEM reads it by one reader: what one engine takes, all others take too.
import assert from "node:assert/strict";
import { test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { kubernetesEngine } from "#auth/kubernetes/kubernetes-engine.ts";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { databaseEngine } from "#engines/database/database-engine.ts";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { type Issued, TestAuthority } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const authority = await TestAuthority.root();
const client = await authority.issue({ subject: "CN=client" });

/** Two blocks as they come out of a JSON text, and joined as files are that have no last line end. */
const saved = (...blocks: string[]) =>
  JSON.stringify(blocks.map((block) => block.trim()).join("")).slice(1, -1);
const ca = saved(authority.own.pem, client.pem);

const fields: [path: string, field: string, body: (one: Issued) => object][] = [
  ["auth/cert/certs/a", "certificate", () => ({ certificate: ca })],
  ["auth/cert/certs/b", "ocsp_ca_certificates", () => ({ certificate: ca, ocsp_ca_certificates: ca })],
  ["auth/jwt/config", "jwt_validation_pubkeys", () => ({ jwt_validation_pubkeys: saved(client.pem) })],
  [
    "auth/jwt/config",
    "jwks_ca_pem",
    () => ({ jwks_url: "https://127.0.0.1:1", jwks_ca_pem: ca, skip_jwks_validation: true }),
  ],
  [
    "auth/kubernetes/config",
    "kubernetes_ca_cert, pem_keys",
    () => ({ kubernetes_host: "https://127.0.0.1:1", kubernetes_ca_cert: ca, pem_keys: saved(client.pem) }),
  ],
  [
    "auth/ldap/config",
    "certificate, client_tls_cert, client_tls_key",
    ({ pem, keyPem }) => ({
      url: "ldaps://127.0.0.1:1",
      certificate: ca,
      client_tls_cert: saved(pem, authority.own.pem),
      client_tls_key: saved(keyPem),
    }),
  ],
  [
    "database/config/a",
    "tls_ca, tls_certificate, private_key",
    ({ pem, keyPem }) => ({
      plugin_name: "postgresql-database-plugin",
      connection_url: "postgresql://{{username}}:{{password}}@127.0.0.1:1/a",
      username: "a",
      password: "b",
      verify_connection: false,
      tls_ca: ca,
      tls_certificate: saved(pem),
      private_key: saved(keyPem),
    }),
  ],
  [
    "pki/issuers/import/bundle",
    "pem_bundle",
    () => ({ pem_bundle: saved(authority.own.pem, authority.own.keyPem) }),
  ],
  ["ssh/config/ca", "private_key", ({ keyPem }) => ({ private_key: saved(keyPem) })],
];

for (const [path, field, body] of fields) {
  test(`${path} takes ${field} as users save it`, async () => {
    const core = await aCore({
      engines: [certEngine, jwtEngine, kubernetesEngine, ldapEngine, databaseEngine, pkiEngine, sshEngine],
      mounts: [
        ...["cert", "jwt", "kubernetes", "ldap"].map((type) => ({ path: `auth/${type}/`, type })),
        ...["database", "pki", "ssh"].map((type) => ({ path: `${type}/`, type })),
      ],
    });
    const { status, errors } = await core.post(path, body(client) as never);
    assert.ok(status < 300, errors.join());
  });
}
