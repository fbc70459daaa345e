// The first screen says to each person what matters to her this morning, and nothing else.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("home");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { fill, logIn, open, panel, press, row, shown } = handsOn(page);

async function put(path: string, body: object): Promise<void> {
  (await root.put(`/v1/${path}`, body)).expect(200, 204);
}

const inDays = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

test("a developer finds her secrets again in another browser, what expires, and what a colleague has changed", {
  skip,
}, async () => {
  await put("sys/policies/acl/shop", {
    policy: 'path "secret/*" { capabilities = ["read", "list", "update"] }',
  });
  await put("sys/auth/staff", { type: "userpass", config: { listing_visibility: "unauth" } });
  await put("auth/staff/users/dora", { password: "dora-1234", token_policies: "shop" });
  for (const name of ["mail", "web"]) await put(`secret/data/shop/${name}`, { data: { a: "1" } });
  await put("secret/metadata/shop/web", { custom_metadata: { expires: inDays(3), owner: "ann" } });
  const enter = async (on = page()): Promise<void> => {
    await on.goto(at(""));
    await fill(on.locator("main"), { Username: "dora", Password: "dora-1234" });
    await press("Log in", on);
  };
  await enter();
  await page()
    .getByRole("link", { name: /^secret\/ / })
    .click();
  await page().getByRole("link", { name: "shop/" }).click();
  await press("Pin secret/shop/mail");
  await page().getByRole("button", { name: "Pin secret/shop/mail", pressed: true }).waitFor();
  const another = await place.anotherPage();
  await enter(another);
  await panel("Pinned and recent", another).getByRole("link", { name: "mail" }).waitFor();
  await row(/secret.shop.web Secret ann/, panel("Expires within 30 days", another));
  await row(/secret.shop.mail.*root/, panel("Changed by others in the last 7 days", another));
  assert.equal(await panel("Needs attention", another).count(), 0);
  assert.deepEqual(await axeFindings(another), []);
  await another.close();
});

test("an administrator sees denials and pending requests, and decides them there", {
  skip,
}, async () => {
  await put("sys/mounts/broker", { type: "broker" });
  await put("broker/services/shop", {
    hosts: "shop.example",
    source: "secret/data/shop/web",
    approve: "POST /orders",
  });
  await put("sys/policies/acl/assistant", { policy: 'path "broker/use/shop" { capabilities = ["update"] }' });
  const program = { policies: ["assistant"], display_name: "assistant" };
  const { auth } = (await root.put("/v1/auth/token/create", program)).expect(200).json;
  const order = { host: "shop.example", method: "POST", path: "/orders" };
  (await root.with({ token: auth.client_token }).put("/v1/broker/use/shop", order)).expect(200);
  const hers = await place.anotherPage();
  const rejection = {
    path: "secret/data/pay",
    name: "mallory",
    kind: "read",
    error_code: "permission_denied",
  };
  const events = [{ ...rejection, time: new Date().toISOString(), count: 1 }];
  await hers.route("**/sys/internal/ui/activity?*", (route) => route.fulfill({ json: { data: { events } } }));
  await hers.goto(at(""));
  await logIn(hers, "root");
  await shown("mallory", panel("Denied in the last 24 hours", hers));
  await panel("Needs attention", hers)
    .getByRole("link", { name: /POST shop.example.orders.*assistant.*pending/ })
    .click();
  await press("Allow", hers);
  await shown("Allowed by root.", hers);
  await open("", hers);
  await hers.getByRole("heading", { name: "Home" }).waitFor();
  await hers.close();
});

test("a date in expires_at is shown as that day east of UTC", { skip }, async () => {
  await put("secret/data/dated", { data: { a: "1" } });
  await put("secret/metadata/dated", { custom_metadata: { expires_at: "2020-01-05" } });
  await using eastern = await place.anotherPage();
  const devTools = await eastern.context().newCDPSession(eastern);
  await devTools.send("Emulation.setTimezoneOverride", { timezoneId: "Asia/Tokyo" });
  await eastern.goto(at(""));
  await logIn(eastern, "root");
  const date = panel("Overdue", eastern).getByRole("row", { name: "secret/dated" }).locator("time");
  assert.equal(await date.innerText(), "Jan 5, 2020");
});

test("a secret stays among the recent changes after its metadata changes", { skip }, async () => {
  await put("secret/data/tagged", { data: { a: "1" } });
  await put("secret/metadata/tagged", { custom_metadata: { owner: "ann" } });
  await using another = await place.anotherPage();
  await another.goto(at(""));
  await logIn(another, "root");
  await row(/secret.tagged.*Unknown/, panel("Changed by others in the last 7 days", another));
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
