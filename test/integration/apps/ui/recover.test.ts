// Recovering single secrets and mounts from a loaded snapshot in the web UI.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { at, page, root } = place;
const folder = mkdtempSync(join(tmpdir(), "coffer-recover-"));
after(async () => {
  await place[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const { agree, chooseFile, downloadedBy, logIn, open, panel, press, row, shown } = handsOn(page);

const write = async (name: string, at: string) =>
  (await root.put(`/v1/secret/data/${name}`, { data: { at } })).expect(200);
const read = async (name: string) => (await root.get(`/v1/secret/data/${name}`)).expect(200).data.data.at;

test("a deleted secret is recovered, and nothing else changes", { skip }, async () => {
  await write("kept", "first");
  (await root.put("/v1/sys/auth/machines", { type: "approle" })).expect(204);
  await page().goto(at("cluster/"));
  await logIn(page(), "root");
  const file = await downloadedBy(() => press("Download a snapshot", panel("Snapshots")));
  (await root.delete("/v1/secret/metadata/kept")).expect(204);
  await write("younger", "today");
  await open("cluster/recover/");
  await chooseFile("Upload a snapshot", { name: "good.snap", text: file });
  await page().getByLabel("Path").fill("secret/");
  await press("Compare");
  await press("Recover");
  await shown("secret/data/kept was recovered.");
  assert.deepEqual([await read("kept"), await read("younger")], ["first", "today"]);
});

test("replacing a current value needs confirmation", { skip }, async () => {
  await write("kept", "today");
  await press("Compare");
  await press("Replace");
  await agree("Replace");
  await shown("secret/data/kept was recovered.");
  assert.equal(await read("kept"), "first");
});

test("replacing the metadata of a secret without versions needs confirmation", { skip }, async () => {
  (await root.delete("/v1/secret/metadata/kept")).expect(204);
  (await root.put("/v1/secret/metadata/kept", { custom_metadata: { owner: "ann" } })).expect(204);
  await press("Compare");
  await press("Recover");
  await shown("have metadata but no versions", page().getByRole("dialog"));
  await agree("Replace");
  await shown("secret/data/kept was recovered.");
  assert.equal(await read("kept"), "first");
});

test("a secret that is written while the question is open keeps its value", { skip }, async () => {
  (await root.delete("/v1/secret/metadata/kept")).expect(204);
  (await root.put("/v1/secret/metadata/kept", { custom_metadata: { owner: "ann" } })).expect(204);
  await press("Compare");
  await press("Recover");
  await shown("have metadata but no versions", page().getByRole("dialog"));
  await write("kept", "rotated");
  await agree("Replace");
  await shown("secret/data/kept: exists already");
  assert.equal(await read("kept"), "rotated");
});

test("a disabled secrets engine is recovered with its secrets", { skip }, async () => {
  (await root.delete("/v1/sys/mounts/secret")).expect(204);
  await page().getByLabel("Path").fill("sys/mounts/secret");
  await press("Compare");
  await press("Recover");
  await shown("sys/mounts/secret was recovered.");
  assert.equal(await read("kept"), "first");
});

test("a disabled auth method is recovered, with a warning about revocations", { skip }, async () => {
  (await root.delete("/v1/sys/auth/machines")).expect(204);
  await page().getByLabel("Path").fill("auth/machines");
  await press("Compare");
  await page()
    .getByRole("row", { name: /sys\/auth\/machines/ })
    .getByRole("button")
    .click();
  await shown("sys/auth/machines was recovered. Repeat any revocations");
  (await root.get("/v1/sys/auth/machines")).expect(200);
});

test("a missing secret leads to the scheduled snapshots, and its folder is recovered at once", {
  skip,
}, async () => {
  await press("Unload the snapshot");
  await agree("Unload the snapshot");
  for (const name of ["shop/a", "shop/b", "shop/c"]) await write(name, "first");
  const schedule = { interval: "24h", storage_type: "local", path_prefix: folder, local_max_space: 1e9 };
  (await root.put("/v1/sys/storage/raft/snapshot-auto/config/daily", schedule)).expect(200, 204);
  const status = () => root.get("/v1/sys/storage/raft/snapshot-auto/status/daily");
  await until(
    "the snapshot is taken",
    async () => (await status()).data.last_snapshot_end || undefined,
    60_000,
  );
  for (const name of ["a", "b"]) (await root.delete(`/v1/secret/metadata/shop/${name}`)).expect(204);
  await write("shop/c", "today");
  await open("secrets/secret/shop/a");
  await page().getByRole("link", { name: "Look in a snapshot" }).click();
  await page()
    .getByRole("button", { name: /^Load: / })
    .click();
  await shown(/^Snapshot taken/);
  await row(/secret\/data\/shop\/a deleted since/);
  await page().getByLabel("Path").fill("secret/shop");
  await press("Compare");
  await press("Recover all deleted (2)");
  await agree("Recover");
  await page().locator(":focus", { hasText: "Items recovered: 2." }).waitFor();
  assert.deepEqual(await Promise.all(["shop/a", "shop/b", "shop/c"].map(read)), ["first", "first", "today"]);
});

test("a denied comparison names the compared path", { skip }, async () => {
  const policy = 'path "sys/storage/raft/*" { capabilities = ["read", "list"] }';
  (await root.put("/v1/sys/policies/acl/snapshots", { policy })).expect(204);
  const { auth } = (await root.put("/v1/auth/token/create", { policies: ["snapshots"] })).json;
  await using narrow = await place.anotherPage();
  await narrow.goto(at("cluster/recover/"));
  await logIn(narrow, auth.client_token);
  await narrow.getByLabel("Path").fill("secret/");
  await press("Compare", narrow);
  await shown("To compare secret/, your policies must allow", narrow);
});

test("a comparison is not listed as a read of the secret", { skip }, async () => {
  const options = { file_path: join(folder, "audit.log") };
  (await root.put("/v1/sys/audit/file", { type: "file", options })).expect(204);
  const [id] = (await root.get("/v1/sys/storage/raft/snapshot-load?list=true")).data.keys;
  (await root.get(`/v1/sys/storage/raft/snapshot-load/${id}/compare?path=secret/kept`)).expect(200);
  const { events } = (await root.get("/v1/sys/internal/ui/activity?path=secret/kept")).expect(200).data;
  assert.deepEqual([...new Set(events.map(({ kind }: { kind: string }) => kind))], ["compare"]);
});

test("a recovery is listed as one write, and not as a read", { skip }, async () => {
  const [id] = (await root.get("/v1/sys/storage/raft/snapshot-load?list=true")).data.keys;
  const headers = { "X-Vault-Recover-Snapshot-Id": id };
  (await root.send({ method: "POST", path: "/v1/secret/data/shop/b", headers })).expect(200, 204);
  const { events } = (await root.get("/v1/sys/internal/ui/activity?path=secret/shop/b")).expect(200).data;
  assert.deepEqual(
    events.map(({ kind, count }: { kind: string; count: number }) => [kind, count]),
    [["write", 1]],
  );
});

test("a secret that was created again after the comparison is not overwritten", { skip }, async () => {
  (await root.delete("/v1/secret/metadata/shop/a")).expect(204);
  await press("Compare");
  await row(/secret\/data\/shop\/a deleted since/);
  await write("shop/a", "today");
  await press("Recover");
  await shown("secret/data/shop/a: exists already");
  assert.equal(await read("shop/a"), "today");
});

test("a flat folder of more than 1,000 secrets is compared page by page", { skip }, async () => {
  await press("Unload the snapshot");
  await agree("Unload the snapshot");
  (await root.put("/v1/sys/mounts/flat", { type: "kv" })).expect(204);
  (await root.delete("/v1/sys/audit/file")).expect(204);
  // The first page ends inside the subfolder.
  const names = [...Array.from({ length: 998 }, (_, at) => `a${at}`), "m/1", "m/2", "z"];
  for (let at = 0; at < names.length; at += 50)
    await Promise.all(names.slice(at, at + 50).map((name) => root.put(`/v1/flat/${name}`, { name })));
  await open("cluster/");
  const file = await downloadedBy(() => press("Download a snapshot", panel("Snapshots")));
  for (const name of ["m/1", "m/2", "z"]) (await root.delete(`/v1/flat/${name}`)).expect(204);
  await open("cluster/recover/");
  await chooseFile("Upload a snapshot", { name: "flat.snap", text: file });
  await page().getByLabel("Path").fill("flat/");
  await press("Compare");
  await press("Compare more");
  await row(/flat\/z deleted since/);
  const environment = { VAULT_ADDR: place.address, VAULT_TOKEN: "root" };
  const { stdout } = await runCommand(["recover", "-compare", "-format=json", "flat/"], { environment });
  assert.deepEqual(JSON.parse(stdout).deleted, ["flat/m/1", "flat/m/2", "flat/z"]);
  (await root.put("/v1/flat/m/1", { name: "created again" })).expect(204);
  await press("Recover all deleted (3)");
  await agree("Recover");
  await shown("Items recovered: 2.");
  await page()
    .getByRole("row", { name: /deleted since/ })
    .first()
    .waitFor({ state: "detached" });
  assert.equal((await root.get("/v1/flat/z")).expect(200).data.name, "z");
});

test("in a namespace, its own secrets are compared and recovered", { skip }, async () => {
  await press("Unload the snapshot");
  await agree("Unload the snapshot");
  (await root.put("/v1/sys/namespaces/team", {})).expect(200);
  (await root.put("/v1/team/sys/mounts/secret", { type: "kv" })).expect(204);
  (await root.put("/v1/team/secret/kept", { at: "team" })).expect(204);
  await open("cluster/");
  const file = await downloadedBy(() => press("Download a snapshot", panel("Snapshots")));
  (await root.delete("/v1/team/sys/mounts/secret")).expect(204);
  await page().goto(`${at("secrets/secret/kept")}?namespace=team`);
  await logIn(page(), "root");
  await page().getByRole("link", { name: "Look in a snapshot" }).click();
  await chooseFile("Upload a snapshot", { name: "team.snap", text: file });
  await press("Recover");
  await shown(/^sys\/mounts\/secret was recovered/);
  (await root.delete("/v1/team/secret/kept")).expect(204);
  await press("Compare");
  await press("Recover");
  await shown(/^secret\/kept was recovered/);
  assert.deepEqual((await root.get("/v1/team/secret/kept")).expect(200).data, { at: "team" });
});

test("an unchanged save of a schedule asks first, since it replaces a snapshot", { skip }, async () => {
  const status = async () => (await root.get("/v1/sys/storage/raft/snapshot-auto/status/daily")).data;
  const before = await status();
  await page().goto(at("cluster/sys/storage/raft/snapshot-auto/config/daily"));
  await logIn(page(), "root");
  await press("Change");
  await press("Save");
  await shown("deletes the oldest ones", page().getByRole("dialog"));
  await agree("Cancel");
  assert.deepEqual(await status(), before);
});
