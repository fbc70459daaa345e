// The request of each command: method, path and body.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

type Sent = readonly [line: string, request: string, body: object | undefined];

const sent: readonly Sent[] = [
  ["token create", "POST auth/token/create", { renewable: true, type: "service" }],
  [
    "token create -orphan -policy=a -policy=b -ttl=1h -metadata=k=v -use-limit=3 -renewable=false -period=1h -display-name=d",
    "POST auth/token/create",
    {
      policies: ["a", "b"],
      meta: { k: "v" },
      ttl: "1h",
      period: "1h",
      no_parent: true,
      display_name: "d",
      num_uses: 3,
      renewable: false,
      type: "service",
    },
  ],
  ["token create -role=r -type=batch", "POST auth/token/create/r", { renewable: true, type: "batch" }],
  ["token lookup", "GET auth/token/lookup-self", undefined],
  ["token lookup t", "POST auth/token/lookup", { token: "t" }],
  ["token lookup -accessor a", "POST auth/token/lookup-accessor", { accessor: "a" }],
  ["token renew", "POST auth/token/renew-self", { increment: 0 }],
  ["token renew -i 1h t", "POST auth/token/renew", { token: "t", increment: 3600 }],
  ["token renew -accessor a", "POST auth/token/renew-accessor", { accessor: "a", increment: 0 }],
  ["token revoke -self", "POST auth/token/revoke-self", undefined],
  ["token revoke -mode=orphan t", "POST auth/token/revoke-orphan", { token: "t" }],
  ["token revoke -mode=path auth/up/", "POST sys/leases/revoke-prefix/auth/up", undefined],
  ["token revoke -accessor a", "POST auth/token/revoke-accessor", { accessor: "a" }],
  ["token capabilities p", "POST sys/capabilities-self", { paths: ["p"] }],
  ["token capabilities t p", "POST sys/capabilities", { token: "t", paths: ["p"] }],
  [
    "secrets enable -path=x -description=d -local -default-lease-ttl=1h -options=a=b -version=2 kv",
    "POST sys/mounts/x",
    {
      type: "kv",
      description: "d",
      config: { default_lease_ttl: "1h", force_no_cache: false },
      local: true,
      seal_wrap: false,
      external_entropy_access: false,
      options: { a: "b", version: "2" },
    },
  ],
  [
    "secrets tune -max-lease-ttl=30 -description= x/",
    "POST sys/mounts/x/tune",
    { max_lease_ttl: "30s", description: "" },
  ],
  [
    "secrets tune -max-lease-ttl=-1s -default-lease-ttl=system x",
    "POST sys/mounts/x/tune",
    { default_lease_ttl: "system", max_lease_ttl: "system" },
  ],
  [
    "secrets tune -allowed-managed-keys=a -allowed-managed-keys=b -delegated-auth-accessors=c -override-pinned-version=true x",
    "POST sys/mounts/x/tune",
    { allowed_managed_keys: ["a", "b"], delegated_auth_accessors: ["c"], override_pinned_version: true },
  ],
  [
    "secrets tune -audit-non-hmac-request-keys=a,b -audit-non-hmac-request-keys=c -allowed-response-headers=d,e x",
    "POST sys/mounts/x/tune",
    { audit_non_hmac_request_keys: ["a", "b", "c"], allowed_response_headers: ["d", "e"] },
  ],
  [
    "secrets tune -audit-non-hmac-request-keys= x",
    "POST sys/mounts/x/tune",
    { audit_non_hmac_request_keys: [] },
  ],
  [
    "secrets tune -identity-token-key=wif -trim-request-trailing-slashes=false x",
    "POST sys/mounts/x/tune",
    { identity_token_key: "wif", trim_request_trailing_slashes: false },
  ],
  ["access grant -ttl=1h r1", "POST identity/access/request/r1", { decision: "grant", ttl: "1h" }],
  ["access deny -header=a=b r1", "POST identity/access/request/r1", { decision: "deny" }],
  ["secrets disable x/", "DELETE sys/mounts/x", undefined],
  [
    "auth tune -token-type=batch -user-lockout-threshold=3 -user-lockout-disable x",
    "POST sys/mounts/auth/x/tune",
    { token_type: "batch", user_lockout_config: { lockout_threshold: "3", lockout_disable: true } },
  ],
  ["auth disable x", "DELETE sys/auth/x", undefined],
  ["policy delete P", "DELETE sys/policies/acl/p", undefined],
  [
    "audit enable -path=x file file_path=/x log_raw=true",
    "POST sys/audit/x",
    { type: "file", description: "", options: { file_path: "/x", log_raw: "true" }, local: false },
  ],
  ["lease lookup a/b", "POST sys/leases/lookup", { lease_id: "a/b" }],
  ["lease renew -increment=30 a/b", "POST sys/leases/renew", { lease_id: "a/b", increment: 30 }],
  ["lease revoke -sync a/b", "POST sys/leases/revoke", { lease_id: "a/b", sync: true }],
  ["lease revoke -prefix a/b/", "POST sys/leases/revoke-prefix/a/b", { sync: false }],
  ["lease revoke -f -prefix a", "POST sys/leases/revoke-force/a", undefined],
  ["namespace create -custom-metadata=a=b n", "POST sys/namespaces/n", { custom_metadata: { a: "b" } }],
  ["namespace patch -remove-custom-metadata=a n", "PATCH sys/namespaces/n", { custom_metadata: { a: null } }],
  ["namespace lock", "POST sys/namespaces/api-lock/lock", undefined],
  ["namespace unlock -unlock-key=k n", "POST sys/namespaces/api-lock/unlock/n", { unlock_key: "k" }],
  ["operator seal", "POST sys/seal", undefined],
  ["operator step-down", "POST sys/step-down", undefined],
  ["operator step-down -to=n2", "POST sys/step-down", { server_id: "n2" }],
  ["operator raft remove-peer n1", "POST sys/storage/raft/remove-peer", { server_id: "n1" }],
  [
    "operator raft autopilot set-config -cleanup-dead-servers=true -min-quorum=3",
    "POST sys/storage/raft/autopilot/configuration",
    { cleanup_dead_servers: true, min_quorum: 3 },
  ],
  ["plugin reload -mounts=a,b", "POST sys/plugins/reload/backend", { mounts: ["a", "b"] }],
  ["plugin reload -type=auth -plugin=p", "POST sys/plugins/reload/auth/p", {}],
  ["unwrap t", "POST sys/wrapping/unwrap", { token: "t" }],
  ["path-help a/b/", "GET a/b?help=1", undefined],
  ["list -after=x -limit=2 a", "GET a?after=x&limit=2&list=true", undefined],
  ["read a k=v", "GET a?k=v", undefined],
  ["delete a k=v", "DELETE a?k=v", undefined],
  ["write -f a", "POST a", {}],
  ["patch a k=v", "PATCH a", { k: "v" }],
  ["write a policies=x policies=y", "POST a", { policies: ["x", "y"] }],
];

test("commands send what Vault's routes expect", async (t) => {
  await using vault = await FakeVault.start(() => ({
    json: { data: { keys: ["a"] }, auth: { client_token: "s.n" } },
  }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  for (const [line, request, body] of sent) {
    await t.test(line, async () => {
      const before = vault.requests.length;
      const run = await runCommand(line.replace("-description= ", "-description= "), { environment });
      const made = vault.requests[before];
      assert.equal(`${made?.method} ${made?.url.replace("/v1/", "")}`, request, run.stderr);
      assert.deepEqual(made?.body === "" ? undefined : JSON.parse(made?.body ?? ""), body);
    });
  }
});

test("output that a format cannot show is rejected before any request", async () => {
  await using vault = await FakeVault.start(() => ({}));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  for (const line of ["write -format=pretty a b=c", "write -format=raw a b=c", "write -format=xml a b=c"]) {
    assert.equal((await runCommand(line, { environment })).code, 1);
  }
  assert.equal(vault.requests.length, 0);
});

test("a revocation that goes on in the background is no success yet", async () => {
  await using vault = await FakeVault.start(() => ({
    status: 202,
    json: { request_id: "r", data: null, warnings: ["it goes on in the background"] },
  }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const { stdout, stderr } = await runCommand("lease revoke -sync -prefix a", { environment });
  assert.equal(stdout, "");
  assert.match(stderr, /\* it goes on in the background\n/);
});

test("a renewal can be made to fail if the server grants less", async () => {
  const auth = { client_token: "t", lease_duration: 60, renewable: true };
  await using vault = await FakeVault.start(() => ({ json: { auth } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" };
  const renew = (increment: string) =>
    runCommand(`token renew -fail-if-not-fulfilled -increment=${increment}`, { environment });
  assert.equal((await renew("1m")).code, 0);
  const capped = await renew("1h");
  assert.deepEqual([capped.code, capped.stdout], [1, ""]);
  assert.match(capped.stderr, /only for 60 of 3600 seconds/);
});

test("a plugin is deregistered only if there is one, and no built-in one", async () => {
  await using vault = await FakeVault.start(({ method, url }) => {
    if (method === "DELETE") return { status: 204 };
    if (url.includes("/none")) return { status: 404, json: { errors: [] } };
    return url.includes("/hidden")
      ? { status: 403, json: { errors: ["permission denied"] } }
      : { json: { data: { name: "x", builtin: url.endsWith("/kv") } } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const results: readonly (readonly [name: string, code: number, text: string, requests: string])[] = [
    ["none", 0, 'Plugin "none" (type: "secret", version "v1.0.0") does not exist in the catalog', "GET"],
    ["kv", 2, 'Plugin "kv" (type: "secret") is a builtin plugin and cannot be deregistered', "GET"],
    ["mine", 0, "Success! Deregistered plugin: mine", "GET DELETE"],
    ["hidden", 0, "Success! Deregistered plugin (if it was registered): hidden", "GET DELETE"],
  ];
  for (const [name, code, text, requests] of results) {
    const before = vault.requests.length;
    const version = name === "kv" ? "" : "-version=v1.0.0 ";
    const run = await runCommand(`plugin deregister ${version}secret ${name}`, { environment });
    assert.deepEqual([run.code, run.stdout + run.stderr], [code, `${text}\n`]);
    const made = vault.requests.slice(before);
    assert.equal(made.map(({ method }) => method).join(" "), requests);
    const query = version === "" ? "" : "?version=v1.0.0";
    for (const { url } of made) assert.equal(url, `/v1/sys/plugins/catalog/secret/${name}${query}`);
  }
});

test("VAULT_DETAILED shows details in lists, unless the flag says otherwise", async () => {
  const data = { keys: ["a"], key_info: { a: { name: "Ann" } } };
  await using vault = await FakeVault.start(() => ({ json: { data } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t", VAULT_DETAILED: "true" };
  assert.match((await runCommand("list x", { environment })).stdout, /^a +Ann$/m);
  assert.doesNotMatch((await runCommand("list -detailed=false x", { environment })).stdout, /Ann/);
  const json = await runCommand("list -format=json x", { environment });
  assert.deepEqual(JSON.parse(json.stdout).data, data);
});

test("a revocation that is to wait for longer than a timer can does not come at once", async () => {
  await using vault = await FakeVault.start(() => ({}));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand("token revoke -after=1000h -self", { environment });
  assert.match(run.stderr, /-after can be at most 24 days/);
  assert.deepEqual([run.code, vault.requests], [1, []]);
});

test("warnings of the server are passed on", async () => {
  await using vault = await FakeVault.start(() => ({
    json: { request_id: "r", data: null, warnings: ["mind the \x1b[31mgap"] },
  }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand("token revoke -accessor a", { environment });
  assert.match(
    run.stderr,
    /^WARNING! The following warnings were returned from Vault:\n\n {2}\* mind the \\u001b\[31mgap\n/,
  );
});
