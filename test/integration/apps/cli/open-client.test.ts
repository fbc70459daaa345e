import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault, testFile } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const empty = { json: { data: { a: "b" } } };

async function headersSent(line: string, environment: Record<string, string> = {}) {
  await using vault = await FakeVault.start(() => empty);
  const run = await runCommand(line, { environment: { VAULT_ADDR: vault.address, ...environment } });
  assert.equal(run.code, 0, run.stderr);
  return vault.requests[0]?.headers ?? {};
}

test("token, namespace, wrapping, MFA and headers come from the environment, and flags win", async () => {
  const environment = {
    VAULT_TOKEN: "s.t",
    VAULT_NAMESPACE: "team",
    VAULT_WRAP_TTL: "60s",
    VAULT_MFA: "m:1",
  };
  const sent = await headersSent("read a", environment);
  assert.equal(sent["x-vault-token"], "s.t");
  assert.equal(sent["x-vault-namespace"], "team/");
  assert.equal(sent["x-vault-wrap-ttl"], "60s");
  assert.equal(sent["x-vault-mfa"], "m:1");
  const flags = "read -ns=other -wrap-ttl=5 -mfa=x:2 -header=X-Proxy=p -policy-override a";
  const overridden = await headersSent(flags, environment);
  assert.equal(overridden["x-vault-namespace"], "other/");
  assert.equal(overridden["x-vault-wrap-ttl"], "5s");
  assert.equal(overridden["x-vault-mfa"], "x:2");
  assert.equal(overridden["x-proxy"], "p");
  assert.equal(overridden["x-vault-policy-override"], "true");
});

test("VAULT_HEADERS adds headers to every request", async () => {
  const sent = await headersSent("read -header=X-Flag=f a", {
    VAULT_HEADERS: '{"X-Proxy": "p", "X-Id": "1"}',
  });
  assert.deepEqual([sent["x-proxy"], sent["x-id"], sent["x-flag"]], ["p", "1", "f"]);
  const rejected: [string, RegExp][] = [
    ['{"X-Proxy": "hidden"', /could not parse VAULT_HEADERS: expected a JSON object of strings/],
    ['{"X-Id": 1}', /could not parse VAULT_HEADERS/],
    ['["a"]', /could not parse VAULT_HEADERS/],
    ['{"X-Vault-Token": "hidden"}', /failed to setup Headers\[X-Vault-Token\]/],
  ];
  for (const [VAULT_HEADERS, reason] of rejected) {
    const { code, stderr } = await runCommand("read a", { environment: { VAULT_HEADERS } });
    assert.equal(code, 2);
    assert.match(stderr, reason);
    assert.doesNotMatch(stderr, /hidden/);
  }
});

test("BAO_ variables win over VAULT_ ones, empty ones count as unset", async () => {
  const sent = await headersSent("read a", {
    BAO_NAMESPACE: "bao",
    VAULT_NAMESPACE: "vault",
    BAO_TOKEN: "",
    VAULT_TOKEN: "s.v",
  });
  assert.equal(sent["x-vault-namespace"], "bao/");
  assert.equal(sent["x-vault-token"], "s.v");
});

test("the time limit takes every duration that Vault knows", async () => {
  for (const VAULT_CLIENT_TIMEOUT of ["90", "1m30s", "60d"])
    await headersSent("read a", { VAULT_CLIENT_TIMEOUT });
});

test("an agent's address wins over the server's, -address over both", async () => {
  await using server = await FakeVault.start(() => empty);
  await using agent = await FakeVault.start(() => empty);
  const environment = { VAULT_ADDR: server.address, VAULT_AGENT_ADDR: agent.address };
  await runCommand("read a", { environment });
  assert.deepEqual([server.requests.length, agent.requests.length], [0, 1]);
  await runCommand(["read", "-address", server.address, "a"], { environment });
  assert.deepEqual([server.requests.length, agent.requests.length], [1, 1]);
  // From an unset shell variable.
  await runCommand(["read", "-address=", "-agent-address=", "-ca-cert=", "a"], { environment });
  assert.deepEqual([server.requests.length, agent.requests.length], [1, 2]);
});

test("TLS: the CA by file, by text and by directory; skipping verification; advice when there is none", async () => {
  await using vault = await FakeVault.start(() => empty, { tls: {} });
  const { readFile } = await import("node:fs/promises");
  const caFile = testFile("test-ca.pem");
  const run = (environment: Record<string, string>) =>
    runCommand("read a", { environment: { VAULT_ADDR: vault.address, ...environment } });
  assert.equal((await run({ VAULT_CACERT: caFile })).code, 0);
  assert.equal((await run({ VAULT_CACERT_BYTES: await readFile(caFile, "utf8") })).code, 0);
  assert.equal((await run({ VAULT_SKIP_VERIFY: "true" })).code, 0);
  const rejected = await run({});
  assert.equal(rejected.code, 2);
  assert.match(
    rejected.stderr,
    /x509: certificate signed by unknown authority \(specify its CA with -ca-cert or VAULT_CACERT\)/,
  );
  const missing = await run({ VAULT_CACERT: "/none.pem" });
  assert.match(missing.stderr, /cannot read the CA certificate \/none\.pem: ENOENT/);
});

test("further attempts are made only when asked for", async () => {
  let count = 0;
  await using vault = await FakeVault.start(() => {
    count++;
    return { status: 503, json: { errors: ["busy"] }, headers: { "Retry-After": "0" } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  await runCommand("read a", { environment });
  assert.equal(count, 1);
  await runCommand("read a", { environment: { ...environment, VAULT_MAX_RETRIES: "2" } });
  assert.equal(count, 4);
});

test("a proxy is used for what is not on this machine, one named for us alone for everything", async () => {
  await using proxy = await FakeVault.start(() => empty);
  const environment = {
    VAULT_ADDR: "http://vault.example:8200",
    VAULT_TOKEN: "s.t",
    VAULT_PROXY_ADDR: proxy.address,
  };
  assert.equal((await runCommand("read a", { environment })).code, 0);
  assert.equal(proxy.requests[0]?.url, "http://vault.example:8200/v1/a");
  await using direct = await FakeVault.start(() => empty);
  await runCommand("read a", { environment: { VAULT_ADDR: direct.address, HTTP_PROXY: proxy.address } });
  assert.equal(direct.requests.length, 1);
});

/** How policies reject. */
const DENIED = "1 error occurred:\n\t* permission denied\n\n";
const INVALID_TOKEN = "2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n";

test("a failure says what to do next", async () => {
  const responses: [path: string, status: number, reason: string, advice: RegExp][] = [
    [
      "sys/mounts/pki",
      400,
      "plugin not found in the catalog: pki",
      /not supported by Coffer: "vault plugin list"/,
    ],
    [
      "sys/namespaces",
      404,
      "1 error occurred:\n\t* unsupported path\n\n",
      /It may not be available in Coffer yet\.$/,
    ],
    ["secret/data/app", 400, "no data provided", /Use "vault kv put"/],
    ["a", 503, "Vault is not initialized", /Initialize it with "vault operator init"\.$/],
    ["a", 409, "outcome unknown", /read the data before you retry\.$/],
    ["a", 403, INVALID_TOKEN, /The token was rejected: [^\n]+ revoked\.$/],
    ["auth/token/renew-self", 403, DENIED, /The token was rejected: [^\n]+ lack the policy "default"\.$/],
    [
      "secret/data/a",
      403,
      DENIED,
      /\* permission denied\n\n"vault token capabilities secret\/data\/a" shows /,
    ],
    ["auth/staff/login/ann", 403, "permission denied", /Is a method enabled at "staff"\?/],
    ["auth/pods/login", 403, "invalid audience", /\* invalid audience$/],
    ["a/b", 404, 'no handler for route "a/b". route entry not found.', /"vault secrets list" shows /],
    ["a", 500, "local node not active but active cluster node not found", /The cluster has no leader\./],
    ["v1/a", 403, "permission denied", /Omit \/v1 in addresses and paths/],
  ];
  for (const [path, status, reason, advice] of responses) {
    await using vault = await FakeVault.start(() => ({ status, json: { errors: [reason] } }));
    const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
    const run = await runCommand(["write", path, "x=y"], { environment });
    assert.match(run.stderr.trimEnd(), advice);
  }
});

test("the output for a rejection, a sealed server and a refused connection", async () => {
  const responses: Record<string, { status: number; reason: string }> = {
    "/v1/denied": { status: 403, reason: "permission denied" },
    "/v1/sealed": { status: 503, reason: "Vault is sealed" },
  };
  await using vault = await FakeVault.start(({ url }) => {
    const { status, reason } = responses[url] ?? { status: 500, reason: "?" };
    return { status, json: { errors: [reason] } };
  });
  const environment = { VAULT_ADDR: vault.address };
  const denied = await runCommand("read denied", { environment });
  assert.equal(denied.code, 2);
  assert.equal(
    denied.stderr,
    `Error reading denied: Error making API request.

URL: GET ${vault.address}/v1/denied
Code: 403. Errors:

* permission denied

No token was sent: log in with "vault login", or set VAULT_TOKEN.
`,
  );
  const sealed = await runCommand("read sealed", { environment });
  assert.match(sealed.stderr, /\* Vault is sealed\n\n"vault status" shows whether /);
  const closed = await runCommand("read a", { environment: { VAULT_ADDR: "http://127.0.0.1:1" } });
  assert.match(
    closed.stderr,
    /^Error reading a: GET "http:\/\/127\.0\.0\.1:1\/v1\/a": connection refused \(is the server running/,
  );
});

test("-output-curl-string and -output-policy show the request and send nothing, the token in neither", async () => {
  await using vault = await FakeVault.start(() => ({
    json: { data: { path: "secret/", options: { version: "2" } } },
  }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.secret" };
  const curl = await runCommand(["kv", "put", "-output-curl-string", "secret/a", "b=it's"], { environment });
  assert.equal(
    curl.stdout,
    `curl -X POST -H "X-Vault-Request: true" -H "X-Vault-Token: $(vault print token)" -d '{"data":{"b":"it'\\''s"},"options":{}}' "${vault.address}/v1/secret/data/a"\n`,
  );
  const policy = await runCommand("list -output-policy secret/metadata", { environment });
  assert.equal(policy.stdout, 'path "secret/metadata/" {\n  capabilities = ["list"]\n}\n');
  const sudo = await runCommand("audit enable -output-policy file file_path=/x", { environment });
  assert.equal(sudo.stdout, 'path "sys/audit/file" {\n  capabilities = ["create", "update", "sudo"]\n}\n');
  assert.deepEqual(
    vault.requests.map(({ url }) => url),
    ["/v1/sys/internal/ui/mounts/secret/a"],
  );
});

test("-output-curl-string passes the TLS settings of flags and environment to curl", async () => {
  const optionsOf = async (flags: string[], variables: Record<string, string>): Promise<string> => {
    const environment = { VAULT_ADDR: "https://127.0.0.1:1", ...variables };
    const { stdout } = await runCommand(["read", "-output-curl-string", ...flags, "a"], { environment });
    return stdout.slice("curl ".length, stdout.indexOf(" -H "));
  };
  const variables = { VAULT_CAPATH: "cas", VAULT_CLIENT_CERT: "my cert", VAULT_CLIENT_KEY: "key" };
  assert.equal(await optionsOf([], variables), "--capath cas --cert 'my cert' --key key");
  assert.equal(
    await optionsOf(["-ca-cert=ca", "-client-cert=c:d", "-client-key=k"], variables),
    "--cacert ca --cert 'c\\:d' --key k",
  );
  assert.equal(await optionsOf([], { VAULT_SKIP_VERIFY: "true" }), "--insecure");
});

const DIRECT = { VAULT_ADDR: "http://127.0.0.1:1" };

for (const [what, words, variables, expected] of [
  [
    "the client's proxy",
    ["a"],
    { VAULT_PROXY_ADDR: "127.0.0.1:2" },
    "--proxy http://127.0.0.1:2 --noproxy '' ",
  ],
  [
    "no proxy password",
    ["a"],
    { BAO_PROXY_ADDR: "http://u:p@127.0.0.1:2" },
    `--proxy "\${BAO_PROXY_ADDR:?}" `,
  ],
  ["no proxy that the client bypasses", ["a"], { http_proxy: "127.0.0.1:2" }, "--noproxy '*' "],
  ["unresolved dot segments", ["a/../b"], {}, "--path-as-is "],
  ["literal brackets", ["-address=http://127.0.0.1:1/p[1]", "a"], {}, "--globoff "],
  [
    "the TLS server name",
    ["-address=https://[::1]:1", "-tls-server-name=vault.test", "a"],
    {},
    `--connect-to 'vault.test:1:[::1]:1' -H "Host: [::1]:1" `,
  ],
  ["an empty header", ["-header=E=", "a"], {}, '-H "E;" '],
] as const) {
  test(`-output-curl-string has ${what}`, async () => {
    const environment = { ...DIRECT, ...variables };
    const { stdout } = await runCommand(["read", "-output-curl-string", ...words], { environment });
    assert.ok(stdout.includes(expected), stdout);
  });
}

test("a server that does not know its own lists is an error, not an empty list", async () => {
  await using vault = await FakeVault.start(() => ({ status: 404, json: { errors: [] } }));
  const environment = { VAULT_ADDR: `${vault.address}/pre`, VAULT_TOKEN: "s.t" };
  const lists = ["policy list", "secrets list", "auth list", "audit list", "plugin list", "operator members"];
  for (const line of [...lists, "auth help staff", "login -no-store s.t"]) {
    const run = await runCommand(line, { environment });
    assert.deepEqual([run.code, run.stdout], [2, ""], line);
    assert.match(
      run.stderr,
      /^Error .*: Error making API request\.\n\nURL: GET http:.*\/pre\/v1\/.*\nCode: 404\. Errors:\n/,
      line,
    );
  }
});
