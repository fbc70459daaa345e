// Identities and ACLs are computed from cached records, and share one memory limit.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { StateCache } from "#core/state/state-cache.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import { identityCore, login } from "../identity/stage/identity-core.ts";

const LIMIT = 96 * 2 ** 20;
const kind = bytesRecord("sample", 1);

/** Whether `work` causes a release if only `room` bytes are left. */
async function exceeds(cache: StateCache, room: number, work: () => unknown): Promise<boolean> {
  cache.charge(LIMIT);
  cache.charge(LIMIT - room);
  let isReleased = false;
  cache.onRelease(() => {
    isReleased = true;
  });
  await work();
  return isReleased;
}

/** A user whose group has 100 policies with names of 200 characters, and 20 parent groups. */
async function aMember() {
  const core = await identityCore({ ada: {} });
  const { auth } = await login(core, "ada");
  const policies = Array.from({ length: 100 }, (_, at) => String(at).padEnd(200, "x"));
  const { data } = await core.post("identity/group", { member_entity_ids: [auth.entity_id], policies });
  for (let at = 0; at < 20; at++) await core.post("identity/group", { member_group_ids: [data.id] });
  core.thread.cache.refresh();
  return { core, cache: core.thread.cache, find: () => core.thread.identity.find("root", auth.entity_id) };
}

test("a release drops tokens and ACLs, but keeps other records and reports no change", () => {
  const harness = new PolicyHarness();
  const { cache } = harness;
  const acl = harness.aclFor("default");
  const record = cache.read(kind, "token/root/a");
  const group = cache.read(kind, "identity/root/group/a");
  cache.onChange("mount", () => assert.fail("engines would be reopened"));
  cache.charge(LIMIT);
  assert.notEqual(cache.read(kind, "token/root/a"), record);
  assert.equal(cache.read(kind, "identity/root/group/a"), group);
  assert.notEqual(harness.aclFor("default"), acl);
});

test("a retained record is charged when it leaves the cache", async () => {
  const harness = new PolicyHarness();
  const write = (): void => {
    const transaction = harness.transaction();
    transaction.write(kind, "identity/root/a", new Uint8Array(1000));
    harness.commit(transaction);
    harness.cache.refresh();
  };
  write();
  assert.ok(!(await exceeds(harness.cache, 1000, () => harness.cache.retain(kind, "identity/root/a"))));
  assert.ok(await exceeds(harness.cache, 1000, write));
});

const lines = (count: number, make: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => make(at)).join("\n");
const NAME = "{{identity.entity.name}}";
const PARAMETERS = `allowed_parameters = {\n${lines(400, (at) => `p${at} = []`)}\n}`;

/** Whether ten entities with this policy take more than 200 KB, after the rules that they share. */
function entitiesExceed(policy: string, name?: string): boolean {
  const harness = new PolicyHarness();
  harness.put("team", policy);
  harness.aclFor("default", "team");
  let charged = 0;
  harness.cache.charge = (bytes) => {
    charged += bytes;
  };
  for (let at = 0; at < 10; at++)
    harness.policies.aclFor("root", ["default", "team"], { valueOf: () => name });
  return charged > 200_000;
}

test("entities share the rules without templates", () => {
  const policy = lines(5000, (at) => `path "kv/${at}/*" { capabilities = ["read"] }`);
  assert.ok(!entitiesExceed(policy, "ada"));
});

for (const [part, policy, name] of [
  ["templated rules", lines(100, (at) => `path "${at}/${NAME}" { capabilities = ["read"] }`), "ada"],
  ["template values", `path "${NAME.repeat(10)}" { capabilities = ["read"] }`, "a".repeat(1024)],
  ["+ segments", `path "${NAME}${"/+".repeat(500)}" { capabilities = ["read"] }`, "ada"],
  ["unresolved deny rules", `path "${NAME}${"/a".repeat(500)}" { capabilities = ["deny"] }`, undefined],
  ["merged constraints", lines(2, () => `path "${NAME}" { ${PARAMETERS} }`), "ada"],
] as const)
  test(`each entity is charged for its ${part}`, () => {
    assert.ok(entitiesExceed(policy, name));
  });

test("a set is charged only for references to its rules, and for the rules that it merges", async () => {
  const harness = new PolicyHarness();
  for (const name of ["a", "b"])
    harness.put(
      name,
      lines(1000, (at) => `path "${at}/*" {}`),
    );
  assert.ok(!(await exceeds(harness.cache, 20_000, () => harness.aclFor("a", "default"))));
  assert.ok(await exceeds(harness.cache, 200_000, () => harness.aclFor("a", "b")));
});

test("a replaced policy is charged, since tokens may still refer to it", async () => {
  const harness = new PolicyHarness();
  harness.put(
    "a",
    lines(1000, (at) => `path "${at}/*" {}`),
  );
  harness.aclFor("a");
  harness.put("a", "");
  assert.ok(await exceeds(harness.cache, 200_000, () => harness.aclFor("a")));
});

test("names without a policy are charged", async () => {
  const harness = new PolicyHarness();
  const names = Array.from({ length: 1000 }, (_, at) => `p${at}`);
  assert.ok(await exceeds(harness.cache, 140_000, () => harness.aclFor(...names)));
});

test("an identity is charged with its groups, and dropped by a release", async () => {
  const { cache, find } = await aMember();
  const before = find();
  assert.equal(find(), before);
  assert.ok(await exceeds(cache, 1000, find));
  assert.notEqual(find(), before);
});

test("each token of an entity is charged for the entity's policy names", async () => {
  const { core, cache } = await aMember();
  const tokens: string[] = [];
  for (let at = 0; at < 10; at++) tokens.push((await login(core, "ada")).auth.client_token);
  const use = (some: readonly string[]) => async () => {
    for (const token of some) await core.get("identity/group/name/none", token);
  };
  assert.ok(!(await exceeds(cache, 300_000, use(tokens.slice(0, 1)))));
  assert.ok(await exceeds(cache, 300_000, use(tokens)));
});
