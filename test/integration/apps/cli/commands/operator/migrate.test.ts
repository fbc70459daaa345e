// `operator migrate`: what is wrong with its file is told before anything is opened. What it moves is in test/integration/cluster/migrate.test.ts.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runCommand } from "#test/run-command.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-migrate-file-"));
after(() => rmSync(folder, { recursive: true }));

test("a file that is missing or wrong exits with 1, and each of its problems is named", async () => {
  const file = join(folder, "migrate.hcl");
  const problemsOf = async (text: string): Promise<string> => {
    writeFileSync(file, text);
    const { code, stderr } = await runCommand(`operator migrate -config=${file}`);
    assert.equal(code, 1, stderr);
    return stderr.replaceAll(file, "FILE");
  };
  assert.equal(
    await problemsOf('storage_source "file" {\n'),
    "Error loading configuration: FILE:2: { of line 1 is not closed\n",
  );
  assert.match(
    await problemsOf(""),
    /^Error loading configuration: FILE: storage_source: is required, .*\nFILE: storage_destination: is required/,
  );
  const missing = await runCommand(`operator migrate -config=${file}.none`);
  assert.deepEqual(
    [missing.code, missing.stderr.replace(file, "FILE")],
    [1, "Error loading configuration: FILE.none: does not exist\n"],
  );
});

test("a storage that has no data exits with 2", async () => {
  const file = join(folder, "empty.hcl");
  const block = (name: string) => `storage_${name} "raft" {\n  path = "${join(folder, name)}"\n}\n`;
  writeFileSync(file, block("source") + block("destination"));
  const { code, stderr } = await runCommand(`operator migrate -start=core/ -config=${file}`);
  assert.deepEqual([code, stderr], [2, "Error migrating: storage_source: it contains no data of a node\n"]);
});

for (const name of ["vault.db", "core/_keyring"]) {
  test(`a folder with ${name} is the data of a Vault, which another command takes`, async () => {
    const path = mkdtempSync(join(folder, "vault-"));
    mkdirSync(join(path, "core"));
    writeFileSync(join(path, name), "");
    const file = `${path}.hcl`;
    writeFileSync(
      file,
      `storage_source "raft" {\n path = "${path}"\n}\nstorage_destination "raft" {\n path = "${path}-new"\n}\n`,
    );
    const { code, stderr } = await runCommand(`operator migrate -start=core/ -config=${file}`);
    assert.equal(code, 2);
    assert.match(stderr, /the data of a Vault or an OpenBao: use `coffer import`/);
  });
}
