import assert from "node:assert/strict";
import { after, test } from "node:test";
import { systemPath, systemReads } from "#core/model/system-path.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";
import { declaredMounts } from "#test/declared-paths.ts";
import { overloaded } from "#test/http/manual-admission.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

const server = await InProcessServer.start();
after(() => server[Symbol.asyncDispose]());
const { root } = server;

const NAMES = ["c", "a", "b"];
/** Together they create most kinds of records that need no external system. */
const BODIES = [
  {},
  { password: "a long password" },
  { policy: 'path "a" { capabilities = ["read"] }' },
  { data: { a: "1" } },
  { policies: "default" },
  { key: "default" },
  { key_type: "otp", default_user: "a" },
  { generate: true, issuer: "a", account_name: "a", qr_size: 0 },
  { bound_service_account_names: "a", bound_service_account_namespaces: "a" },
  { role_type: "jwt", user_claim: "sub", bound_subject: "a" },
];

async function keysAt(path: string, query: Record<string, string> = {}): Promise<string[]> {
  const response = await root.get(`/v1/${path}?${new URLSearchParams({ list: "true", ...query })}`);
  return response.status === 200 ? response.data.keys : [];
}

async function fill(folder: string): Promise<void> {
  for (const name of NAMES)
    for (const body of BODIES) if ((await root.put(`/v1/${folder}/${name}`, body)).status < 300) break;
}

async function fillGenerated(): Promise<void> {
  const mount_accessor = (await root.get("/v1/sys/auth")).data["userpass/"].accessor;
  for (const name of NAMES) {
    const { id } = (await root.put("/v1/identity/group", { type: "external" })).data;
    await root.put("/v1/identity/group-alias", { name, mount_accessor, canonical_id: id });
    await root.put("/v1/identity/entity-alias", { name, mount_accessor });
    await root.put("/v1/auth/approle/role/a/secret-id", {});
    await root.put(`/v1/auth/token/create/${name}`, { ttl: "1h" });
    await root.put(`/v1/kv2/data/${name}`, { data: { a: "1" } });
    await root.put("/v1/pki/root/generate/internal", { common_name: name, key_type: "ec", ttl: "1h" });
  }
}

/** These lists need a server process. */
const OF_NODE = /^sys\/(storage|plugins|version-history)/;
/** Their records are checked against an external system. */
const EXTERNAL = /^(alicloud|aws|azure|gcp|database|kmip)$/;

test("the pages of every declared list add up to the whole list", async (t) => {
  const lists = ["sys/leases/lookup/auth/token/create"];
  for (const { path, type, paths, version } of declaredMounts()) {
    const mount = version ? `kv${version}/` : path;
    const table = mount.startsWith("auth/") ? "sys/" : "sys/mounts/";
    await root.put(`/v1/${table}${mount.slice(0, -1)}`, {
      type,
      options: version && { version: `${version}` },
    });
    for (const { pattern, operations } of paths) {
      const folder = (mount + pattern).replace(/\/:\w+\*$/, "").replaceAll(/:\w+/g, "a");
      if (!operations.list || OF_NODE.test(folder)) continue;
      if (!EXTERNAL.test(type)) await fill(folder);
      lists.push(folder);
    }
  }
  await fillGenerated();
  let filled = 0;
  for (const path of lists) {
    const whole = await keysAt(path);
    const paged: string[] = [];
    for (let page = 0; page <= whole.length / 2 + 1; page++) {
      const keys = await keysAt(path, { limit: "2", after: paged.at(-1) ?? "" });
      assert.equal(keys.length, Math.min(2, whole.length - paged.length), path);
      paged.push(...keys);
    }
    assert.deepEqual(paged.sort(), whole.sort(), path);
    if (whole.length > 2) filled++;
  }
  t.diagnostic(`${filled} of ${lists.length} lists had several pages`);
  assert.ok(filled >= 50, `only ${filled} lists had several pages`);
});

test("a list of entity names continues after a name that was deleted", async () => {
  const path = "identity/entity/name";
  await fill(path);
  const [, second = "", ...rest] = await keysAt(path, { limit: "100" });
  (await root.delete(`/v1/${path}/${second}`)).expect(204);
  assert.deepEqual(await keysAt(path, { after: second }), rest);
});

test("pages of entity names are alphabetical", async () => {
  const path = "identity/entity/name";
  for (const name of ["zf", "zb", "ze", "za", "zd", "zc", "zg"]) await root.put(`/v1/${path}/${name}`, {});
  assert.deepEqual(await keysAt(path, { after: "z", limit: "2" }), ["za", "zb"]);
});

test("a KV version 1 secret may have fields named limit and after", async () => {
  await root.put("/v1/sys/mounts/plain", { type: "kv" });
  const secret = { limit: "none", after: { a: 1 } };
  await root.put("/v1/plain/a", secret);
  assert.deepEqual((await root.get("/v1/plain/a")).data, secret);
});

/** `sys/long` reads ten pages from storage. */
function coreWithLongList(onPage: () => unknown) {
  const list = systemReads(async ({ storage }) => {
    for (let page = 0; page < 10; page++) {
      await storage.list("");
      await onPage();
    }
    return { data: { keys: ["a"] } };
  });
  const paths = [systemPath({ pattern: "long", summary: "A long list.", operations: { list } })];
  return aCore({
    engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }, kvEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "kv/", type: "kv" },
    ],
  });
}

test("a list stops reading when its caller leaves", async () => {
  let pages = 0;
  const core = await coreWithLongList(() => pages++);
  const request = asRequest({ method: "LIST", path: "sys/long" }, core.rootToken);
  request.remainingMs = () => (pages < 2 ? 1000 : 0);
  await assert.rejects(async () => core.thread.pipeline.handle(request), /no longer waiting/);
  assert.equal(pages, 2);
});

test("a write moves a list to a snapshot without finishing the first pass", async () => {
  let pages = 0;
  const core = await coreWithLongList((): unknown => core.post("kv/a", { page: ++pages }));
  assert.deepEqual((await core.request({ method: "LIST", path: "sys/long" })).data.keys, ["a"]);
  assert.equal(pages, 11);
});

test("a list asks for room with each page, and stops when it gets none", async () => {
  const core = await coreWithLongList(() => {});
  for (const name of NAMES) await core.post(`kv/${name}`, { a: 1 });
  const asked: number[] = [];
  const request = asRequest({ method: "LIST", path: "kv" }, core.rootToken);
  request.responseRoom = {
    turnFor: () => undefined,
    grow: (bytes) => Promise.reject(overloaded("full")).finally(() => asked.push(bytes)),
  };
  await assert.rejects(async () => core.thread.pipeline.handle(request), { code: "too_many_requests" });
  assert.deepEqual(asked, [256 * NAMES.length]);
});
