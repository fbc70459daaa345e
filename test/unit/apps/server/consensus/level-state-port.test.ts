import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { LevelStatePort } from "#apps/server/consensus/level-state-port.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { aDiskRoom } from "#test/disk-room.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-state-port-"));
after(() => rmSync(folder, { recursive: true }));

function open(name: string): Promise<LevelStore> {
  return LevelStore.open({ directory: join(folder, name), cacheBytes: 1 << 20, mustExist: false });
}

test("a state that is replaced while it is looked through ends nothing", async () => {
  let store = await open("before");
  const records = Array.from({ length: 5000 }, (_, at) => ({ key: `k${at}`, value: new Uint8Array(8) }));
  await store.write(records);
  const failures: unknown[] = [];
  const replace = async (): Promise<StateMachine> => {
    const before = store;
    store = await open("next");
    await before.close();
    return StateMachine.open(store);
  };
  const port = new LevelStatePort({
    prepareRestore: () => {},
    disk: { room: aDiskRoom(), dataDirectory: folder },
    store: () => store,
    install: replace,
    restore: replace,
    work: () => {},
    written: () => {},
    fail: (error) => failures.push(error),
  });
  const scan = port.scan(() => true);
  const first = await new Promise<readonly unknown[]>((resolve) => scan.next(resolve));
  assert.ok(first.length > 0);
  await new Promise((resolve) => port.restore({ index: 1, term: 1, data: new Uint8Array(0) }, resolve));
  for (let pages = 0; pages < 5; pages++) scan.next(() => {});
  // The new state answers this request after the earlier ones: by then their failures would be known.
  await new Promise((resolve) => port.scan(() => true).next(resolve));
  await store.close();
  assert.deepEqual(failures, []);
});

test("a store that is closed while it is looked through without haste ends nothing", async () => {
  const store = await open("closed");
  await store.write(Array.from({ length: 5000 }, (_, at) => ({ key: `k${at}`, value: new Uint8Array(8) })));
  const failures: unknown[] = [];
  const reject = async (): Promise<never> => assert.fail("nothing replaces it");
  const port = new LevelStatePort({
    prepareRestore: () => {},
    disk: { room: aDiskRoom(), dataDirectory: folder },
    store: () => store,
    install: reject,
    restore: reject,
    work: () => {},
    written: () => {},
    fail: (error) => failures.push(error),
  });
  const scan = port.scan(() => false);
  await new Promise((resolve) => scan.next(resolve));
  const page = new Promise<readonly unknown[]>((resolve) => scan.next(resolve));
  await store.close();
  assert.ok((await page).length > 0);
  assert.deepEqual(failures, []);
});
