// Which snapshot `operator drill` takes from the configured directory.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type TestContext, test } from "node:test";
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { writeArchive } from "#storage/snapshot/write-archive.ts";
import { ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";
import { runCommand } from "#test/run-command.ts";

function snapshotFolder(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-drill-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const config = join(folder, "node.hcl");
  writeFileSync(
    config,
    `snapshot_folder = "${folder}"
storage "raft" {
  path = "${folder}/data"
  node_id = "one"
}
listener "tcp" { tls_disable = true }
api_addr = "http://127.0.0.1:8200"
cluster_addr = "https://127.0.0.1:8201"`,
  );
  const add = async (seconds: number, tag: string, cluster: string): Promise<string> => {
    const path = join(folder, `vault-snapshot-${seconds}${tag}.snap`);
    await writeFile(path, archiveOf(cluster));
    utimesSync(path, seconds, seconds);
    return path;
  };
  return { add, drill: (file = "") => runCommand(`operator drill -config=${config} ${file}`.trim()) };
}

function archiveOf(cluster: string): Readable {
  const record = [CLUSTER_KEY, encodeStored(1, new Uint8Array(ELEMENT_BYTES), utf8(cluster))] as const;
  const state = {
    ...{ id: "coffer-1-1", index: 1, term: 1, logTimeMs: 0 },
    pages: () => Readable.from([[record]]),
    [Symbol.asyncDispose]: async () => {},
  };
  return writeArchive({ state, createdMs: 0, seal: () => "" });
}

test("snapshots of several clusters fail the drill, unless a file is named", async (t) => {
  const { add, drill } = snapshotFolder(t);
  await add(1_000_000_001, "111111111", "lost");
  const wanted = await add(1_000_000_002, "111111111", "lost");
  const empty = await add(1_000_000_003, "222222222", "replacement");
  const { code, stderr } = await drill();
  assert.deepEqual([code, stderr.split("The newest of each: ")[1]], [2, `${empty}, ${wanted}\n`]);
  assert.match((await drill(wanted)).stdout, /^Snapshot: /);
});

test("an earlier series of the same cluster is a warning, and files of version 0.1.0 are none", async (t) => {
  const { add, drill } = snapshotFolder(t);
  await add(1_000_000_000, "123000000", "one");
  await add(1_000_000_001, "456000000", "one");
  const earlier = await add(1_000_000_002, "111111111", "one");
  assert.doesNotMatch((await drill()).stderr, /WARNING/);
  const newest = await add(1_000_000_003, "222222222", "one");
  const { stdout, stderr } = await drill();
  assert.ok(stdout.startsWith(`Snapshot: ${newest}`), stdout);
  assert.ok(stderr.includes(`The newest of the others: ${earlier}\n`), stderr);
});
