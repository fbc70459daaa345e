// Many secrets are copied and moved while others work on, by people who change their minds.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("transfers");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, chooseFile, logIn, open, panel, press, shown } = handsOn(page);

const COUNT = 20;
const NAMES = Array.from({ length: COUNT }, (_, at) => `s${at}`);

async function put(path: string, data: object): Promise<void> {
  (await root.put(`/v1/secret/data/${path}`, { data })).expect(200);
}

async function readValue(path: string): Promise<string | undefined> {
  const response = await root.get(`/v1/secret/data/${path}`);
  return response.status === 404 ? undefined : response.expect(200).json.data.data.value;
}

async function move(to: string): Promise<void> {
  await choose("Copy or move…");
  await page().getByLabel("New path").fill(to);
  await press("Move", panel("Copy or move…"));
  await agree("Move");
}

test("a secret that somebody changes while it is moved is not deleted", { skip }, async () => {
  for (const name of ["a", "b"]) await put(`busy/${name}`, { value: "old" });
  await page().goto(at("secrets/secret/busy/"));
  await logIn(page(), "root");
  await page().getByRole("link", { name: "b" }).waitFor();
  await page().route("**/secret/data/calm/a", async (route) => {
    if (route.request().method() === "POST") await put("busy/a", { value: "new" });
    await route.continue();
  });
  await move("secret/calm/");
  await shown(/not deleted here, because another user changed them in the meantime: busy\/a/);
  assert.deepEqual(await Promise.all(["busy/a", "busy/b", "calm/b"].map(readValue)), [
    "new",
    undefined,
    "old",
  ]);
});

test("a move that is cancelled deletes nothing, and goes on when it is started again", { skip }, async () => {
  for (const name of NAMES) await put(`many/${name}`, { value: name });
  await open("secrets/secret/many/");
  await page().getByRole("link", { name: "s19" }).waitFor();
  let written = 0;
  await page().route("**/secret/data/moved/*", async (route) => {
    // The others wait until the user has cancelled the move.
    if (route.request().method() === "POST" && ++written === 5) await press("Cancel", panel("Copy or move…"));
    await route.continue();
  });
  await move("secret/moved/");
  await shown(new RegExp(`Canceled after \\d+ of ${COUNT}`));
  assert.deepEqual(await Promise.all(NAMES.map((name) => readValue(`many/${name}`))), NAMES);
  await page().unroute("**/secret/data/moved/*");
  await press("Move", panel("Copy or move…"));
  await agree("Move");
  await page().getByRole("heading", { level: 1, name: "moved/" }).waitFor();
  assert.deepEqual(await Promise.all(NAMES.map((name) => readValue(`moved/${name}`))), NAMES);
  (await root.get("/v1/secret/metadata/many?list=true")).expect(404);
});

test("a secret is not moved to an engine that would drop its values", { skip }, async () => {
  (await root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(204);
  await put("keys/aes", { value: "key" });
  await page().goto(at("secrets/secret/keys/aes"));
  await logIn(page(), "root");
  await choose("Copy or move…");
  await page().getByLabel("New path").fill("transit/keys/aes");
  await press("Move", panel("Copy or move…"));
  await shown("transit/keys/aes is not in a KV secrets engine");
  assert.equal(await readValue("keys/aes"), "key");
});

for (const [difference, source, destination, custom_metadata] of [
  ["an earlier version", ["a", "same"], ["b", "same"], {}],
  ["its metadata", ["same"], ["same"], { owner: "ann" }],
  ["a later version", ["same", "a"], ["same"], {}],
] as const) {
  test(`a secret is not moved onto one that differs only in ${difference}`, { skip }, async () => {
    const folder = difference.replaceAll(" ", "-");
    for (const value of source) await put(`${folder}/from`, { value });
    for (const value of destination) await put(`${folder}/to`, { value });
    (await root.put(`/v1/secret/metadata/${folder}/from`, { custom_metadata })).expect(204);
    await open(`secrets/secret/${folder}/from`);
    await move(`secret/${folder}/to`);
    await shown(`secret/${folder}/to exists already.`);
    assert.equal(await readValue(`${folder}/from`), source.at(-1));
    assert.equal(await readValue(`${folder}/to`), "same");
  });
}

test("a move that failed between two versions continues, with all settings", { skip }, async () => {
  for (const value of ["1", "2", "3"]) await put("half/from", { value });
  (await root.put("/v1/secret/metadata/half/from", { metadata_cas_required: true })).expect(204);
  let writes = 0;
  await page().route("**/secret/data/half/to", (route) =>
    route.request().method() === "POST" && ++writes === 2
      ? route.fulfill({ status: 500, json: { errors: ["storage failed"] } })
      : route.continue(),
  );
  await open("secrets/secret/half/from");
  await move("secret/half/to");
  await shown("storage failed");
  await press("Move", panel("Copy or move…"));
  await agree("Move");
  await page().getByRole("heading", { level: 1, name: "to" }).waitFor();
  const values = await Promise.all([1, 2, 3].map((version) => readValue(`half/to?version=${version}`)));
  assert.deepEqual(values, ["1", "2", "3"]);
  assert.equal((await root.get("/v1/secret/metadata/half/to")).json.data.metadata_cas_required, true);
});

test("a folder is deleted by somebody who types its name", { skip }, async () => {
  await put("moved/below/one", { value: "one" });
  await open("secrets/secret/moved/");
  await page().getByRole("link", { name: "s19" }).waitFor();
  await choose("Delete permanently");
  await shown(`Secrets found: ${COUNT + 1}.`);
  await page().getByLabel("Type moved/ to confirm").fill("moved/");
  await agree("Delete permanently");
  await page().getByRole("heading", { level: 1, name: "secret/" }).waitFor();
  (await root.get("/v1/secret/metadata/moved?list=true")).expect(404);
});

test("passwords of a browser come into a folder, and replace nothing unasked", { skip }, async () => {
  await put("copies/shop.example", { value: "kept" });
  await open("secrets/secret/copies/");
  await choose("Import from a file…");
  const text = "name,url,username,password\nshop.example,,ann,new\nmail.example,,ann,pw\n";
  await chooseFile("Choose a file", { name: "Chrome Passwords.csv", text });
  const importing = panel("Import from a file…");
  await shown("exists already", importing);
  await press("Import 1", importing);
  await shown(/^Imported: 1/, importing);
  assert.equal(await readValue("copies/shop.example"), "kept");
  const mail = (await root.get("/v1/secret/data/copies/mail.example")).expect(200).json.data;
  assert.deepEqual(mail.data, { username: "ann", password: "pw" });
  await chooseFile("Choose a file", { name: "Chrome Passwords.csv", text });
  (await root.put("/v1/secret/metadata/copies/shop.example", { cas_required: true })).expect(204);
  await importing.getByLabel("Replace secrets that exist already: 2").check();
  await press("Import 2", importing);
  await shown(/^Imported: 2/, importing);
  assert.equal(await readValue("copies/shop.example"), undefined);
});

test("an ambiguous table is imported as the user decides", { skip }, async () => {
  await open("secrets/secret/copies/");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: "logins.csv", text: "wiki,password,Made4up\n" });
  const importing = panel("Import from a file…");
  await press("First row is data", importing);
  await shown("column 2, column 3", importing);
});

test("a snapshot is not restored if the user cancels while the page checks the session", {
  skip,
}, async () => {
  const isFound = Promise.withResolvers<void>();
  await page().route("**/v1/auth/token/lookup-self", async (route) => {
    await isFound.promise;
    await route.fallback();
  });
  let restored = 0;
  await page().route("**/v1/sys/storage/raft/snapshot", (route) => {
    restored++;
    return route.fulfill({ status: 204 });
  });
  await open("cluster/");
  const snapshots = panel("Snapshots");
  await snapshots.getByRole("button", { name: "Restore a snapshot" }).waitFor();
  const looking = page().waitForRequest("**/v1/auth/token/lookup-self");
  await chooseFile("Restore a snapshot", { name: "old.snap", text: "old" });
  await agree("Restore");
  await looking;
  await press("Cancel", snapshots);
  isFound.resolve();
  await snapshots.getByRole("progressbar").waitFor({ state: "detached" });
  assert.equal(restored, 0);
});

test("a secret is not moved to the cubbyhole", { skip }, async () => {
  await put("lasting", { value: "kept" });
  await open("secrets/secret/lasting");
  await choose("Copy or move…");
  await page().getByLabel("New path").fill("cubbyhole/lasting");
  await press("Move", panel("Copy or move…"));
  await shown("A cubbyhole is destroyed with its token");
  assert.equal(await readValue("lasting"), "kept");
});

test("a comparison proposes the shortest names, and finds a secret without keys", { skip }, async () => {
  for (const stage of ["dev", "dev-eu", "prod"]) await put(`stages/${stage}/empty`, {});
  await open("secrets/secret/stages/");
  await press("Compare environments");
  await press("Compare");
  await shown("same as dev/");
});

test("a move that cannot delete its source mentions the copy", { skip }, async () => {
  await put("stuck", { value: "a" });
  await open("secrets/secret/stuck");
  await page().route("**/secret/metadata/stuck", (route) =>
    route.request().method() === "DELETE"
      ? route.fulfill({ status: 400, json: { errors: ["rejected"] } })
      : route.continue(),
  );
  await move("secret/freed");
  await shown(/^Copied to secret\/freed, but/);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));

test("the choices for an ambiguous file fit a phone", { skip }, async () => {
  await using phone = await place.anotherPage();
  await phone.setViewportSize({ width: 375, height: 800 });
  const hands = handsOn(() => phone);
  await phone.goto(at("secrets/secret/"));
  await logIn(phone, "root");
  await hands.choose("Import from a file…");
  await hands.chooseFile("Choose a file", { name: ".env", text: String.raw`A='a\'b'` });
  await hands.shown("Decode backslash escapes");
  assert.equal(await phone.evaluate("document.documentElement.scrollWidth"), 375);
});
