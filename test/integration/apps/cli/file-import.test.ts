import assert from "node:assert/strict";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

/** @param command has FILE in place of the file's path */
async function runWithFile(command: string, name: string, text: string) {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, name);
  await writeFile(file, text);
  await using vault = await FakeVault.start(() => ({ json: { data: { path: "secret/", type: "kv" } } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  return await runCommand(command.replace("FILE", file), { environment });
}

test("the kv import preview escapes a line break in a key", async () => {
  const { stdout } = await runWithFile("kv import -plan FILE secret/team", "app.json", '{"a\\nb": "1"}');
  assert.match(stdout, /^app +a\\u000ab$/m);
});

for (const place of ["shop", "shop/default/routes.yaml"])
  test(`config import warns that an empty file empties the draft of ${place}`, async () => {
    const { stderr } = await runWithFile(`config import ${place} FILE`, "app.yaml", "\n");
    assert.match(stderr, /contains no settings, so the import empties the draft/);
  });

test("unusual column names need -header-row, and are not displayed without it", async () => {
  const preview = (flags: string) =>
    runWithFile(`kv import ${flags} FILE secret/team`, "a.csv", "Server,Token,Swordfish\nwiki,bob,Made4up");
  const { stdout, stderr } = await preview("-plan");
  assert.match(stderr, /specify -header-row=true or -header-row=false/);
  assert.doesNotMatch(stdout + stderr, /Swordfish/);
  assert.match((await preview("-plan -header-row=true")).stdout, /^wiki +Token, Swordfish$/m);
});
