// A later import compares with the received entries, so they must survive a power failure.
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { test } from "node:test";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { ImportProgress } from "#vault-import/import-progress.ts";
import { IMPORT_STORE, type ImportRequest, receiveVault } from "#vault-import/source/received-vault.ts";

/** A length-prefixed protobuf message with the key "a" and the value "b". */
const ENTRY = concatBytes(Uint8Array.of(6, 0x0a, 1), utf8("a"), Uint8Array.of(0x12, 1), utf8("b"));

test("the received entries do not depend on LevelDB's unsynced log", async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), "coffer-import-"));
  const directory = join(parent.path, "source");
  const path = join(parent.path, "progress");
  using progress = new ImportProgress({ path, monotonicMs: () => 0, requireUseful: () => {} });
  const request: ImportRequest = { keys: { format: "entries" }, data: Readable.from([ENTRY]) };
  const place = { directory, before: undefined, openSeal: () => assert.fail("no seal is needed"), progress };
  // The entries are stored before the keyring is read, so the test needs none.
  await assert.rejects(receiveVault(request, place), /core\/keyring is missing/);

  for (const name of readdirSync(directory)) if (name.endsWith(".log")) rmSync(join(directory, name));

  await using store = await LevelStore.open({ directory, ...IMPORT_STORE, mustExist: true });
  assert.equal(store.getRaw("a")?.length, 1);
});
