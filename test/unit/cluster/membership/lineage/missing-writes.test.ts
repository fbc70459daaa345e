// The file of lost writes.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readMissingWrites, saveMissingWrites } from "#cluster/membership/lineage/missing-writes.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import { switchWrite } from "#storage/snapshot/restore-progress.ts";

test("a damaged line, or one under an unknown key, is counted and does not hide the others", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "coffer-lost-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const line = (note: string) => JSON.stringify({ atMs: 2, isCommitted: true, request: btoa(note) });
  const lines = ['{"atMs":1,"isComplete":true}', line("other key"), '{"atMs":', line('{"path":"kv/a"}')];
  writeFileSync(join(directory, "missing-writes-old"), `${lines.join("\n")}\n`);
  const [list] = await readMissingWrites(directory, (_, note) =>
    utf8Text(note) === "other key" ? undefined : note,
  );
  assert.deepEqual([list?.writes.map(({ path }) => path), list?.unreadable], [["kv/a"], 2]);
});

test("restores, imports, rekeys and seal migrations are listed, and the server's own key maintenance is not", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-lost-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const writing = (...keys: string[]) => keys.map((key) => ({ key, value: new Uint8Array(1) }));
  const entries = [
    [switchWrite("ab", "replaced")],
    [switchWrite("ab", "kept")],
    writing(ROOT_KEY_KEY, ROOT_KEY_UPGRADE_KEY),
    writing(RECOVERY_KEY_KEY),
    writing(ROOT_KEY_KEY, SEAL_CONFIG_KEY, RECOVERY_KEY_KEY),
    writing(ROOT_KEY_KEY),
  ].map((writes, index): Entry => {
    const data = encodePayload({ origin: 1, sequence: index, sentAtMs: 0 }, writes);
    return { index, term: 1, kind: "data", data };
  });
  const end = { id: "old", atMs: 1 } as ReplacedLineage;
  const reencrypt = (note: Uint8Array) => note;
  await saveMissingWrites([entries], { dataDirectory, end, committed: 9, isComplete: true, reencrypt });
  const [list] = await readMissingWrites(dataDirectory, () => undefined);
  assert.deepEqual(
    list?.writes.filter(({ path }) => path !== undefined).map(({ operation }) => operation),
    ["snapshot-restore", "import", "rekey", "rekey-recovery-key", "seal-migration"],
  );
});

test("an incomplete list is reported even if the log has none of the lost writes", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-lost-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const end = { id: "old", atMs: 1 } as ReplacedLineage;
  const reencrypt = (note: Uint8Array) => note;
  await saveMissingWrites([], { dataDirectory, end, committed: 9, isComplete: false, reencrypt });
  const [list] = await readMissingWrites(dataDirectory, () => undefined);
  assert.equal(list?.head.isComplete, false);
});

test("two commits of one request are listed once, and a repeated request again", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "coffer-lost-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const lines = ["a", "b", "a"].map((requestId) => {
    const request = btoa(JSON.stringify({ path: "db/rotate-role/app", requestId }));
    return JSON.stringify({ atMs: 2, isCommitted: true, request });
  });
  writeFileSync(join(directory, "missing-writes-old"), ['{"atMs":1}', ...lines].join("\n"));
  const [list] = await readMissingWrites(directory, (_, note) => note);
  assert.deepEqual(
    list?.writes.map(({ requestId }) => requestId),
    ["a", "b"],
  );
});
