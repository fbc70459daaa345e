// SCAN lists all names below a path at any depth, and needs the capability `scan`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const NAMES = ["a", "b/c", "b/d/e", "b/f", "g/h"];

function withEngines(): Promise<TestCore> {
  const mounts = [
    { path: "one/", type: "kv" },
    { path: "two/", type: "kv", options: { version: "2" } },
    { path: "cubbyhole/", type: "cubbyhole" },
  ];
  const policies = {
    scanner: { "one/*": ["scan"] as const, "two/metadata/b*": ["scan"] as const },
    lister: { "one/*": ["list"] as const },
  };
  return aCore({ engines: [kvEngine, cubbyholeEngine], mounts, policies });
}

const scan = (core: TestCore, path: string, token?: string) => core.request({ method: "SCAN", path, token });

test("every engine with folders tells all names below one, relative to it", async () => {
  const core = await withEngines();
  for (const [write, asked] of [
    ["one", "one"],
    ["two/data", "two/metadata"],
    ["cubbyhole", "cubbyhole"],
  ]) {
    for (const name of NAMES) await core.post(`${write}/${name}`, { data: {} });
    assert.deepEqual((await scan(core, `${asked}`)).data.keys, NAMES);
    assert.deepEqual((await scan(core, `${asked}/b`)).data.keys, ["c", "d/e", "f"]);
    assert.equal((await scan(core, `${asked}/none`)).status, 404);
  }
});

test("parts of a scan, each after the last name of the one before, are the whole", async () => {
  const core = await withEngines();
  for (const name of [...NAMES, "b-x", "b/d/a/i", "b/d.x", "g"])
    await core.post(`two/data/${name}`, { data: {} });
  for (const asked of ["two/metadata", "two/metadata/b", "two/detailed-metadata"]) {
    const whole: string[] = (await scan(core, asked)).data.keys;
    for (const limit of [1, 2, 3, whole.length]) {
      const found: string[] = [];
      for (let after = ""; ; after = found.at(-1) ?? "") {
        const part = await core.request({ method: "SCAN", path: asked, query: { limit: `${limit}`, after } });
        if (part.status === 404) break;
        assert.ok(part.data.keys.length <= limit);
        found.push(...part.data.keys);
      }
      assert.deepEqual(found, whole, `${asked} by ${limit}`);
    }
  }
});

test("after a folder, a scan goes on behind all that is in it", async () => {
  const core = await withEngines();
  for (const name of [...NAMES, "b0"]) await core.post(`two/data/${name}`, { data: {} });
  const { data } = await core.request({ method: "SCAN", path: "two/metadata", query: { after: "b/" } });
  assert.deepEqual(data.keys, ["b0", "g/h"]);
});

test("details of every secret below a path", async () => {
  const core = await withEngines();
  for (const name of NAMES) await core.post(`two/data/${name}`, { data: {} });
  const { data } = await scan(core, "two/detailed-metadata/b");
  assert.deepEqual(
    [data.keys, Object.keys(data.key_info)],
    [
      ["c", "d/e", "f"],
      ["c", "d/e", "f"],
    ],
  );
  assert.equal(data.key_info["d/e"].current_version, 1);
});

test("the details of one list are limited in size", async () => {
  const core = await withEngines();
  const entries = Array.from({ length: 64 }, (_, at) => [String(at).padEnd(128, '"'), '"'.repeat(512)]);
  const custom_metadata = Object.fromEntries(entries);
  for (let at = 0; at < 850; at++) await core.post(`two/metadata/${at}`, { custom_metadata });
  assert.match((await scan(core, "two/detailed-metadata")).errors.join(), /exceeds 64 MiB: paginate/);
  const page = await core.request({ method: "SCAN", path: "two/detailed-metadata", query: { limit: "10" } });
  assert.equal(page.data.keys.length, 10);
});

test("a scan needs its own capability, and list is another", async () => {
  const core = await withEngines();
  await core.post("one/a", { x: 1 });
  await core.post("two/data/b/c", { data: {} });
  const tokenOf = async (policy: string) =>
    (await core.post("auth/token/create", { policies: [policy] })).auth.client_token as string;
  const [scanner, lister] = [await tokenOf("scanner"), await tokenOf("lister")];
  assert.deepEqual((await scan(core, "one", scanner)).data.keys, ["a"]);
  assert.deepEqual((await scan(core, "two/metadata/b", scanner)).data.keys, ["c"]);
  assert.equal((await core.list("one", scanner)).status, 403);
  assert.equal((await scan(core, "one", lister)).status, 403);
  assert.equal((await core.list("one", lister)).status, 200);
});
