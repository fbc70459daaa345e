import assert from "node:assert/strict";
import { test } from "node:test";
import { requireReadableInSnapshot } from "#core/model/snapshot-reads.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { policyText, ruleText } from "#test/policies/acl-of.ts";
import { probeEngine } from "../pipeline/stage/probe-paths.ts";
import { aCoreWithSnapshot } from "../pipeline/stage/snapshot-core.ts";

const SECRET = { "kv/a": { color: "red" } };

test("a snapshot shows stored values, but no tokens, cubbyholes or results of work", async () => {
  const { core, read } = await aCoreWithSnapshot({ ...SECRET, "cubbyhole/a": { color: "red" } });
  await core.delete("kv/a");
  const { data, warnings } = await read("kv/a");
  assert.deepEqual([data, warnings], [{ color: "red" }, []]);
  for (const path of ["sys/policy/stored", "sys/policy/sudo"])
    assert.equal((await read(path)).status, 200, path);
  for (const path of [
    "cubbyhole/a",
    "auth/token/lookup-self",
    "sys/leases",
    "sys/policy/own",
    "probe/creds",
    "probe/signature",
  ])
    assert.match((await read(path)).errors.join(), /not a stored value that a snapshot can show/, path);
  assert.equal((await read("unmounted/a")).status, 404);
});

test("a caller is denied before it learns whether a snapshot is loaded", async () => {
  const { read, token } = await aCoreWithSnapshot();
  const query = { read_snapshot_id: "none" };
  assert.deepEqual(
    [(await read("kv/a", { query, token })).status, (await read("kv/a", { query })).status],
    [403, 400],
  );
});

for (const [what, change, current] of [
  ["was moved", { path: "moved/" }, "moved/a"],
  ["was upgraded to KV version 2", { options: { version: "2" } }, "kv/data/a"],
] as const)
  test(`after a mount ${what}, its snapshot needs a policy for the current path too`, async () => {
    for (const [paths, status] of [
      [["kv/a"], 403],
      [[current], 403],
      [["kv/a", current], 200],
    ] as const) {
      const policy = policyText(Object.fromEntries(paths.map((path) => [path, "read"])));
      const { read, token, changeMounts } = await aCoreWithSnapshot(SECRET, policy);
      changeMounts(change);
      assert.equal((await read("kv/a", { token })).status, status, paths.join());
    }
  });

test("an unrelated mount and an unchanged KV version 2 mount need no further policy", async () => {
  const stored = { ...SECRET, "kv2/data/a": { data: {} } };
  const { read, token, changeMounts } = await aCoreWithSnapshot(
    stored,
    policyText({ "kv/a": "read", "kv2/data/a": "read" }),
  );
  assert.equal((await read("kv2/data/a", { token })).status, 200);
  changeMounts({ path: "moved/", accessor: "other" });
  assert.equal((await read("kv/a", { token })).status, 200);
});

test("a filtered list does not cover the former path of its mount", async () => {
  const filter = 'list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}"';
  const policy = `${policyText({ "kv/*": "list" })}\n${ruleText("moved/*", "list", filter)}`;
  const { read, token, changeMounts } = await aCoreWithSnapshot(SECRET, policy);
  changeMounts({ path: "moved/" });
  assert.equal((await read("kv/", { method: "LIST", token })).status, 403);
});

test("a KV mount that was being upgraded cannot be read", async () => {
  const { read, alter } = await aCoreWithSnapshot(SECRET);
  alter({ isUpgrading: () => true });
  assert.match((await read("kv/a")).errors.join(), /was being upgraded/);
  assert.equal((await read("probe/computed")).status, 200);
});

test("an engine's path for cluster members cannot be read in a snapshot", async () => {
  const engines = [probeEngine("probe", { members: { access: "node" } })];
  const { thread } = await aCore({ engines, mounts: [{ path: "probe/", type: "probe" }] });
  const path = "probe/members";
  const route = thread.router.find("root", path) ?? assert.fail();
  assert.throws(() => requireReadableInSnapshot(route, { operation: "read", path }), /not a stored value/);
});
