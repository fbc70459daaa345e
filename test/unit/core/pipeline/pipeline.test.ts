// The pipeline's entries besides ordinary requests, and the conditions of the node that it checks.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AuditLog } from "#core/model/audit-log.ts";
import { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import { inSameTerm } from "#core/pipeline/proof-of-leadership.ts";
import { isLocked } from "#core/pipeline/resolve-namespace.ts";
import { NodeRoutes, systemEngine } from "#core/router/node-routes.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvV1 } from "#engines/kv/v1/kv-v1.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { reads, writes } from "#sdk/logical/path.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { overlapping } from "#test/core-harness/overlapping.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";
import { probeEngine, probePaths, SERVED } from "./stage/probe-paths.ts";

const STORE = writes((_engine, { storage }) => void storage.put("a", Uint8Array.of(1)));

async function aNode() {
  const entries: string[] = [];
  const audit = {
    isEnabled: true,
    lacksLeaderDevices: false,
    request: ({ request, policies, carriesKeys }) =>
      void entries.push(`request ${request.path} [${policies}]${carriesKeys ? " keys" : ""}`),
    response: (_subject, { error }) => void entries.push(error ? "error" : "response"),
  } satisfies AuditLog;
  const system = probePaths({
    health: { access: "none", whenSealed: "serve", runsOn: "asked" },
    status: { whenSealed: "serve", runsOn: "asked", carriesKeys: true },
    local: { runsOn: "asked" },
    seal: { seals: true, operations: { update: reads(() => void core.node.seal()) } },
  });
  const engine = probeEngine("probe", {
    new: { exists: async () => false },
    tidy: { operations: { update: { ...STORE, freesSpace: true } } },
    creds: {
      runsOn: "any",
      isRepeatable: true,
      operations: { read: STORE, list: SERVED, update: { ...STORE, writesOnlyNew: true } },
    },
  });
  const core = await aSystem(system, {
    audit,
    engines: [
      engine,
      kvV1,
      cubbyholeEngine,
      loginEngine({ admin: { policies: ["admin"] }, app: { policies: ["app"] } }),
    ],
    mounts: [
      ...["probe", "kv", "cubbyhole"].map((type) => ({ path: `${type}/`, type })),
      { path: "auth/open/", type: "open" },
    ],
    policies: {
      admin: { "sys/leases/*": ["update", "sudo"] },
      app: { "probe/new": ["create"], "cubbyhole/*": ["create", "update"] },
    },
  });
  core.thread.nodeRoutes = new NodeRoutes(systemEngine(system));
  const requestOf = (method: TestRequest["method"], path: string, more: Partial<TestRequest> = {}) =>
    asRequest({ method, path, ...more }, core.rootToken);
  return { core, audit, entries, requestOf, pipeline: core.thread.pipeline };
}

test("a sealed node serves only the paths that are declared for that, and a standby reads nothing", async () => {
  const { core, pipeline, requestOf } = await aNode();
  core.node.seal();
  const statuses = ["sys/health", "sys/status", "sys/local", "kv/a"].map(
    async (path) => (await core.get(path, null)).status,
  );
  assert.deepEqual(await Promise.all(statuses), [200, 200, 503, 503]);
  assert.equal(await pipeline.readAsFollower(requestOf("GET", "kv/a")), undefined);
});

test("open node paths are not audited or wrapped, and the response to a seal is not audited", async () => {
  const { core, entries } = await aNode();
  for (const path of ["sys/health", "sys/status"])
    assert.deepEqual((await core.request({ method: "GET", path, wrapTtlSeconds: 60 })).data, {
      keys: ["served"],
    });
  await core.post("sys/seal");
  assert.deepEqual(entries, ["request sys/status [root] keys", "response", "request sys/seal [root]"]);
});

test("an unknown namespace gets only open node paths, and a standby leaves it to the leader", async () => {
  const { core, pipeline, requestOf } = await aNode();
  const statusOf = async (path: string) =>
    (await core.request({ method: "GET", path, namespace: "none" })).status;
  assert.deepEqual(
    [await statusOf("sys/health"), await statusOf("sys/local"), await statusOf("kv/a")],
    [200, 404, 404],
  );
  assert.equal(await pipeline.readAsFollower(requestOf("GET", "kv/a", { namespace: "none" })), undefined);
});

test("a request that is rejected before its body is audited with its caller, if that is valid", async () => {
  const { entries, pipeline, requestOf } = await aNode();
  const rejection = new VaultError("too_large", "too large");
  for (const token of [undefined, "hvs.unknown"])
    await assert.rejects(pipeline.reject(requestOf("POST", "kv/a", { token }), rejection), rejection);
  assert.deepEqual(entries, ["request kv/a [root]", "error", "request kv/a []", "error"]);
});

test("a write of a lost leader is audited here, or fails if this node cannot audit", async () => {
  const { core, audit, entries, pipeline, requestOf } = await aNode();
  const result = { requestId: "r", operation: "update", response: undefined, warnings: [], mountType: "kv" };
  const record = () => pipeline.auditCommitted(requestOf("POST", "kv/a"), result);
  await record();
  assert.deepEqual(entries, ["request kv/a [root]", "response"]);
  Object.assign(audit, { lacksLeaderDevices: true });
  await assert.rejects(record(), { code: "audit_failed" });
  core.node.seal();
  await assert.rejects(record(), { code: "sealed" });
});

test("an asynchronous existence check turns an update into a create", async () => {
  const { core, audit } = await aNode();
  const token = await childOf(core, { policies: ["app"] });
  const other = await childOf(core, { policies: ["admin"] });
  for (const isEnabled of [true, false]) {
    Object.assign(audit, { isEnabled });
    assert.deepEqual(
      [(await core.post("probe/new", {}, token)).status, (await core.post("probe/new", {}, other)).status],
      [200, 403],
    );
  }
});

for (const [level, served] of Object.entries({
  ample: ["write", "login", "administrator", "delete", "tidy", "read"],
  short: ["login", "administrator", "delete", "tidy", "read"],
  reserved: ["administrator", "delete", "tidy", "read"],
  none: ["read"],
}))
  test(`with ${level} disk space, these are served: ${served.join(", ")}`, async () => {
    const { core } = await aNode();
    for (const path of ["kv/a", "kv/b"]) await core.post(path, { a: 1 });
    core.thread.space = { level: level as "ample", fullDisk: "the disk" };
    const responses = {
      write: await core.post("kv/c", { a: 1 }),
      login: await core.post("auth/open/login/app", {}, null),
      administrator: await core.post("auth/open/login/admin", {}, null),
      delete: await core.delete("kv/a"),
      tidy: await core.post("probe/tidy"),
      read: await core.get("kv/b"),
    };
    assert.deepEqual(
      Object.entries(responses).flatMap(([name, { status }]) => (status < 300 ? name : [])),
      served,
    );
  });

test("declarations tell a standby what it may serve or repeat", async () => {
  const { core, requestOf } = await aNode();
  const paths = new DeclaredPaths({
    system: [],
    rawBodies: [],
    findRoute: ({ path }) => core.thread.router.find("root", path),
  });
  const cases = [
    ["GET", "kv/a", "any node, only reads"],
    ["POST", "kv/a", ""],
    ["HELP", "kv/a", "only reads"],
    ["RECOVER", "kv/a", ""],
    ["GET", "probe/new", "only reads"],
    ["GET", "probe/creds", "repeatable"],
    ["LIST", "probe/creds", "any node, only reads, repeatable"],
    ["POST", "probe/creds", "any node, repeatable"],
    ["DELETE", "probe/creds", "repeatable"],
    ["POST", "auth/token/lookup", "any node, only reads"],
    ["POST", "auth/open/login/app", "login"],
    ["POST", "unmounted/auth/a", ""],
  ] as const;
  for (const [method, path, expected] of cases) {
    const request = requestOf(method, path);
    const traits = {
      "any node": paths.isReadOfAnyNode(request),
      "only reads": paths.onlyReads(request),
      repeatable: paths.isRepeatable(request),
      login: paths.loginMountOf(request),
    };
    assert.equal(
      Object.entries(traits)
        .flatMap(([name, isSo]) => (isSo ? name : []))
        .join(", "),
      expected,
      `${method} ${path}`,
    );
  }
  assert.equal(paths.isReadOfAnyNode(requestOf("GET", "kv/a", { query: { read_snapshot_id: "s" } })), false);
  assert.equal(paths.onlyReads(requestOf("POST", "auth/token/lookup", { wrapTtlSeconds: 60 })), false);
});

test("work that waited runs only in the term in which it began", () => {
  for (const terms of [
    [1, 2],
    [1, undefined],
    [undefined, undefined],
  ]) {
    const work = inSameTerm({ openTerm: () => terms.shift(), readGate: () => true }, () => "done");
    assert.throws(work, { code: "no_leader" });
  }
  assert.equal(inSameTerm({ openTerm: () => 1, readGate: () => true }, () => "done")(), "done");
});

test("a wrapped write does not commit after its token is revoked", async () => {
  const { core } = await aNode();
  const token = await childOf(core, { policies: ["app"] });
  const [, written] = await overlapping(
    core,
    () => core.post("auth/token/revoke", { token }),
    () => core.request({ method: "POST", path: "probe/new", token, wrapTtlSeconds: 60 }),
  );
  assert.equal(written.status, 403);
});

test("a request is audited once before its error, with the uses that its token has left", async (t) => {
  const { core, audit } = await aNode();
  const token = await childOf(core, { num_uses: 3 });
  const { mock } = t.mock.method(audit, "request");
  assert.equal((await core.post("auth/open/login/nobody", {}, null)).status, 400);
  await core.get("kv/a", token);
  assert.deepEqual(
    mock.calls.map((call) => call.arguments[0].remainingUses),
    [undefined, 2],
  );
});

test("a request whose client no longer waits is not served", async () => {
  const { pipeline, requestOf } = await aNode();
  const request = { ...requestOf("GET", "kv/a"), remainingMs: () => 0 };
  await assert.rejects(async () => pipeline.handle(request), { code: "not_executed" });
});

test("a locked namespace is out of reach of checks, and other errors are not taken for a lock", () => {
  const isLockedBy = (error: Error) =>
    isLocked({ requireUnlocked: () => assert.fail(error) } as never, { namespacePath: "team/" } as never);
  assert.equal(isLockedBy(new VaultError("namespace_locked", "locked")), true);
  assert.throws(() => isLockedBy(new TypeError("bug")), TypeError);
});

test("a body without a content type is not raw", () => {
  const paths = new DeclaredPaths({
    system: [],
    rawBodies: ["application/ocsp-request"],
    findRoute: () => undefined,
  });
  assert.equal(
    paths.rawBodyOf(asRequest({ method: "POST", path: "pki/ocsp" }, "token"), undefined),
    undefined,
  );
});
