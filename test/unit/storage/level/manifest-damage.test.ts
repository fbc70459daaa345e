import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { findManifestDamage } from "#storage/level/manifest-damage.ts";
import { openAsSoleNode as open } from "#test/level/open-as-sole-node.ts";

const disk = new NodeDisk();

async function aState(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-manifest-"));
  t.after(() => rmSync(directory, { recursive: true }));
  await using store = await open(directory);
  for (const key of ["a", "b", "c"]) {
    await store.write([{ key, value: new Uint8Array(200) }]);
    await store.flush();
  }
  const files = (pattern: RegExp): string[] =>
    readdirSync(directory)
      .filter((name) => pattern.test(name))
      .map((name) => join(directory, name));
  return { directory, files, manifest: files(/^MANIFEST/)[0] ?? "" };
}

test("a manifest that lost any number of its last bytes is named, and deletes no table", async (t) => {
  const { directory, files, manifest } = await aState(t);
  const bytes = readFileSync(manifest);
  for (let length = 0; length < bytes.length; length++) {
    writeFileSync(manifest, bytes.subarray(0, length));
    assert.ok(findManifestDamage(disk, directory)?.includes(manifest), `${length} of ${bytes.length} bytes`);
  }
  await assert.rejects(open(directory), { name: "StateDamageError", message: /MANIFEST.* -allow-damaged/ });
  assert.equal(files(/\.ldb$/).length, 3);
});

test("a missing table or CURRENT file is named", async (t) => {
  const { directory, files } = await aState(t);
  for (const [path = ""] of [files(/\.ldb$/), files(/^CURRENT$/)]) {
    rmSync(path);
    assert.ok(findManifestDamage(disk, directory)?.startsWith(`${path} is missing`), path);
  }
});

for (const [what, tail] of Object.entries({
  torn: Uint8Array.of(1, 2, 3, 4, 50, 0, 1, 9),
  zeroed: new Uint8Array(40),
}))
  test(`a power loss that leaves a ${what} edit and its table is no damage`, async (t) => {
    const { directory, manifest } = await aState(t);
    appendFileSync(manifest, tail);
    writeFileSync(join(directory, "000999.ldb"), new Uint8Array(100));
    await using store = await open(directory);
    assert.equal(store.getRaw("c")?.length, 200);
  });

test("a missing write-ahead log is left to the replay of the Raft log", async (t) => {
  const { directory, files } = await aState(t);
  for (const path of files(/\.log$/)) rmSync(path);
  assert.equal(findManifestDamage(disk, directory), undefined);
});
