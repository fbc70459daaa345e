// The data of a recording. Add a sample when a version adds a kind of record.
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Recorder } from "./recorder.ts";

/** Nothing may expire while later versions replay the recording. */
const CENTURY = "876000h";
/** Nothing listens there. */
const NOWHERE = "127.0.0.1:1";
const INPUT = btoa("recorded");
const POLICY = 'path "secret/*" { capabilities = ["read", "list"] }';

export async function writeSampleData(recorder: Recorder): Promise<void> {
  await mountAll(recorder);
  await writeSecrets(recorder);
  // The data spans two encryption keys.
  await recorder.write("sys/rotate");
  await writeTransitKeys(recorder);
  for (const [path, body] of Object.entries(settings(await writeCertificates(recorder))))
    await recorder.store(path, body);
  await writeCredentials(recorder);
  await writeIssuedData(recorder);
}

/** The recorded API covers only what is mounted. */
async function mountAll(recorder: Recorder): Promise<void> {
  const config = { max_lease_ttl: CENTURY };
  for (const [folder, table] of [
    ["engines", "mounts"],
    ["auth", "auth"],
  ] as const) {
    const cwd = join(import.meta.dirname, "../../../src", folder);
    for (const type of new Set(globSync("*/*-engine.ts", { cwd }).map(dirname)))
      if (type !== "cubbyhole") await recorder.write(`sys/${table}/${type}`, { type, config });
    recorder.record(`sys/${table}`);
  }
  await recorder.store("sys/auth/token/tune", config);
  await recorder.store("sys/namespaces/team");
  for (const namespace of ["", "team/"])
    await recorder.write(`${namespace}sys/mounts/secret`, { type: "kv", options: { version: "2" } });
}

async function writeSecrets(recorder: Recorder): Promise<void> {
  for (const path of ["kv/plain", "kv/with%20space/%C3%BCn%C3%AF", "cubbyhole/mine"])
    await recorder.store(path, { text: "value", nested: { list: [1, true, null] } });
  await recorder.store("team/secret/data/plan", { data: { value: "of a namespace" } });
  await recorder.store("secret/data/large", { data: { value: "x".repeat(20_000) } });
  for (let version = 1; version <= 4; version++)
    await recorder.write("secret/data/app", { data: { value: `version ${version}` } });
  await recorder.write("secret/destroy/app", { versions: [1] });
  await recorder.write("secret/delete/app", { versions: [2] });
  await recorder.store("secret/metadata/app", { max_versions: 5, custom_metadata: { owner: "ops" } });
  for (let at = 0; at < 300; at++) await recorder.write(`secret/data/many/${at}`, { data: { at } });
  for (const path of ["data/app", "data/app?version=3", "data/many/299", "metadata/many?list=true"])
    recorder.record(`secret/${path}`);
}

async function writeTransitKeys(recorder: Recorder): Promise<void> {
  const encrypting = ["aes128-gcm96", "aes256-gcm96", "chacha20-poly1305", "rsa-2048"];
  const signing = ["ed25519", "ecdsa-p256", "ecdsa-p384", "ecdsa-p521", "rsa-2048", "ml-dsa"];
  for (const type of new Set([...encrypting, ...signing])) {
    await recorder.store(`transit/keys/${type}`, { type, ...(type === "ml-dsa" && { parameter_set: "44" }) });
    const { hmac } = (await recorder.write(`transit/hmac/${type}`, { input: INPUT })).data;
    recorder.record(`transit/verify/${type}`, { input: INPUT, hmac });
    await recorder.write(`transit/keys/${type}/rotate`);
  }
  for (const type of encrypting) {
    const { ciphertext } = (await recorder.write(`transit/encrypt/${type}`, { plaintext: INPUT })).data;
    recorder.record(`transit/decrypt/${type}`, { ciphertext });
  }
  for (const type of signing) {
    const { signature } = (await recorder.write(`transit/sign/${type}`, { input: INPUT })).data;
    recorder.record(`transit/verify/${type}`, { input: INPUT, signature });
  }
}

/** @returns the CA certificate */
async function writeCertificates(recorder: Recorder): Promise<string> {
  const root = { common_name: "Recorded", issuer_name: "first", key_type: "ec", ttl: CENTURY };
  const { certificate } = (await recorder.write("pki/root/generate/internal", root)).data;
  await recorder.store("pki/roles/web", { allow_any_name: true, key_type: "ec", ttl: "800000h" });
  for (const common_name of ["valid.example.org", "revoked.example.org"]) {
    const { serial_number } = (await recorder.write("pki/issue/web", { common_name })).data;
    if (common_name.startsWith("revoked")) await recorder.write("pki/revoke", { serial_number });
    recorder.record(`pki/cert/${serial_number}`);
  }
  for (const path of ["issuer/first", "certs?list=true", "certs/revoked?list=true"])
    recorder.record(`pki/${path}`);
  return certificate;
}

/** By path. Each can be read where it was written. */
function settings(certificate: string): Record<string, object> {
  const token = { token_policies: "app", token_ttl: "1h" };
  const kubernetes = {
    kubernetes_host: `https://${NOWHERE}`,
    kubernetes_ca_cert: certificate,
    disable_local_ca_jwt: true,
  };
  return {
    "sys/policies/acl/app": { policy: POLICY },
    "team/sys/policies/acl/app": { policy: POLICY },
    "sys/policies/password/strong": { policy: 'length = 20\nrule "charset" { charset = "abcdef012345" }' },
    "sys/config/cors": { allowed_origins: "https://example.org" },
    "sys/quotas/rate-limit/all": { rate: 100_000 },
    "sys/quotas/lease-count/database": { path: "database/", max_leases: 1000 },
    "sys/storage/raft/snapshot-auto/config/offsite": {
      interval: "8000h",
      retain: 3,
      path_prefix: "coffer/",
      storage_type: "aws-s3",
      aws_s3_bucket: "backups",
      aws_s3_region: "eu-central-1",
      aws_s3_endpoint: `http://${NOWHERE}`,
      aws_s3_force_path_style: true,
      aws_access_key_id: "id",
      aws_secret_access_key: "secret",
    },
    "auth/token/roles/ci": { allowed_policies: "app", token_period: "1h" },
    "auth/userpass/users/app": { ...token, password: "recorded" },
    "auth/approle/role/app": { ...token, role_id: "app" },
    "auth/cert/certs/web": { ...token, certificate },
    "auth/jwt/config": { jwt_validation_pubkeys: [certificate] },
    "auth/jwt/role/ci": { ...token, role_type: "jwt", user_claim: "sub", bound_audiences: "vault" },
    "auth/kubernetes/config": kubernetes,
    "auth/kubernetes/role/app": {
      ...token,
      bound_service_account_names: "app",
      bound_service_account_namespaces: "shop",
    },
    "auth/ldap/config": { url: `ldaps://${NOWHERE}`, userdn: "dc=example,dc=org" },
    "auth/ldap/groups/ops": { policies: "app" },
    "auth/github/config": { organization: "example", organization_id: 1, base_url: `https://${NOWHERE}/` },
    "auth/github/map/teams/ops": { value: "app" },
    "auth/radius/config": { host: "127.0.0.1", port: 1, secret: "recorded" },
    "auth/aws/role/vm": { ...token, auth_type: "ec2", bound_ami_id: "ami-12345678" },
    "identity/oidc/key/named": { algorithm: "ES256", allowed_client_ids: "*" },
    "identity/oidc/client/wiki": { key: "named", redirect_uris: "https://wiki.example.org/callback" },
    "identity/oidc/provider/company": { issuer: "https://vault.example.org", allowed_client_ids: "*" },
    "database/config/pg": {
      plugin_name: "postgresql-database-plugin",
      connection_url: `postgresql://{{username}}:{{password}}@${NOWHERE}/app`,
      username: "manager",
      password: "recorded",
      allowed_roles: "app",
      verify_connection: false,
    },
    "database/roles/app": { db_name: "pg", creation_statements: 'CREATE ROLE "{{name}}"', default_ttl: "1h" },
    "ssh/config/ca": { key_type: "ed25519" },
    "ssh/roles/users": { key_type: "ca", allow_user_certificates: true, allowed_users: "*" },
    "totp/keys/app": { generate: true, issuer: "Example", account_name: "app" },
    "aws/roles/reader": {
      credential_type: "assumed_role",
      role_arns: "arn:aws:iam::123456789012:role/reader",
    },
    "consul/roles/app": { consul_policies: "app" },
    "nomad/role/app": { policies: "app" },
    "rabbitmq/roles/app": { tags: "management" },
    "kubernetes/config": { ...kubernetes, service_account_jwt: "recorded" },
    "kubernetes/roles/deploy": { allowed_kubernetes_namespaces: "shop", service_account_name: "deploy" },
    "broker/services/shop": { hosts: "shop.example.org", source: "secret/data/app", variables: "SHOP_KEY" },
    "kmip/config": { listen_addrs: "127.0.0.1:19696", server_hostnames: "keys.example.org" },
    "config/apps/shop": {},
    "config/namespaces/shop/application": {},
    "config/items/shop/default/application/timeout": { value: "30" },
  };
}

async function writeCredentials(recorder: Recorder): Promise<void> {
  const created = await recorder.write("auth/token/create", {
    policies: ["app"],
    ttl: CENTURY,
    meta: { of: "app" },
  });
  const token: string = created.json.auth.client_token;
  recorder.record("auth/token/lookup", { token });
  recorder.record("sys/capabilities", { token, paths: ["secret/data/app", "kv/plain"] });
  const { secret_id } = (await recorder.write("auth/approle/role/app/secret-id")).data;
  recorder.record("auth/approle/login", { role_id: "app", secret_id });
  recorder.record("auth/userpass/login/app", { password: "recorded" });
  const { id } = (await recorder.store("identity/entity/name/app", { policies: "app" })).data;
  await recorder.store("identity/group/name/ops", { policies: "app", member_entity_ids: [id] });
  const { method_id } = (await recorder.write("identity/mfa/method/totp", { issuer: "Example" })).data;
  recorder.record(`identity/mfa/method/totp/${method_id}`);
}

async function writeIssuedData(recorder: Recorder): Promise<void> {
  await recorder.write("config/releases/shop/default/application");
  const role = "kmip/scope/storage/role/array";
  await recorder.write("kmip/scope/storage");
  await recorder.store(role, { operation_get: true });
  const { serial_number } = (await recorder.write(`${role}/credential/generate`)).data;
  recorder.record(`${role}/credential/lookup?serial_number=${serial_number}`);
  for (const path of ["config/data/shop/default/application", "kmip/ca", "broker/ca"]) recorder.record(path);
}
