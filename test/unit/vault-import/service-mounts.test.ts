// Mounts for directories and clouds, as a Vault stores them. The directory's records were read from a Vault 2.0.1; those of the clouds follow
// the plugins' sources, since a Vault would ask the real clouds before it writes them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { bringEntries, OldVault } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

const HOUR = 3_600_000_000_000;
const KEY = "projects/p1/serviceAccounts/web@p1.iam.gserviceaccount.com/keys/k1";
const KEY_FILE = { type: "service_account", client_email: "coffer@p1", private_key: "pem", project_id: "p1" };
const NEVER = "0001-01-01T00:00:00Z";
const ROLE = "/subscriptions/s1/providers/Microsoft.Authorization/roleDefinitions/reader";

function fill(vault: OldVault): void {
  vault.mount("core/mounts", "openldap", {
    config: {
      LDAP: {
        url: "ldap://127.0.0.1:1",
        userdn: "dc=example,dc=org",
        userattr: "cn",
        binddn: "cn=admin,dc=example,dc=org",
        bindpass: "admin-pw",
        request_timeout: 90,
        connection_timeout: 30,
        use_pre111_group_cn_behavior: null,
        CaseSensitiveNames: false,
        last_bind_password: "",
        last_bind_password_rotation: NEVER,
        schema: "openldap",
        credential_type: 1,
      },
      skip_static_role_import_rotation: false,
      rotation_schedule: "",
      rotation_period: 0,
    },
    "role/dyn": {
      creation_ldif: "dn: cn={{.Username}},dc=example,dc=org\nobjectClass: person\ncn: x\nsn: x",
      deletion_ldif: "dn: cn={{.Username}},dc=example,dc=org\nchangetype: delete",
      default_ttl: HOUR,
      max_ttl: 24 * HOUR,
    },
    "static-role/team/web": {
      static_account: {
        dn: "cn=web,dc=example,dc=org",
        username: "web",
        password: "p1",
        rotation_period: HOUR,
      },
    },
    "library/pool": { service_account_names: ["lent1", "lent2"], ttl: HOUR, max_ttl: 2 * HOUR },
    "password/lent1": "l1",
    "checkout/lent1": { is_available: false, borrower_entity_id: "", borrower_client_token: "x" },
    "password/lent2": "l2",
    "checkout/lent2": { is_available: true },
  });
  vault.mount("core/mounts", "azure", {
    config: { tenant_id: "t1", subscription_id: "s1", client_id: "c1", client_secret: "secret", ttl: 0 },
    "roles/web": {
      azure_roles: [{ role_name: "Reader", role_id: ROLE, scope: "/subscriptions/s1" }],
      azure_groups: null,
      ttl: HOUR,
      max_ttl: 0,
    },
  });
  const account = { Project: "p1", EmailOrId: "web@p1.iam.gserviceaccount.com" };
  const bindings = { "//cloudresourcemanager.googleapis.com/projects/p1": { "roles/viewer": {} } };
  vault.mount("core/mounts", "gcp", {
    config: { CredentialsRaw: JSON.stringify(KEY_FILE), TTL: HOUR, MaxTTL: 0 },
    "roleset/web": {
      SecretType: "access_token",
      Bindings: bindings,
      AccountId: account,
      TokenGen: { KeyName: KEY, B64KeyJSON: btoa(JSON.stringify(KEY_FILE)), Scopes: ["scope"] },
    },
    "static-account/job": { SecretType: "service_account_key", Bindings: null, ...account, TokenGen: null },
    "impersonated-account/taken": { ...account, TokenScopes: ["scope"], Ttl: 60 },
  });
  vault.mount("core/auth", "azure", {
    config: { tenant_id: "t1", resource: "https://vault", client_id: "", client_secret: "" },
    "role/web": { token_policies: ["app"], bound_service_principal_ids: ["i1"], bound_group_ids: null },
  });
  vault.mount("core/auth", "gcp", {
    config: {
      credentials: { client_email: "coffer@p1", private_key: "pem", project_id: "p1" },
      iam_alias: "role_id",
      gce_alias: "instance_id",
      iam_auth_metadata_handler: { auth_metadata: null },
    },
    "role/web": {
      role_id: "r1",
      role_type: "iam",
      bound_service_accounts: ["web@p1"],
      max_jwt_exp: HOUR / 4,
      token_policies: ["app"],
    },
  });
}

function lease(vault: OldVault, id: string, internal: { readonly secret_type: string }): void {
  const expire_time = new Date(Date.now() + 3_600_000).toISOString();
  const path = id.slice(0, id.lastIndexOf("/"));
  const secret = { lease: HOUR, max_ttl: HOUR, renewable: true, internal_data: internal };
  const times = { issue_time: new Date().toISOString(), expire_time, last_renewal_time: NEVER };
  vault.put(`sys/expire/id/${id}`, { lease_id: id, path, data: {}, secret, ...times });
}

test("mounts for directories and clouds come with all that they hold", async () => {
  const vault = await OldVault.open();
  fill(vault);
  lease(vault, "openldap/library/pool/check-out/1", {
    secret_type: "checkout-creds",
    ...{ service_account_name: "lent1", set_name: "pool" },
  });
  lease(vault, "openldap/creds/dyn/1", {
    secret_type: "creds",
    ...{ template_data: { Username: "v_1", RoleName: "dyn", IssueTimeSeconds: 1 }, deletion_ldif: "" },
  });
  lease(vault, "azure/creds/web/1", {
    secret_type: "service_principal",
    ...{ app_object_id: "a1", role_assignment_ids: null, role: "web" },
  });
  lease(vault, "gcp/key/job/1", {
    secret_type: "service_account_key",
    ...{ key_name: KEY, static_account: "job" },
  });
  vault.mount("core/mounts", "kv", { "CORP\\svc": { a: "1" }, "CORP/svc": { a: "2" } });
  // Number 2 is a batch token.
  vault.put("sys/token/roles/machines", { name: "machines", orphan: true, renewable: false, token_type: 2 });
  vault.rotates({ Disabled: false, MaxOperations: 3_000_000_000, Interval: 90 * 86_400 * 1e9 });
  await using server = await InProcessServer.start();
  const { root } = server;
  const { left_behind: left } = await bringEntries(server, vault.entries);
  assert.deepEqual(
    (left as { what: string }[])
      .map(({ what }) => what)
      .filter((what) => !what.startsWith("the audit device")),
    ["the secrets engine agent-registry/ (agent_registry)", "unused one-time passwords: 1 in ssh/"],
  );
  const read = async (path: string, expected: object) => {
    const { data } = (await root.get(`/v1/${path}`)).expect(200).json as { data: Record<string, unknown> };
    assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, data[name]])), expected);
  };
  await read("kv/CORP/svc", { a: "2" });
  await read("kv/CORP%5Csvc", { a: "1" });
  await read("auth/token/roles/machines", { token_type: "batch", orphan: true, renewable: false });
  await read("sys/rotate/config", { enabled: true, max_operations: 3_000_000_000, interval: "2160h0m0s" });
  await read("openldap/static-cred/team/web", { username: "web", password: "p1", rotation_period: 3600 });
  await read("openldap/role/dyn", { default_ttl: 3600, max_ttl: 86_400 });
  await read("openldap/library/pool/status", { lent2: { available: true } });
  await read("azure/config", { tenant_id: "t1", client_id: "c1" });
  await read("azure/roles/web", {
    azure_roles: [{ role_name: "Reader", role_id: ROLE, scope: "/subscriptions/s1" }],
    ttl: 3600,
  });
  await read("gcp/roleset/web", {
    service_account_email: "web@p1.iam.gserviceaccount.com",
    token_scopes: ["scope"],
  });
  await read("gcp/static-account/job", { secret_type: "service_account_key" });
  await read("gcp/impersonated-account/taken", { ttl: 60 });
  await read("auth/azure/role/web", { bound_service_principal_ids: ["i1"], token_policies: ["app"] });
  await read("auth/gcp/role/web", { role_id: "r1", max_jwt_exp: 900, allow_gce_inference: false });
  for (const id of [
    "openldap/library/pool/check-out",
    "openldap/creds/dyn",
    "azure/creds/web",
    "gcp/key/job",
  ])
    (await root.put("/v1/sys/leases/lookup", { lease_id: `${id}/1` })).expect(200);

  // Converting these mounts again must not mistake any of their records for a deleted one.
  for (const type of ["openldap", "azure", "gcp"]) vault.put(`logical/made-logical-${type}/wal/unrelated`, 1);
  for (const type of ["azure", "gcp"]) vault.put(`auth/made-auth-${type}/wal/unrelated`, 1);
  const later = await bringEntries(server, vault.entries, { since: true });
  assert.doesNotMatch(JSON.stringify(later), /deleted/);
  await read("openldap/static-cred/team/web", { username: "web", password: "p1" });
});
