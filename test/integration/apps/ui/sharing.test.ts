// Sharing a secret by one-time link with a recipient who has no account.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("sharing");
const { anotherPage, at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { logIn, panel, press, shown } = handsOn(page);

test("a link shows a secret once, to a user without an account, and a preview does not use it up", {
  skip,
}, async () => {
  (await root.put("/v1/secret/data/app/db", { data: { password: "rosebud" } })).expect(200);
  await page().goto(at("secrets/secret/app/db"));
  await logIn(page(), "root");
  await press("Share once");
  await press("Create the link", panel("Share once"));
  const link = await panel("Share once").locator("code").first().innerText();
  assert.match(link, /\/ui\/share\?namespace=sharing#hvs\./);
  const preview = await anotherPage();
  await preview.goto(link);
  await shown("root shared a secret with you", preview);
  await preview.close();
  const hers = await anotherPage();
  await hers.goto(link);
  await shown("Values of a secret", hers);
  assert.doesNotMatch(await hers.locator("body").innerText(), /secret\/data/);
  assert.deepEqual(await axeFindings(hers), []);
  await hers.keyboard.press("Tab");
  await hers.keyboard.press("Enter");
  await shown("rosebud", hers);
  assert.equal(new URL(hers.url()).hash, "");
  assert.deepEqual(await axeFindings(hers), []);
  await hers.close();
  const late = await anotherPage();
  await late.goto(link);
  await shown("This link was already opened", late);
  await late.close();
});

test("a link of Vault's own page with a wrapped login leads in", { skip }, async () => {
  const wrapped = await root.send({
    method: "PUT",
    path: "/v1/auth/token/create",
    body: { policies: ["default"], display_name: "guest" },
    headers: { "X-Vault-Wrap-TTL": "5m" },
  });
  const { token } = wrapped.expect(200).json.wrap_info;
  const hers = await anotherPage();
  await hers.goto(`${at("vault/auth")}&with=token&wrapped_token=${token}`);
  await shown("A login to this server", hers);
  await press("Show it now", hers);
  await press("Log in with it", hers);
  await hers.getByLabel("Account of token-guest").waitFor();
  await hers.close();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
