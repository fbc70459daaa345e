// Forms that create, change and delete groups, roles and CAs.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("resource-forms");
const { complaints, page } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, open, press, shown } = handsOn(page);
const { put, read, visit } = usersOf(place);

test("a new group's name is rejected if its URL would change it", { skip }, async () => {
  await visit("access/identity/group/name/", "root");
  await press("New group");
  await fill(page(), { Name: "/team/shop" });
  await press("Create");
  await shown("A name cannot start or end with a slash");
  await press("Cancel");
});

test("one click saves a form with a name that is still being typed", { skip }, async () => {
  await put("sys/auth/machines", { type: "approle" });
  await put("auth/machines/role/web", { token_policies: "guests" });
  await open("access/auth/machines/role/web");
  await press("Change");
  await fill(page(), { token_policies: "staff" });
  await press("Save");
  await shown("Saved.");
  assert.deepEqual((await read("auth/machines/role/web")).token_policies, ["guests", "staff"]);
});

test("deleting a configuration leads to its mount", { skip }, async () => {
  await put("sys/mounts/bastion", { type: "ssh" });
  await put("bastion/config/ca", { key_type: "ed25519" });
  await visit("secrets/bastion/config/ca", "root");
  await press("Delete");
  await agree("Delete");
  await page().waitForURL(({ pathname }) => pathname.endsWith("/secrets/bastion/"));
});

test("the form for a root CA states the mount's maximum TTL", { skip }, async () => {
  await put("sys/mounts/short", { type: "pki" });
  await visit("secrets/short/", "root");
  await shown("maximum TTL (32d) limits the lifetime of the CA");
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
