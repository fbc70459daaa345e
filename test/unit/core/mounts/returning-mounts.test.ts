// A mount that comes back from a snapshot, and what becomes of its data when that is interrupted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { markRecord } from "#core/model/external-work.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const data = ({ store }: TestCore, { uuid }: MountEntry) => store.allKeys(`logical/root/${uuid}/`).length;

/** A removed mount. */
async function removed(core: TestCore): Promise<MountEntry> {
  const { mounts, removal, transactor } = core.thread;
  const entry = mounts.at("root", "kv/") ?? assert.fail("there is no mount");
  core.startLeaderTasks();
  const { result: job } = await core.node.turns.during(
    transactor.run((transaction) => removal.begin(transaction, "root", entry)),
  );
  assert.ok(await core.node.turns.during(removal.finished(job)));
  return entry;
}

async function beginReturn({ thread, node }: TestCore, entry: MountEntry): Promise<void> {
  const { transactor, removal } = thread;
  await node.turns.during(transactor.run((now) => removal.beginReturn(now, "root", entry)));
  await node.turns.during(
    transactor.run((now) => now.write(markRecord, `logical/root/${entry.uuid}/half`, {})),
  );
}

const kv = () => aCore({ engines: [kvEngine], mounts: [{ path: "kv/", type: "kv" }] });

test("a mount that is there, also elsewhere, does not come back over today's data", async () => {
  const core = await kv();
  const { mounts, removal, transactor } = core.thread;
  const entry = mounts.at("root", "kv/") ?? assert.fail("there is no mount");
  await core.node.turns.during(transactor.run((now) => mounts.move(now, "root", entry, "moved/")));
  await assert.rejects(
    core.node.turns.during(transactor.run((now) => removal.beginReturn(now, "root", entry))),
    /this mount is at moved\/ today/,
  );
});

test("only one brings a mount back at a time, and its data stay until the mount is there", async () => {
  const core = await kv();
  const entry = await removed(core);
  await beginReturn(core, entry);
  await assert.rejects(beginReturn(core, entry), /being deleted or recovered: try again soon/);
  await core.node.turns.during(core.clock.pause(60_000));
  assert.equal(data(core, entry), 1);
  const { transactor, removal, mounts } = core.thread;
  await core.node.turns.during(transactor.run((now) => removal.finishRecovery(now, "root", entry)));
  assert.equal(mounts.at("root", "kv/")?.uuid, entry.uuid);
  await core.stopLeaderTasks();
});

test("the next leader deletes a killed leader's partial recovery, which can then be repeated", async () => {
  const first = await kv();
  const entry = await removed(first);
  await beginReturn(first, entry);
  const next = await first.restarted();
  next.node.status.set("term", next.node.status.get("term") + 1);
  next.node.status.set("openTerm", next.node.status.get("term"));
  next.startLeaderTasks();
  await next.until(() => data(next, entry) === 0, "the half data are gone");
  await next.until(() => next.store.allKeys("job/").length === 0, "the job is done");
  await beginReturn(next, entry);
  const { transactor, removal, mounts } = next.thread;
  await next.node.turns.during(transactor.run((now) => removal.finishRecovery(now, "root", entry)));
  assert.equal(mounts.at("root", "kv/")?.uuid, entry.uuid);
  await next.stopLeaderTasks();
});

test("a partial recovery in a restored snapshot is deleted, although the term is the same", async () => {
  const first = await kv();
  const entry = await removed(first);
  await beginReturn(first, entry);
  await first.node.turns.during(first.stopLeaderTasks());
  const next = await first.succeeded({ ...first.node.disk, store: first.store.restored() });
  for (const cell of ["term", "openTerm", "sealEpoch"] as const)
    next.node.status.set(cell, first.node.status.get(cell));
  next.startLeaderTasks();
  await next.until(() => data(next, entry) === 0, "the partial data is deleted");
  await next.node.turns.during(next.stopLeaderTasks());
});
