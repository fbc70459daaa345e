// The commands of `vault pki`, with a real pki engine behind them.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { describeConstraints } from "#lib/crypto/x509/name-constraints.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { done, ROOT, withPki } from "../../../../unit/engines/pki/pki-stage.ts";

const TUNING = { audit_non_hmac_request_keys: ["private_key", "csr"] };
const MOUNTS = { "pki/": { type: "pki" }, "below/": { type: "pki" }, "secret/": { type: "kv" } };
let core: TestCore;
let vault: FakeVault;

before(async () => {
  core = await withPki();
  await done(core.post("pki/root/generate/internal", { ...ROOT, issuer_name: "root" }));
  vault = await FakeVault.start((request, response) => {
    if (request.url === "/v1/sys/mounts/pki/tune") return { json: { data: TUNING } };
    if (request.url.startsWith("/v1/sys/mounts")) return { json: { data: MOUNTS } };
    const { pathname, searchParams } = new URL(request.url, "http://vault");
    const isList = searchParams.get("list") === "true";
    const asked: TestRequest = {
      method: isList ? "LIST" : (request.method as TestRequest["method"]),
      path: pathname.replace("/v1/", ""),
      ...(request.body !== "" && { body: JSON.parse(request.body) }),
    };
    void core.request(asked).then(({ status, body, headers }) => {
      response
        .writeHead(status, { "Content-Type": "application/json", ...headers })
        .end(JSON.stringify(body));
    });
    return undefined;
  });
});
after(() => vault[Symbol.asyncDispose]());

const run = (line: string) =>
  runCommand(line, { environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: core.rootToken } });

test("an intermediate is issued in one step, found, compared and issued again", async () => {
  const issued = await run(
    "pki issue -issuer_name=one pki/issuer/root below common_name=Below key_type=ec ttl=100h",
  );
  assert.equal(issued.code, 0, issued.stderr);
  const { data } = await core.get("below/issuer/one");
  assert.equal(data.ca_chain.length, 2);
  const verified = await run("pki verify-sign -format=json pki/issuer/root below/issuer/one");
  assert.deepEqual(new Set(Object.values(JSON.parse(verified.stdout))), new Set([true]), verified.stdout);
  const listed = await run("pki list-intermediates -use_names -format=json pki/issuer/root below");
  assert.equal(JSON.parse(listed.stdout)["below/issuer/one"], true, listed.stdout);
  const again = await run("pki reissue -issuer_name=two pki/issuer/root below/issuer/one below ttl=200h");
  assert.equal(again.code, 0, again.stderr);
  assert.notEqual((await core.get("below/issuer/two")).data.key_id, data.key_id);
});

test("a reissued intermediate has the life and the constraints of its model, and its key on request", async () => {
  const limits =
    "key_bits=384 max_path_length=0 permitted_dns_domains=example.org excluded_ip_ranges=10.0.0.0/8";
  const made = await run(
    `pki issue -issuer_name=model pki/issuer/root below common_name=Model key_type=ec ttl=300h ${limits}`,
  );
  assert.equal(made.code, 0, made.stderr);
  const factsOf = async (name: string) => {
    const { data } = await core.get(`below/issuer/${name}`);
    const certificate = readCertificate(data.certificate);
    assert.ok(certificate);
    const { notBeforeMs, notAfterMs, maxPathLength, native } = certificate;
    const { namedCurve } = native.publicKey.asymmetricKeyDetails ?? {};
    const facts = [notAfterMs - notBeforeMs, maxPathLength, namedCurve, describeConstraints(certificate)];
    return { facts, keyId: data.key_id };
  };
  const model = await factsOf("model");
  for (const type of ["internal", "existing"]) {
    const { code, stderr } = await run(
      `pki reissue -type=${type} -issuer_name=${type} pki/issuer/root below/issuer/model below`,
    );
    assert.equal(code, 0, stderr);
    const { facts, keyId } = await factsOf(type);
    assert.deepEqual(facts, model.facts);
    assert.equal(keyId === model.keyId, type === "existing");
  }
});

test("a health check names what to look at, and its exit code is that of the worst", async () => {
  await done(core.post("pki/roles/wide", { key_type: "ec", allow_any_name: true }));
  const { code, stdout } = await run("pki health-check pki");
  assert.match(
    stdout,
    /^role_allows_localhost\n-+\nstatus +endpoint +message\n.*\nwarning +\/pki\/roles\/wide/m,
  );
  assert.match(stdout, /^tidy_last_run\n-+\n.*\n.*\ncritical +\/pki\/tidy-status/m);
  assert.equal(code, 4, stdout);
  const { tidy_last_run: tidy } = JSON.parse((await run("pki health-check -format=json pki")).stdout);
  assert.deepEqual(
    [tidy[0].status_code, tidy[0].status, tidy[0].endpoint],
    [4, "critical", "/pki/tidy-status"],
  );
  assert.equal((await run("pki health-check -return-indicator=permission pki")).code, 0);
  assert.match((await run("pki health-check -list")).stdout, /^ca_validity_period /m);
});

test("a mount that could not be checked is no finding", async () => {
  const { code, stderr } = await run("pki health-check none");
  assert.match(stderr, /Error reading none/);
  assert.equal(code, 1);
  assert.equal((await run("pki health-check -health-config=/none.json pki")).code, 1);
});

test("a health check goes on after a revocation list that the server rejects", async () => {
  for (const common_name of ["a.example.org", "b.example.org"]) {
    const { serial_number } = await done(core.post("pki/issue/wide", { common_name }));
    await done(core.post("pki/revoke", { serial_number }));
  }
  await done(core.post("pki/config/crl", { max_crl_entries: 1 }));
  const { stdout } = await run("pki health-check pki");
  assert.match(stdout, /critical +\S*\/crl .* max_crl_entries = 1/);
  assert.match(stdout, /enable_acme_issuance/);
  await done(core.post("pki/config/crl", { max_crl_entries: -1 }));
});

test("a health check looks at headers, at what audit devices see, and on request at where keys lie", async () => {
  const { stdout: fresh } = await run("pki health-check pki");
  assert.match(fresh, /warning .* do not hash private_key/);
  assert.match(fresh, /informational .*-audit-non-hmac-request-keys=common_name/);
  assert.match(fresh, /^allow_acme_headers\n-+\n.*\n.*\n(ok|not_applicable)/m);
  core.clock.advanceSeconds(3600);
  const enabled = JSON.stringify({ hardware_backed_root: { enabled: true } });
  const { stdout } = await runCommand("pki health-check -health-config=- pki", {
    environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: core.rootToken },
    input: enabled,
  });
  assert.match(stdout, /^allow_if_modified_since\n-+\n.*\n.*\nok/m);
  assert.match(stdout, /^hardware_backed_root\n-+\n.*\n.*\ninformational/m);
  assert.doesNotMatch(fresh, /hardware_backed_root/);
});

test("a health check probes headers in the mount's namespace, with an encoded path and no token", async () => {
  await using server = await FakeVault.start(() => ({ json: { data: {} } }));
  await runCommand("pki health-check -namespace=team zürich", {
    environment: { VAULT_ADDR: server.address, VAULT_TOKEN: "token" },
  });
  const probes = server.requests.filter(({ url }) => /(ca\/pem|new-nonce)$/.test(url));
  assert.deepEqual(
    probes.map(({ url, headers }) => [url, headers["x-vault-namespace"], headers["x-vault-token"]]),
    [
      ["/v1/z%C3%BCrich/ca/pem", "team/", undefined],
      ["/v1/z%C3%BCrich/acme/new-nonce", "team/", undefined],
    ],
  );
});
