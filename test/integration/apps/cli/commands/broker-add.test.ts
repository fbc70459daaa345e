// `broker add` keeps the credentials and policies of different mounts and hosts apart.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { brokerEngine } from "#engines/broker/broker-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { leasingCore } from "#test/effects/leasing-core.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

/** @param held the policies that the token reports */
async function aServer(held?: readonly string[]) {
  const { core } = await leasingCore({ engines: [brokerEngine, kvEngine] });
  const policies = new Map<string, string>();
  /** The status to return, by URL path. */
  const failingReads = new Map<string, number>();
  const vault = await FakeVault.start(({ method, url, body, headers }, response) => {
    const { pathname, searchParams } = new URL(url, "http://localhost");
    const [, isPolicies, name] =
      /^(\/v1\/sys\/policies\/acl)\/?(.*)/.exec(decodeURIComponent(pathname).toLowerCase()) ?? [];
    if (isPolicies && !name) return { json: { data: { keys: [...policies.keys()] } } };
    if (name && body) policies.set(name, JSON.parse(body).policy);
    if (name)
      return policies.has(name)
        ? { json: { data: { policy: policies.get(name) } } }
        : { status: 404, json: { errors: [] } };
    const status = method === "GET" && failingReads.get(pathname);
    if (status) return { status, json: { errors: ["failed"] } };
    if (held && pathname.endsWith("/lookup-self")) return { json: { data: { policies: held } } };
    const token = String(headers["x-vault-token"]);
    const request = {
      method: (searchParams.has("list") ? "LIST" : method) as TestRequest["method"],
      path: decodeURIComponent(pathname.slice("/v1/".length)),
      query: Object.fromEntries([...searchParams].filter(([name]) => name !== "list")),
      token: token === "root" ? undefined : token,
      ...(body && { body: JSON.parse(body) }),
    };
    void core
      .request(request)
      .then(({ status, body }) => response.writeHead(status).end(JSON.stringify(body)));
    return undefined;
  });
  const run = (words: string, input = "") =>
    runCommand(`broker ${words}`, {
      input,
      environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "root", PATH: process.env.PATH ?? "" },
    });
  return {
    core,
    vault,
    policies,
    failingReads,
    run,
    async add(words: string, credential: string) {
      const { code, stderr } = await run(`add ${words}`, credential);
      assert.equal(code, 0, stderr);
    },
    /** What the service `shop` sends, and where. */
    async sent(mount = "broker") {
      const { hosts, source } = (await core.get(`${mount}/services/shop`)).data;
      return `${(await core.get(source)).data.data.credential} to ${hosts}`;
    },
    [Symbol.asyncDispose]: () => vault[Symbol.asyncDispose](),
  };
}

test("services of one name in two mounts have separate credentials and policies", async () => {
  for (const mounts of [
    ["broker", "team/b"],
    ["team-a", "broker"],
  ]) {
    await using server = await aServer();
    for (const [at, mount] of mounts.entries())
      await server.add(`-mount=${mount} shop hosts=h${at}.example`, `key-${at}`);
    for (const [at, mount] of mounts.entries()) {
      assert.equal(await server.sent(mount), `key-${at} to h${at}.example`);
      assert.equal((await server.run(`run -mount=${mount} -- true`)).code, 0);
      const created = server.vault.requests.filter(({ url }) => url.endsWith("token/create")).slice(-2);
      assert.equal(created.length, 2);
      for (const { body } of created) {
        const policy = server.policies.get(JSON.parse(body).policies[0]) ?? "";
        assert.ok(policy.startsWith(`path "${mount}/`), policy);
      }
    }
  }
});

test("a command that fails leaves the service as it was", async () => {
  await using server = await aServer();
  await server.add("shop hosts=old.example", "old");
  for (const words of [
    "hosts=https://new.example",
    "hosts=old.example place=nowhere",
    "approval_ttl=never",
  ]) {
    assert.notEqual((await server.run(`add shop ${words}`, "new")).code, 0);
    assert.equal(await server.sent(), "old to old.example");
  }
});

test("a credential is replaced in place only for the same hosts", async () => {
  await using server = await aServer();
  const usual = async () => (await server.core.get("broker-credentials/data/shop")).data.data.credential;
  await server.add("shop hosts=old.example", "first");
  await server.add("shop hosts=old.example", "second");
  assert.equal(await usual(), "second");
  await server.add("shop hosts=new.example", "third");
  await server.add("shop", "fourth");
  assert.deepEqual([await usual(), await server.sent()], ["second", "fourth to new.example"]);
});

test("an administrator who holds another mount's service policy gets this mount's policies", async () => {
  await using server = await aServer(["admin", "broker-use-shop"]);
  for (const mount of ["broker", "team-b"]) await server.add(`-mount=${mount} shop hosts=h.example`, "key");
  assert.equal((await server.run("run -mount=team-b -- true")).code, 0);
  const created = server.vault.requests.filter(({ url }) => url.endsWith("token/create"));
  assert.deepEqual(
    created.map(({ body }) => JSON.parse(body).policies[0]),
    ["broker-use-shop@team-b", "broker-proxy@team-b"],
  );
});

test("after a rejected command, the corrected one stores the credential at the usual path", async () => {
  await using server = await aServer();
  assert.notEqual((await server.run("add shop hosts=https://h.example", "key")).code, 0);
  await server.add("shop hosts=h.example", "key");
  assert.equal((await server.core.get("broker/services/shop")).data.source, "broker-credentials/data/shop");
});

test("a service whose name differs only in case does not get another's policy", async () => {
  await using server = await aServer();
  await server.add("shop hosts=h.example", "key");
  const { stderr } = await server.run("add Shop hosts=other.example", "other");
  assert.match(stderr, /broker-use-shop is for broker\/use\/shop/);
  assert.deepEqual((await server.core.request({ method: "LIST", path: "broker/services" })).data.keys, [
    "shop",
  ]);
});

test("a new credential does not apply the template that has the service's name", async () => {
  await using server = await aServer();
  await server.add("-template= github hosts=git.example methods=GET", "old");
  await server.add("github", "new");
  const { hosts, methods } = (await server.core.get("broker/services/github")).data;
  assert.deepEqual({ hosts, methods }, { hosts: ["git.example"], methods: ["GET"] });
});

test("a service that cannot be read keeps its hosts", async () => {
  await using server = await aServer();
  await server.add("-template= github hosts=git.example", "old");
  const hosts = async () => (await server.core.get("broker/services/github")).data.hosts;
  for (const [status, message] of [
    [501, /Error reading the service github/],
    [403, /pass -template=github/],
  ] as const) {
    server.failingReads.set("/v1/broker/services/github", status);
    assert.match((await server.run("add github", "new")).stderr, message);
    assert.deepEqual(await hosts(), ["git.example"]);
  }
  await server.add("-template= github", "new");
  assert.deepEqual(await hosts(), ["git.example"]);
});

test("a service can change from a typed credential to an existing secret", async () => {
  await using server = await aServer();
  await server.add("shop hosts=h.example", "typed");
  await server.add("shop source=secret/data/shop", "");
  assert.equal((await server.core.get("broker/services/shop")).data.source_field, "");
});

test("broker run names the services that set the same variable", async () => {
  await using server = await aServer();
  for (const name of ["home", "work"]) await server.add(`${name} hosts=h.example variables=H_KEY`, "key");
  assert.match(
    (await server.run("run -- true")).stderr,
    /H_KEY is set by several services \(home, work\): using work/,
  );
  assert.doesNotMatch((await server.run("run -service=home -- true")).stderr, /H_KEY/);
});

test("the suggested command keeps the namespace and mount", async () => {
  await using server = await aServer();
  const { stdout } = await server.run("add -namespace=team -mount=b shop hosts=shop.example", "key");
  assert.match(stdout, / broker run -namespace=team -mount=b -- PROGRAM/);
});

test("an invalid service name is rejected before any request", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: {} } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "root" };
  const { stderr } = await runCommand("broker add a/b hosts=a.example.com", { input: "x", environment });
  assert.match(stderr, /"a\/b" is not a valid service name/);
  assert.equal(vault.requests.length, 0);
});

for (const path of ["broker", "broker-credentials"])
  test(`a KV version 1 mount at ${path}/ is rejected`, async () => {
    await using server = await aServer();
    await server.core.post(`sys/mounts/${path}`, { type: "kv" });
    assert.match((await server.run("add shop hosts=a.example", "key")).stderr, /its type is kv-v1/);
  });

for (const [state, deleted] of [
  ["current", undefined],
  ["deleted", "data"],
  ["permanently deleted", "metadata"],
])
  test(`a ${state} credential is replaced on a mount with cas_required`, async () => {
    await using server = await aServer();
    await server.add("shop hosts=h.example", "old");
    await server.core.post("broker-credentials/config", { cas_required: true });
    if (deleted) await server.core.request({ method: "DELETE", path: `broker-credentials/${deleted}/shop` });
    await server.add("shop", "new");
    assert.equal(await server.sent(), "new to h.example");
  });

test("broker run names a rule by which Git cannot choose a service", async () => {
  await using server = await aServer();
  await server.add("one hosts=h.example paths=/*/app.git/*", "key");
  await server.add("two hosts=h.example", "key");
  assert.match((await server.run("run -- true")).stderr, /the service one by the path \/\*\/app\.git/);
});

test("broker run names an SSH remote that bypasses the proxy", async (t) => {
  const GIT_DIR = mkdtempSync(join(tmpdir(), "coffer-git-"));
  t.after(() => rmSync(GIT_DIR, { recursive: true }));
  const env = { PATH: process.env.PATH ?? "", GIT_DIR };
  execFileSync("git", ["init", "--quiet"], { env });
  execFileSync("git", ["remote", "add", "origin", "ssh://git@h.example:2222/app"], { env });
  await using server = await aServer();
  await server.add("shop hosts=h.example", "key");
  const environment = { ...env, VAULT_ADDR: server.vault.address, VAULT_TOKEN: "root" };
  const { stderr } = await runCommand("broker run -- true", { environment });
  assert.match(stderr, /bypasses the proxy for the SSH remote ssh:\/\/git@h\.example:2222\/app/);
});
