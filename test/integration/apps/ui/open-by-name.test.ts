// A user who may read, but not list.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser as skip } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const place = await openNamespace("open-by-name");
const { page } = place;
after(() => place[Symbol.asyncDispose]());

const { open, shown } = handsOn(page);
const { put, userWith, visit } = usersOf(place);

const READABLE = [
  "secret/data/app",
  "sys/policies/acl",
  "transit/keys",
  "identity/group/name",
  "identity/entity/name",
];

async function openByName(screen: string, name: string): Promise<void> {
  await open(screen);
  await page().getByLabel("Open by name").fill(name);
  await page().keyboard.press("Enter");
}

test("the search opens a secret by its full path", { skip }, async () => {
  await put("secret/data/app/db%20%231", { data: { hostname: "a" } });
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/orders", {});
  await put("identity/group/name/staff", { policies: "of-staff" });
  const policy = READABLE.map((path) => `path "${path}/*" { capabilities = ["read"] }`).join("\n");
  await visit("", (await userWith("reader", policy)).client_token);
  await page().getByRole("search").getByRole("combobox").fill("secret/app/db #1");
  await page().getByRole("option", { name: "Open by name" }).click();
  await shown("hostname");
});

test("the sidebar offers the lists whose items can be read", { skip }, async () => {
  await open("access/");
  const areas = page().getByRole("navigation", { name: "Areas" });
  for (const name of ["Policies", "Groups", "Entities"]) await areas.getByRole("link", { name }).waitFor();
});

for (const [screen, name, content] of [
  ["secrets/secret/app/", " db #1 ", "hostname"],
  ["secrets/secret/app/", "secret/app/db #1", "hostname"],
  ["policies/", "reader", '"transit/keys/*"'],
  ["secrets/transit/", "orders", "aes256-gcm96"],
  ["access/identity/group/name/", "staff", "of-staff"],
] as const)
  test(`${screen} opens "${name}"`, { skip }, async () => {
    await openByName(screen, name);
    await shown(content, page().locator("main"));
  });

test("a name that would leave the folder is rejected", { skip }, async () => {
  await openByName("secrets/secret/app/", "../other");
  await shown("A name cannot", page().getByRole("alert"));
  assert.deepEqual(await axeFindings(page()), []);
});
