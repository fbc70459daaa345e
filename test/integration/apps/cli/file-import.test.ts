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

const FORMER = { flags: "-replace -former-paths=true" };

for (const [files, existing, written, options] of [
  [{ ".env.production": "A=new" }, ["env"], "env.production"],
  [{ ".env.production": "A=new" }, ["env"], "env.production", { version: "1" }],
  [{ ".env.production": "A=old\nB=new" }, ["env"], "env.production"],
  [{ ".env.production": "A=new", ".env": "A=edited" }, ["env"], "env.production"],
  [{ "Payments.env": "A=new" }, ["payments"], "Payments", { mayList: false }],
  [{ ".env.production": "B=new" }, ["env"], "env", FORMER],
  [{ ".env.production": "A=new" }, [], "env.production", FORMER],
  [{ "Payments.env": "A=new" }, ["payments"], "payments", { ...FORMER, mayList: false }],
  [
    { "a.csv": "name,password\nhttps://example.com/a,p" },
    ["https:-example.com-a"],
    "https:-example.com-a",
    FORMER,
  ],
  [LOGIN, ["rabbitmq-dev"], "rabbitmq-dev", FORMER],
] as const)
  test(`importing ${Object.keys(files).join(" next to ")} over [${existing}] writes ${written}`, async () => {
    const { writes, urls } = await importAgain(files, existing, options);
    assert.deepEqual([writes, urls.at(-1)?.split("/web/")[1]], [1, written]);
  });

test("an import warns if the former path exists, unless the flag rules it out", async () => {
  const output = async (keys: string[], flags: string) =>
    (await importAgain({ ".env.production": "A=new" }, keys, { flags })).output;
  assert.match(await output(["env"], "-replace"), /does not replace env, .*-former-paths=true/);
  assert.doesNotMatch(await output([], "-replace"), /Warning/);
  assert.doesNotMatch(await output(["env"], "-replace -former-paths=false"), /Warning/);
});

test("unusual column names need -header-row, and are not displayed without it", async () => {
  const preview = (flags: string) =>
    runWithFile(`kv import ${flags} FILE secret/team`, "a.csv", "Server,Token,Swordfish\nwiki,bob,Made4up");
  const { stdout, stderr } = await preview("-plan");
  assert.match(stderr, /specify -header-row=true or -header-row=false/);
  assert.doesNotMatch(stdout + stderr, /Swordfish/);
  assert.match((await preview("-plan -header-row=true")).stdout, /^wiki +Token, Swordfish$/m);
});

test("a former path with a password is neither displayed nor probed", async () => {
  assert.doesNotMatch((await importAgain(LOGIN, ["rabbitmq-dev"])).output, /rabbitmq/);
  assert.doesNotMatch(JSON.stringify(await importAgain(LOGIN, [], { mayList: false })), /rabbitmq/);
});
