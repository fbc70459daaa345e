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

/** Imports the first file into a mount whose secrets all hold A=old. */
async function importAgain(
  files: Record<string, string>,
  keys: readonly string[],
  { mayList = true, version = "2", flags = "-replace" } = {},
) {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder.path, name), text);
  await using vault = await FakeVault.start(({ method, url }) => {
    if (url.includes("/sys/"))
      return { json: { data: { path: "secret/", type: "kv", options: { version } } } };
    if (url.includes("list=true"))
      return mayList ? { json: { data: { keys } } } : { status: 403, json: { errors: ["denied"] } };
    const isFound = method !== "GET" || keys.some((key) => url.endsWith(`/${key}`));
    const data = version === "2" ? { data: { A: "old" } } : { A: "old" };
    return isFound ? { json: { data } } : { status: 404, json: { errors: [] } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const command = `kv import -yes ${flags} ${folder.path}/${Object.keys(files)[0]} secret/web`;
  const { stdout, stderr } = await runCommand(command, { environment });
  const writes = vault.requests.filter(({ method }) => method !== "GET").length;
  return { writes, output: stdout + stderr, urls: vault.requests.map(({ url }) => decodeURIComponent(url)) };
}

const LOGIN = { "a.csv": "name,username,password\nrabbitmq-dev,guest,rabbitmq" };

for (const [files, existing, written, options] of [
  [{ ".env.production": "A=new" }, ["env"], "env"],
  [{ ".env.production": "A=new" }, [], "env.production"],
  [{ ".env.production": "A=new" }, ["env", "env.production"], "env.production"],
  [{ ".env.production": "A=new", ".env": "A=old" }, ["env"], "env.production"],
  [{ ".env.production": "B=new" }, ["env"], "env", { flags: "-replace -former-paths=true" }],
  [{ ".env.production": "A=new" }, ["env"], "env.production", { flags: "-replace -former-paths=false" }],
  [{ ".env.production": "A=new", ".env.staging": "A=old" }, ["env"], "env.production"],
  [{ ".env.production": "A=new", ".env.example": "A=" }, ["env"], "env"],
  [{ ".env.production": "B=new" }, ["env"], "env.production"],
  [{ "Payments.env": "B=new" }, ["payments"], "Payments"],
  [{ "Payments.env": "A=new" }, ["payments"], "payments", { mayList: false }],
  [{ "a.csv": "name,password\nhttps://example.com/a,p" }, ["https:-example.com-a"], "https:-example.com-a"],
  [LOGIN, ["rabbitmq-dev"], "rabbitmq-dev"],
] as const)
  test(`importing ${Object.keys(files).join(" next to ")} over [${existing}] writes ${written}`, async () => {
    assert.equal((await importAgain(files, existing, options)).urls.at(-1), `/v1/secret/data/web/${written}`);
  });

for (const [files, version, cause] of [
  [{ ".env.production": "A=new" }, "1", "KV version 1 would not keep its values"],
  [{ ".env.production": "A=old\nB=new" }, "2", "it lacks some keys of the file"],
  [{ ".env.production": "A=new", ".env": "A=edited" }, "2", ".env has its keys too"],
] as const)
  test(`an import over env stops if ${cause}`, async () => {
    const { output, writes } = await importAgain(files, ["env"], { version });
    assert.ok(output.includes(`${cause}: specify -former-paths=true`), output);
    assert.equal(writes, 0);
  });

test("the preview shows unusual column names only if the header is declared", async () => {
  const preview = (flags: string) =>
    runWithFile(`kv import ${flags} FILE secret/team`, "a.csv", "Server,Token,Swordfish\nwiki,bob,Made4up");
  const { stdout, stderr } = await preview("-plan");
  assert.match(stdout, /^wiki +Token, \*{3}$/m);
  assert.match(stderr, /line 1: .*-header-row=true shows them/);
  assert.match((await preview("-plan -header-row=true")).stdout, /^wiki +Token, Swordfish$/m);
});

test("a former path with a password is neither displayed nor probed", async () => {
  assert.doesNotMatch((await importAgain(LOGIN, ["rabbitmq-dev"])).output, /rabbitmq/);
  assert.doesNotMatch(JSON.stringify(await importAgain(LOGIN, [], { mayList: false })), /rabbitmq/);
});
