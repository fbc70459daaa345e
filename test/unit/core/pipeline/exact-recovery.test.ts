// A recovery restores exactly what was stored, or changes nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MountRecovery } from "#core/model/route.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { policyText, ruleText } from "#test/policies/acl-of.ts";
import { aCoreWithSnapshot } from "./stage/snapshot-core.ts";

const ROLE = { color: "red", size: "large" };
const fails = ({ errors }: TestResponse, reason: RegExp) => assert.match(errors.join(), reason);

test("an object returns through its update handler, whatever the order of its members", async () => {
  const { core, recover } = await aCoreWithSnapshot({ "probe/roles/a": ROLE });
  await core.delete("probe/roles/a");
  const { status, warnings } = await recover("probe/roles/a");
  assert.deepEqual([status, warnings, (await core.get("probe/roles/a")).data.color], [204, [], "red"]);
});

test("an object with data that no read shows is recovered only as a new version", async () => {
  const { core, recover } = await aCoreWithSnapshot({ "probe/roles/a": { ...ROLE, password: "p" } });
  await core.delete("probe/roles/a");
  fails(await recover("probe/roles/a"), /cannot be recovered exactly .* or recover the whole mount$/);
  assert.equal((await core.get("probe/roles/a")).status, 404);
  assert.equal((await recover("probe/versions/a")).status, 204);
});

test("a handler that writes nothing succeeds only if the object is already as in the snapshot", async () => {
  const path = "probe/roles/fixed";
  const { core, recover } = await aCoreWithSnapshot({ [path]: ROLE });
  assert.equal((await recover(path)).status, 204);
  await core.delete(path);
  await core.post(path, { ...ROLE, color: "blue" });
  fails(await recover(path), /cannot be recovered exactly/);
});

test("a recovery needs its own capability, and meets the target's constraints", async () => {
  for (const [policy, status] of [
    [policyText({ "probe/*": "read update" }), 403],
    [ruleText("probe/*", "recover", "denied_parameters = { color = [] }"), 403],
    [policyText({ "probe/*": "recover" }), 204],
  ] as const) {
    const { recover, token } = await aCoreWithSnapshot({ "probe/roles/a": ROLE }, policy);
    assert.equal((await recover("probe/roles/a", undefined, token)).status, status, policy);
  }
});

test("what cannot be recovered is rejected with the reason", async () => {
  const { recover } = await aCoreWithSnapshot({ "probe/roles/a": ROLE, "kv2/data/a": { data: ROLE } });
  for (const [path, from, reason] of [
    ["kv/a/", undefined, /path ending in '\/'/],
    ["unmounted/a", undefined, /nothing is mounted/],
    ["probe/none", undefined, /not a stored value that can be recovered/],
    ["probe/computed", undefined, /not a stored value that can be recovered/],
    ["probe/roles/b", undefined, /no data in the snapshot/],
    ["probe/roles/b", "probe/roles/a", /only KV secrets can be copied/],
    ["kv/a", "kv2/data/a", /of the same kind/],
    ["kv/a", "probe/roles/a", /of the same kind/],
    ["kv2/data/b", "kv2/metadata/a", /of the same kind/],
  ] as const)
    fails(await recover(path, from), reason);
});

test("a mount that is new, or in the place of a moved one, gets only copies", async () => {
  const { recover, alter, changeMounts } = await aCoreWithSnapshot({ "kv/a": ROLE });
  changeMounts({ path: "moved/" });
  fails(await recover("kv/a"), /has moved/);
  assert.equal((await recover("moved/a", "/kv/a")).status, 204);
  alter({ liveEntryOf: () => undefined });
  assert.equal((await recover("kv/a")).status, 204);
  alter({ findRoute: () => undefined });
  fails(await recover("kv/a"), /has no mount at kv\/a/);
});

test("a mount is recovered under the rules for enabling its type, while the caller has access", async () => {
  const policy = ruleText("sys/mounts/*", "recover", 'denied_parameters = { type = ["probe"] }');
  const { core, recover, alter, token } = await aCoreWithSnapshot({}, policy);
  const restored = new Map<string, MountRecovery>();
  alter({
    restoreMount: async (_namespace, { path }, by) => (restored.set(path, by).size > 1 ? ["a warning"] : []),
  });
  assert.equal((await recover("sys/mounts/probe", undefined, token)).status, 403);
  assert.equal((await recover("sys/mounts/kv", undefined, token)).status, 204);
  assert.deepEqual((await recover("sys/auth/token")).warnings, ["a warning"]);
  for (const path of ["kv/a", "auth/token", "none"])
    fails(await recover(`sys/mounts/${path}`), /no secrets engine at/);
  fails(await recover("sys/auth/kv"), /no auth method at auth\/kv\//);
  assert.deepEqual([...restored.keys()], ["kv/", "auth/token/"]);
  await core.post("auth/token/revoke", { token });
  core.thread.cache.refresh();
  assert.throws(() => restored.get("kv/")?.authorizeAgain(), { code: "permission_denied" });
});
