import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { accessorKey, accessorRecord, childKey, childrenGenerationKey } from "#core/tokens/token-records.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "./stage/child-of.ts";
import { isGood, revokeCore, tokenRecords } from "./stage/revoke-core.ts";

const STARTED =
  "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs.";
const mark = utf8("token-index/1\n{}");
const nameOf = (core: TestCore, id: string): string => core.thread.idHasher.nameOf(utf8(id));
const change = (core: TestCore, work: (transaction: Transaction) => void) =>
  core.node.turns.during(core.thread.transactor.run(work));
const tidied = async (core: TestCore): Promise<void> => {
  core.startLeaderTasks();
  assert.equal((await core.post("auth/token/tidy")).status, 202);
  await core.until(() => core.store.allKeys("job/").length === 0, "tidy is done");
  await core.stopLeaderTasks();
};

test("tidy returns immediately, and repeated requests share one job", async () => {
  const core = await revokeCore();
  const first = await core.post("auth/token/tidy");
  assert.deepEqual([first.status, first.warnings], [202, [STARTED]]);
  const again = await core.post("auth/token/tidy");
  assert.deepEqual([again.status, again.warnings], [202, ["Tidy operation already in progress."]]);
  assert.equal(core.store.allKeys("job/").length, 1);
});

test("where nothing is wrong nothing changes", async () => {
  const core = await revokeCore();
  const parent = await childOf(core, { policies: ["tok"] });
  await Promise.all(Array.from({ length: 250 }, () => childOf(core, { ttl: "1h" }, parent)));
  const keys = core.store.allKeys();
  await tidied(core);
  assert.deepEqual(core.store.allKeys(), keys);
  assert.ok(
    core.logger.lines.some((line) => line.message === "token tidy finished" && line.fields.repaired === 0),
  );
});

test("indexes that point nowhere go, missing ones come back", async () => {
  const core = await revokeCore();
  const token = await childOf(core, { policies: ["tok"], ttl: "1h" });
  const keys = core.store.allKeys();
  await change(core, (transaction) => {
    transaction.write(accessorRecord, accessorKey("root", "nobody"), { accessor: "x", token: "nobody" });
    transaction.put(childKey("gone", "gone too"), mark);
    transaction.put(childKey(nameOf(core, token), nameOf(core, core.rootToken)), mark);
    transaction.put(childrenGenerationKey("gone"), mark);
    for (const key of core.store.allKeys("expiry/")) transaction.delete(key);
  });
  await tidied(core);
  assert.deepEqual(core.store.allKeys(), keys);
  assert.equal(await isGood(core, token), true);
  assert.equal(
    core.logger.lines.find(({ message }) => message === "token tidy finished")?.fields.repaired,
    5,
  );
});

test("children that outlived their parent are revoked with all they begot", async () => {
  const core = await revokeCore();
  const before = tokenRecords(core);
  const parent = await childOf(core, { policies: ["tok"] });
  const child = await childOf(core, {}, parent);
  const grandchildren = await Promise.all(Array.from({ length: 5 }, () => childOf(core, {}, child)));
  await change(core, (transaction) => {
    const name = nameOf(core, parent);
    const entry = transaction.read(tokenRecord, tokenKey(name));
    assert.ok(entry?.parent);
    transaction.delete(tokenKey(name));
    transaction.delete(accessorKey("root", nameOf(core, entry.accessor)));
    transaction.delete(childKey(entry.parent, name));
    for (const key of core.store.allKeys("expiry/")) if (key.endsWith(name)) transaction.delete(key);
  });
  await tidied(core);
  for (const token of [child, ...grandchildren]) assert.equal(await isGood(core, token), false);
  assert.equal(tokenRecords(core), before);
});
