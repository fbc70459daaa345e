// Recovering single secrets and mounts from a loaded snapshot in the web UI.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { at, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, chooseFile, downloadedBy, logIn, open, panel, press, shown } = handsOn(page);

const write = async (name: string, at: string) =>
  (await root.put(`/v1/secret/data/${name}`, { data: { at } })).expect(200);
const read = async (name: string) => (await root.get(`/v1/secret/data/${name}`)).expect(200).data.data.at;

test("a deleted secret is recovered, and nothing else changes", { skip }, async () => {
  await write("kept", "first");
  await page().goto(at("cluster/"));
  await logIn(page(), "root");
  const file = await downloadedBy(() => press("Download a snapshot", panel("Snapshots")));
  (await root.delete("/v1/secret/metadata/kept")).expect(204);
  await write("younger", "today");
  await open("cluster/recover/");
  await chooseFile("Load a snapshot", { name: "good.snap", text: file });
  await page().getByLabel("Path").fill("secret/");
  await press("Compare");
  await press("Bring back");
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

test("a disabled secrets engine is recovered with its secrets", { skip }, async () => {
  (await root.delete("/v1/sys/mounts/secret")).expect(204);
  await press("Compare");
  await press("Bring back");
  await shown("sys/mounts/secret was recovered.");
  assert.equal(await read("kept"), "first");
});
