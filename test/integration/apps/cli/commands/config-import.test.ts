// What `config import` sends for an Apollo export, and which flags each mode accepts.
import assert from "node:assert/strict";
import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const PROPERTIES = "PROD/shop+default+application.properties";

/**
 * @param words DIR stands for the export. The server rejects the drafts of the application `taken`.
 * @param stored the data that the server has, by path below the mount
 */
async function run(
  words: string,
  files: Readonly<Record<string, string>> = {},
  stored: Readonly<Record<string, object | "denied">> = {},
) {
  await using folder = await mkdtempDisposable(join(tmpdir(), "apollo-export-"));
  for (const [name, text] of Object.entries({ [PROPERTIES]: "a=1", ...files })) {
    await mkdir(dirname(join(folder.path, name)), { recursive: true });
    await writeFile(join(folder.path, name), text);
  }
  await using vault = await FakeVault.start(({ url }) => {
    if (url.includes("draft/taken/")) return { status: 400, json: { errors: ["rejected"] } };
    const data = stored[url.replace("/v1/config/", "")] ?? {};
    return data === "denied" ? { status: 403, json: { errors: ["permission denied"] } } : { json: { data } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const { stderr } = await runCommand(`config ${words.replace("DIR", folder.path)}`, { environment });
  return { stderr, writes: vault.requests.filter(({ method }) => method !== "GET") };
}

for (const [words, message] of [
  ["import -merge DIR", /^-merge does not apply/],
  ["import -as=json DIR", /^WARNING! -as does not apply/],
  [`import -env=PROD shop DIR/${PROPERTIES}`, /^WARNING! -env applies only/],
  [`import -merge shop/default/a.txt DIR/${PROPERTIES}`, /^WARNING! -merge does not apply/],
  [`import -as=env shop/default/a.yml DIR/${PROPERTIES}`, /^WARNING! -as=env does not apply/],
  [`import -as=yaml shop/default/a.yml DIR/${PROPERTIES}`, /^$/],
  ["export -as=json shop/default/a.yml", /^WARNING! -as=json does not apply/],
] as const)
  test(`config ${words} reports ${message}`, async () => assert.match((await run(words)).stderr, message));

for (const [name, text, content = text] of [
  ["db.yml", "db:\n  pool: 5\n---\na: !ref b"],
  ["hosts.json", '[{"key":"a","value":"b"}]'],
  ["empty.json", "[]"],
  ["note.txt", "[section]"],
  ["new.json", '[{"key":"content","value":"{}"}]', "{}"],
] as const)
  test(`the document ${name} of an Apollo export keeps its text`, async () => {
    const { writes } = await run("import DIR", { [`PROD/shop+default+${name}`]: text });
    const draft = writes.find(({ url }) => url.endsWith(`draft/shop/default/${name}`));
    assert.deepEqual(JSON.parse(draft?.body ?? "{}").items, { content });
  });

for (const [what, name, text] of [
  ["invalid JSON", "PROD/shop+default+z.json", "{"],
  ["invalid YAML", "PROD/shop+default+z.yml", "a: [b"],
  ["an invalid name", "PROD/shop+default+z z.properties", "a=1"],
  ["a long item name", "PROD/shop+default+z.properties", `${"k".repeat(257)}=1`],
  ["two copies of a namespace", `old/${PROPERTIES}`, "a=2"],
] as const)
  test(`an Apollo export with ${what} writes nothing`, async () =>
    assert.deepEqual((await run("import DIR", { [name]: text })).writes, []));

test("nothing is released if the server rejects a later draft", async () => {
  const { writes } = await run("import DIR", { "PROD/taken+default+application.properties": "a=1" });
  assert.match(writes.map(({ url }) => url).join(), /^(?!.*releases).*draft\/taken/);
});

test("a backup file in an Apollo export is skipped with a warning", async () =>
  assert.match((await run("import DIR", { [`${PROPERTIES}.bak`]: "a=2" })).stderr, /\.bak is skipped/));

for (const [file, text, isReleased] of [
  ["east+db.properties", "[]", false],
  ["east+db.yml", "", false],
  ["east+db.properties", "a=1", true],
  ["default+db.properties", "[]", true],
] as const)
  test(`${file} with ${JSON.stringify(text)} is ${isReleased ? "" : "not "}released`, async () => {
    const { writes } = await run("import DIR", { [`PROD/shop+${file}`]: text });
    assert.equal(
      writes.some(({ url }) => /releases.*db/.test(url)),
      isReleased,
    );
  });

for (const [what, releases, warning] of [
  ["has no release", {}, /^$/],
  ["has a release", { releases: [{ release: 1 }] }, /shop\/east\/db is empty.*already has a release/],
  ["denies reading releases", "denied", /WARNING! .*is denied/],
] as const)
  test(`an empty namespace in a cluster that ${what} reports ${warning}`, async () => {
    const files = { "PROD/shop+east+db.properties": "[]" };
    assert.match((await run("import DIR", files, { "releases/shop/east/db": releases })).stderr, warning);
  });

const CONSUMER = {
  "PROD/shop+default+db.properties": "a=1",
  "plat+db.appnamespace.metadata": '{"name":"db","appId":"plat","isPublic":true}',
};
const PARENT = { "namespaces/plat/db": { public: true } };

test("a missing public namespace stops the import before the first write", async () =>
  assert.deepEqual((await run("import DIR", CONSUMER)).writes, []));

test("the error for a missing public namespace names its owner", async () =>
  assert.match((await run("import DIR", CONSUMER)).stderr, /the application plat/));

for (const [what, files, stored, isLinked] of [
  ["whose parent is on the server", {}, PARENT, true],
  ["whose parent is in the export", { "PROD/plat+default+db.properties": "b=1" }, {}, true],
  ["whose parent the token cannot read", {}, { "namespaces/plat/db": "denied" }, true],
  ["that inherits another one", {}, { ...PARENT, "namespaces/shop/db": { inherits: "base" } }, false],
  ["that is private", { "shop+db.appnamespace.metadata": '{"name":"db","appId":"shop"}' }, PARENT, false],
] as const)
  test(`an existing namespace ${what} is ${isLinked ? "" : "not "}linked`, async () => {
    const { writes } = await run("import DIR", { ...CONSUMER, ...files }, stored);
    assert.equal(
      writes.some(({ body }) => body === '{"inherits":"db"}'),
      isLinked,
    );
  });

test("a private namespace does not inherit a public one of the same name", async () => {
  const own = { "shop+db.appnamespace.metadata": '{"name":"db","appId":"shop"}' };
  const { writes } = await run("import DIR", { ...CONSUMER, ...own }, PARENT);
  assert.equal(writes.find(({ url }) => url.endsWith("namespaces/shop/db"))?.body, '{"inherits":""}');
});

test("a private namespace that the token cannot read keeps its parent", async () => {
  const own = { "shop+db.appnamespace.metadata": '{"name":"db","appId":"shop"}' };
  const { writes } = await run("import DIR", { ...CONSUMER, ...own }, { "namespaces/shop/db": "denied" });
  assert.equal(writes.find(({ url }) => url.endsWith("namespaces/shop/db"))?.body, "{}");
});
