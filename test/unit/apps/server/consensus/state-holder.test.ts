import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { StateHolder } from "#apps/server/consensus/state-holder.ts";
import { writePeers } from "#cluster/membership/peer-list.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { StateDamageError } from "#storage/storage-errors.ts";
import { aDiskRoom } from "#test/disk-room.ts";

const memory = LevelStore.memory();

test("after damage was found, checksums alone vouch for no state until it was verified", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-state-holder-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const opened = async (work: (holder: StateHolder) => void): Promise<boolean> => {
    const holder = await StateHolder.open({
      room: aDiskRoom(),
      dataDirectory,
      memory,
      isCopy: false,
      notifyThreads: async () => {},
    });
    work(holder);
    await holder.close();
    return holder.tables !== undefined;
  };
  assert.equal(await opened((holder) => holder.explain(new Error("another failure"))), true);
  assert.equal(await opened((holder) => holder.explain(new StateDamageError("a record is missing"))), true);
  assert.equal(await opened(() => {}), false);
  assert.equal(await opened((holder) => holder.verified()), false);
  assert.equal(await opened(() => {}), true);
});

test("who has only a copy of the state is told to restart, not to copy a directory", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-state-holder-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const holder = await StateHolder.open({
    room: aDiskRoom(),
    dataDirectory,
    memory,
    isCopy: true,
    notifyThreads: async () => {},
  });
  const { message } = holder.explain(new StateDamageError("a record is missing")) as Error;
  await holder.close();
  assert.match(
    message,
    /a record is missing; restart this node, and it reads the state from the shared storage again$/,
  );
});

test("a restore that fails on a damaged table names the table", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-state-holder-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const holder = await StateHolder.open({
    room: aDiskRoom(),
    dataDirectory,
    memory,
    isCopy: false,
    notifyThreads: async () => {},
  });
  await holder.store.write([{ key: "a", value: new Uint8Array(200) }]);
  await holder.store.flush();
  await holder.close();
  const table = readdirSync(holder.directory).find((name) => name.endsWith(".ldb")) ?? assert.fail();
  writeFileSync(join(holder.directory, table), "damaged");
  await assert.rejects(holder.restore(Promise.reject(new Error("a stack"))), /is damaged: .*\.ldb/);
});

async function aStateWithTable(t: TestContext) {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-state-holder-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const open = () =>
    StateHolder.open({
      room: aDiskRoom(),
      dataDirectory,
      memory,
      isCopy: false,
      notifyThreads: async () => {},
    });
  const holder = await open();
  await holder.store.write([{ key: "a", value: new Uint8Array(200) }]);
  await holder.store.flush();
  const tables = () =>
    readdirSync(dataDirectory, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ldb"));
  return { dataDirectory, holder, open, tables };
}

const LOSSES = {
  CURRENT: (directory: string) => rmSync(join(directory, "CURRENT")),
  "state.json": (directory: string) => renameSync(directory, `${directory}-1`),
};
for (const [name, lose] of Object.entries(LOSSES))
  test(`a start without ${name} deletes no table`, async (t) => {
    const { holder, open, tables } = await aStateWithTable(t);
    await holder.close();
    lose(holder.directory);
    for (const _start of [1, 2]) await assert.rejects(open(), { message: new RegExp(name) });
    assert.equal(tables().length, 1);
  });

test("a damaged state that is in use is not repaired by a second server", async (t) => {
  const { dataDirectory, holder, open, tables } = await aStateWithTable(t);
  writePeers(dataDirectory, [{ nodeId: "b", incarnation: 2, clusterAddr: "", forwardingAddr: "", pins: [] }]);
  writeFileSync(join(dataDirectory, tables()[0] ?? ""), "damaged", { flag: "r+" });
  await assert.rejects(
    open().finally(() => holder.close()),
    /in use by another process/,
  );
});
