// A snapshot of damaged data must fail: it would pass its own checksums and replace the last good one.

import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ArchiveSource } from "#backup/archive-source.ts";
import { TICKET_KEY } from "#cluster/membership/restore-ticket.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { APPLIED_STATE_KEY, encodeAppliedState, INITIAL_STATE } from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { elementOf, encodeStored } from "#storage/state/stored-value.ts";

const SECRET = "logical/root/kv/db";
type Records = Map<string, Uint8Array>;

/** @returns the keys in the archive of a state after `damage` */
async function archivedKeys(damage: (records: Records) => unknown, allowsDamage = false): Promise<string[]> {
  const records: Records = new Map();
  const hash = new SetHash();
  for (const key of [KEYRING_KEY, SECRET]) {
    const element = elementOf(key, 1, utf8("value"));
    hash.add(element);
    records.set(key, encodeStored(1, element, utf8("value")));
  }
  records.set(APPLIED_STATE_KEY, encodeAppliedState({ ...INITIAL_STATE, setHash: hash.encode() }));
  damage(records);
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-archive-source-"));
  await using store = await LevelStore.open({ directory: folder.path, cacheBytes: 0, mustExist: false });
  await store.write([...records].map(([key, value]) => ({ key, value })));
  await using source = await ArchiveSource.open({
    freeze: () => store.freeze(),
    barrier: { encrypt: () => utf8("ticket") } as never,
    store: { get: () => ({ version: 1, value: utf8("value") }) },
    ticket: 1,
    allowsDamage,
  });
  return (await Array.fromAsync(source.pages())).flat().map(([key]) => key);
}

const changeSecret = (records: Records) => records.get(SECRET)?.fill(0, -1);

test("an intact state is archived", async () => {
  assert.ok((await archivedKeys(() => {})).includes(SECRET));
});

test("a changed record fails the snapshot", async () => {
  await assert.rejects(archivedKeys(changeSecret), /does not match its hash/);
});

test("a missing record fails the snapshot", async () => {
  await assert.rejects(
    archivedKeys((records) => records.delete(SECRET)),
    /records are missing/,
  );
});

test("a damaged state can be archived on request", async () => {
  assert.ok((await archivedKeys(changeSecret, true)).includes(SECRET));
});

test("a state with the ticket of an incomplete restore is archived with one ticket", async () => {
  const keys = await archivedKeys(
    (records) => records.set(TICKET_KEY, records.get(SECRET) ?? assert.fail()),
    true,
  );
  assert.equal(keys.filter((key) => key === TICKET_KEY).length, 1);
});
