// A node opens its state: damage in LevelDB's tables that has ended a start before is named before LevelDB reads them.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { explainFailure, StateMark } from "#storage/level/open-level.ts";
import { TableCheck } from "#storage/level/table-damage.ts";
import { APPLIED_STATE_KEY } from "#storage/state/applied-state.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { LogBehindStateError, StateDamageError } from "#storage/storage-errors.ts";
import { openAsSoleNode as open } from "#test/level/open-as-sole-node.ts";

const disk = new NodeDisk();
const STOCK = { onDamage: "exit", isCompactionVerified: false } as const;

function folder(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "coffer-tables-"));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** One table a round, whose keys are so long that the manifest fills more than a block. */
async function fill(store: LevelStore, rounds = 1): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    const keys = Array.from({ length: 60 }, (_, at) => `${round}/${at}/${"k".repeat(900)}`);
    await store.write(keys.map((key) => ({ key, value: new Uint8Array(200).fill(round) })));
    await store.flush();
  }
}

function tables(directory: string): string[] {
  const names = readdirSync(directory).filter((name) => name.endsWith(".ldb"));
  return names.sort().map((name) => join(directory, name));
}

function flip(path: string, offset: number): void {
  const bytes = readFileSync(path);
  const at = offset < 0 ? bytes.length + offset : offset;
  writeFileSync(path, bytes.with(at, (bytes[at] ?? 0) ^ 0x10));
}

/** As a kill leaves it: something was written after the last flush. */
async function killed(directory: string, rounds = 1): Promise<void> {
  await using store = await open(directory);
  await fill(store, rounds);
  await store.write([{ key: "last", value: new Uint8Array(30) }]);
}

test("after a crash a flipped bit in any part of a table is refused, by file and offset", async (t) => {
  const directory = folder(t);
  await killed(directory);
  const [table = ""] = tables(directory);
  const size = readFileSync(table).length;
  // A record, one further on, the list of blocks, the footer's places and its end.
  for (const offset of [20, size >> 1, -60, -48, -1]) {
    flip(table, offset);
    await assert.rejects(
      open(directory),
      (error) => error instanceof StateDamageError && error.message.includes(`${table} at offset `),
      `offset ${offset}`,
    );
    flip(table, offset);
  }
  await (await open(directory)).close();
});

test("what a crash left half written beside the tables is no damage", async (t) => {
  const directory = folder(t);
  await killed(directory, 24);
  writeFileSync(join(directory, "999999.ldb"), new Uint8Array(5000));
  await (await open(directory)).close();
});

test("every table is looked at, however long the manifest is", async (t) => {
  const directory = folder(t);
  await killed(directory, 24);
  const newest = tables(directory).at(-1) ?? "";
  flip(newest, 20);
  await assert.rejects(open(directory), { message: new RegExp(newest) });
});

test("a state that was looked through spares the next start the check; who ends before that is checked the time after", async (t) => {
  const directory = folder(t);
  const store = await open(directory);
  await fill(store);
  await store.close();
  new StateMark(disk, directory, "UNCHECKED").clear();
  flip(tables(directory)[0] ?? "", 20);
  await (await open(directory)).close();
  await assert.rejects(open(directory), StateDamageError);
});

test("a damaged manifest is damage of the state, and names the file", async (t) => {
  const directory = folder(t);
  await killed(directory);
  const manifest = readdirSync(directory).find((name) => name.startsWith("MANIFEST-")) ?? "";
  flip(join(directory, manifest), 20);
  await assert.rejects(open(directory), { name: "StateDamageError", message: new RegExp(manifest) });
});

function areWhole(check: TableCheck | undefined): boolean | undefined {
  let response = check?.step();
  while (check && response === undefined) response = check.step();
  return response;
}

test("tables are compared beside a store that replaces them: damage does not hide under new checksums", async (t) => {
  const directory = folder(t);
  await killed(directory, 24);
  const [first = ""] = tables(directory);
  assert.equal(areWhole(TableCheck.begin(disk, directory, STOCK)), true);
  flip(first, 20);
  const check = TableCheck.begin(disk, directory, STOCK);
  // Like the stock binding, a salvage verifies nothing.
  await using store = await LevelStore.open({
    directory,
    cacheBytes: 1 << 20,
    mustExist: true,
    isSalvage: true,
  });
  await fill(store);
  await store.compact();
  assert.ok(!tables(directory).includes(first), "the store has replaced the damaged table");
  assert.equal(areWhole(check), false);
});

test("a table that a verified compaction has replaced needs no check", async (t) => {
  const directory = folder(t);
  await killed(directory, 2);
  const check = TableCheck.begin(disk, directory, { ...STOCK, isCompactionVerified: true });
  rmSync(tables(directory)[0] ?? "");
  assert.equal(areWhole(check), true);
});

test("a corrupt table is an error that names it if a peer can repair it", async (t) => {
  const directory = folder(t);
  await killed(directory);
  const [table = ""] = tables(directory);
  flip(table, 20);
  const check = TableCheck.begin(disk, directory, { ...STOCK, onDamage: "repair" });
  assert.throws(() => check?.step(), { name: "StateDamageError", message: new RegExp(table) });
});

test("a manifest that is cut off vouches for nothing", async (t) => {
  const directory = folder(t);
  await killed(directory);
  const name = readdirSync(directory).find((each) => each.startsWith("MANIFEST-")) ?? "";
  const manifest = readFileSync(join(directory, name));
  writeFileSync(join(directory, name), manifest.subarray(0, -3));
  assert.equal(TableCheck.begin(disk, directory, STOCK), undefined);
});

test("a record that cannot be read is named with its folder, or with the damaged table where there is one", async (t) => {
  const directory = folder(t);
  await using store = await open(directory);
  await store.write([{ key: APPLIED_STATE_KEY, value: new Uint8Array(80).fill(255).with(0, 1) }]);
  await store.flush();
  const failure: unknown = await StateMachine.open(store).catch((error: unknown) => error);
  const explained = (): string => (explainFailure(disk, directory, failure) as Error).message;
  assert.match(
    explained(),
    new RegExp(`damaged: ${directory}: the record !state cannot be read: integer out`),
  );
  const [table = ""] = tables(directory);
  flip(table, 20);
  assert.match(explained(), new RegExp(`damaged: ${table} at offset 0: `));
});

test("the advice never is to remove what may be the only copy", () => {
  const { message } = new StateDamageError("x");
  assert.match(
    message,
    /first copy .* only voter, restore a snapshot to a new cluster, or .* -allow-damaged`$/,
  );
});

test("an error that is none of damage stays as it is", () => {
  const error = new Error("something else");
  assert.equal(explainFailure(disk, "/nowhere", error), error);
});

test("an explained error keeps its class, which decides whether the node may repair itself", async (t) => {
  const directory = folder(t);
  await (await open(directory)).close();
  for (const Damage of [StateDamageError, LogBehindStateError]) {
    const explained = explainFailure(disk, directory, new Damage("reason"));
    assert.deepEqual(explained, new Damage(`${directory}: reason`));
    assert.equal(explainFailure(disk, directory, explained), explained);
  }
  const newer = new UnknownFormatError("a record", 9);
  assert.equal(explainFailure(disk, directory, newer), newer);
});
