import assert from "node:assert/strict";
import { test } from "node:test";
import { Secret } from "#lib/base/secret.ts";
import { decide, lines } from "./decide.ts";

test("a configuration of Vault's Helm chart with MySQL works as it is", () => {
  // The chart sets both variables.
  const environment = { VAULT_K8S_NAMESPACE: "vault", VAULT_K8S_POD_NAME: "vault-0" };
  const { config, errors, notes } = decide(
    `
ui = true
listener "tcp" {
  address         = "[::]:8200"
  cluster_address = "[::]:8201"
  tls_cert_file   = "/etc/certs/vault.crt"
  tls_key_file    = "/etc/certs/vault.key"
}
storage "mysql" {
  address    = "mysql.db:3306"
  username   = "vault"
  password   = "secret"
  database   = "vault"
  ha_enabled = "true"
}
service_registration "kubernetes" {}
`,
    { environment },
  );
  assert.deepEqual(lines(errors), []);
  assert.deepEqual(config?.storage.sharedStore, {
    kind: "mysql",
    server: { host: "mysql.db", port: 3306 },
    username: "vault",
    password: Secret.ofText("secret"),
    database: "vault",
    table: "vault",
    tlsCaFile: undefined,
    maxConnections: 8,
  });
  assert.ok(config.storage.cluster, "the node listens for others");
  assert.match(
    lines(notes).join("\n"),
    /ha_enabled: accepted and ignored: high availability is always enabled/,
  );
});

test("a node that may have no cluster port shares its store with nobody", () => {
  const { config, errors } = decide(`
disable_clustering = true
listener "tcp" { tls_disable = true }
storage "postgresql" { connection_url = "postgres://a:b@db/c" }
`);
  assert.deepEqual(lines(errors), []);
  assert.equal(config?.storage.cluster, undefined);
});

test("the address of a bucket follows from its region", () => {
  const addresses = ["eu-central-1", "cn-north-1", "eusc-de-east-1", "us-iso-east-1"].map((region) => {
    const { config } = decide(`
listener "tcp" { tls_disable = true }
storage "s3" {
  bucket = "b"
  region = "${region}"
}
`);
    const { sharedStore } = config?.storage ?? {};
    return sharedStore?.kind === "s3" && sharedStore.address;
  });
  assert.deepEqual(addresses, [
    "https://b.s3.eu-central-1.amazonaws.com",
    "https://b.s3.cn-north-1.amazonaws.com.cn",
    "https://b.s3.eusc-de-east-1.amazonaws.eu",
    "https://b.s3.us-iso-east-1.c2s.ic.gov",
  ]);
});

test("PostgreSQL restrictions that cannot be enforced are an error", () => {
  const { errors } = decide(`
listener "tcp" { tls_disable = true }
storage "postgresql" { connection_url = "host=db gssencmode=require sslcrldir=/d channel_binding=require" }
`);
  assert.match(lines(errors).join(), /connection_url: cannot enforce gssencmode, sslcrldir as configured/);
});

test("Vault's other values of etcd_api and plaintext_connection_allowed are accepted", () => {
  for (const storage of [
    'storage "etcd" { etcd_api = "etcd3" }',
    'storage "mysql" { username = "u" password = "p" plaintext_connection_allowed = "yes" }',
  ])
    assert.deepEqual(lines(decide(`listener "tcp" { tls_disable = true }\n${storage}`).errors), []);
});
