// Templated policies give each caller only their own paths.
import assert from "node:assert/strict";
import { test } from "node:test";
import { writePolicy } from "#core/policies/policy-store.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { loginEngine, type Users } from "../tokens/stage/login-engine.ts";
import { accessorOf, identityCore, login, MOUNTS } from "./stage/identity-core.ts";

function withKv(users: Users, text: string): Promise<TestCore> {
  return identityCore(users, {
    engines: [loginEngine(users), kvEngine],
    mounts: [...MOUNTS, { path: "kv/", type: "kv" }],
    policyTexts: { default: text },
  });
}

const writes = (path: string): string => `path "${path}" { capabilities = ["create", "update", "read"] }\n`;

test("metadata of the entity and the names of its groups open its paths", async () => {
  const text =
    writes("kv/{{identity.entity.metadata.team}}/*") +
    writes("kv/{{identity.groups.names.ops.metadata.area}}/*");
  const core = await withKv({ ada: {} }, text);
  const { auth } = await login(core, "ada");
  const write = async (path: string) => (await core.post(`kv/${path}`, { a: 1 }, auth.client_token)).status;
  assert.equal(await write("red/x"), 403);
  await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { team: "red" } });
  assert.deepEqual([await write("red/x"), await write("blue/x"), await write("ops/x")], [204, 403, 403]);
  await core.post("identity/group", {
    name: "ops",
    metadata: { area: "ops" },
    member_entity_ids: [auth.entity_id],
  });
  assert.equal(await write("ops/x"), 204);
  await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { team: "blue" } });
  assert.deepEqual([await write("red/x"), await write("blue/x")], [403, 204]);
});

test("CVE-2021-43998: metadata of an alias count only for the mount that the policy names", async () => {
  const core = await withKv({ ada: { about: { box: "one" } } }, "");
  const { auth } = await login(core, "ada");
  const writeAfter = async (mount: string) => {
    const text = writes(`kv/{{identity.entity.aliases.${accessorOf(core, mount)}.metadata.box}}`);
    const policy = { name: "default", text, version: 2, casRequired: false, modifiedAtMs: 0 };
    const stored = core.thread.transactor.run((transaction) => writePolicy(transaction, "root", policy));
    await core.node.turns.during(stored);
    return (await core.post("kv/one", { a: 1 }, auth.client_token)).status;
  };
  assert.equal(await writeAfter("guests"), 403);
  assert.equal(await writeAfter("staff"), 204);
});

test("CVE-2026-5006: a value with a wildcard or a slash opens nothing", async () => {
  const core = await withKv({ ada: {} }, writes("kv/{{identity.entity.metadata.team}}/*"));
  const { auth } = await login(core, "ada");
  for (const team of ["*", "+", "a/b", "..", ""]) {
    await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { team } });
    for (const path of ["kv/x/y", "kv/a/b/c"]) {
      assert.equal((await core.post(path, { a: 1 }, auth.client_token)).status, 403, team);
    }
  }
  await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { team: "x" } });
  assert.equal((await core.post("kv/x/y", { a: 1 }, auth.client_token)).status, 204);
});
