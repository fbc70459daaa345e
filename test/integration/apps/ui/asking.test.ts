// A denied user requests access, and another user grants it.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("asking");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { fill, logIn, open, panel, press, shown } = handsOn(page);

const OWN = 'path "secret/data/own" { capabilities = ["read"] }';
const LEAD = `path "secret/*" { capabilities = ["read", "list"] }
  path "identity/access/request*" { capabilities = ["read", "list", "update"] }`;

async function person(name: string, policies: string): Promise<string> {
  const password = "correct-horse";
  (await root.put(`/v1/auth/userpass/users/${name}`, { password, token_policies: policies })).expect(204);
  const response = await root.put(`/v1/auth/userpass/login/${name}`, { password });
  return response.expect(200).json.auth.client_token;
}

test("a rejected folder leads to the rule, to a request, and after a colleague's yes to its secrets", {
  skip,
}, async () => {
  (await root.put("/v1/sys/auth/userpass", { type: "userpass" })).expect(204);
  (await root.put("/v1/sys/policies/acl/lead", { policy: LEAD })).expect(204);
  (await root.put("/v1/sys/policies/acl/own", { policy: OWN })).expect(204);
  (await root.put("/v1/secret/data/finance/payroll", { data: { total: "93400" } })).expect(200);
  const [dora, mona] = [await person("dora", "own"), await person("mona", "lead")];

  await page().goto(at("secrets/secret/finance/"));
  await logIn(page(), dora);
  await press("Why?");
  const dialog = page().getByRole("dialog");
  await shown("No rule matches. What no rule allows is denied.", dialog);
  await press("Close", dialog);
  await press("Request access");
  await fill(dialog, { Reason: "month's end" });
  await press("Request access", dialog);
  await shown(/^Request sent\./, dialog);
  await press("Close", dialog);

  const other = await place.anotherPage();
  await other.goto(at("access/requests/"));
  await logIn(other, mona);
  await other.getByTitle("Access requests waiting for you: 1").waitFor();
  await panel("Waiting for your decision", other).getByRole("link", { name: /dora/ }).click();
  await shown("dora asks to read and list secret/finance/* for 8 h", other);
  await shown("month's end", other);
  await fill(other, { "Note for the requester": "until\nFriday" });
  await press("Allow", other);
  await shown(/^Granted until/, other);
  await shown("until Friday", other);

  await open("access/requests/");
  await open("secrets/secret/finance/");
  await page().getByRole("link", { name: "payroll" }).click();
  await shown("total");
});

test("a denial by another approver is shown before it can be overridden", { skip }, async () => {
  const wish = { paths: ["secret/data/hr"], reason: "audit" };
  const { id } = (
    await root.with({ token: await person("finn", "own") }).put("/v1/identity/access/own", wish)
  ).expect(200).data;
  const other = await place.anotherPage();
  await other.goto(at(`access/requests/${id}`));
  await logIn(other, await person("lena", "lead"));
  await shown("finn asks to read", other);
  const path = `/v1/identity/access/request/${id}`;
  (await root.put(path, { decision: "deny", note: "not this week" })).expect(200, 204);
  await press("Allow", other);
  await shown("not this week", other);
  assert.equal((await root.get(path)).expect(200).data.state, "denied");
});

test("withdrawing a request asks first", { skip }, async () => {
  const token = await person("gus", "own");
  const wish = { paths: ["secret/data/hr"], reason: "audit" };
  const { id } = (await root.with({ token }).put("/v1/identity/access/own", wish)).expect(200).data;
  const other = await place.anotherPage();
  await other.goto(at("access/requests/"));
  await logIn(other, token);
  await other.getByRole("link", { name: /\/hr/ }).click();
  await press("Withdraw", other);
  await shown(/^Withdraw your request for .*\/hr\?$/, other.getByRole("dialog"));
  assert.equal((await root.get(`/v1/identity/access/request/${id}`)).expect(200).data.state, "open");
});

test("denying does not revoke a grant that the card does not show", { skip }, async () => {
  const wish = { paths: ["secret/data/hr"], reason: "audit" };
  const { id } = (
    await root.with({ token: await person("gus", "own") }).put("/v1/identity/access/own", wish)
  ).expect(200).data;
  const other = await place.anotherPage();
  await other.goto(at(`access/requests/${id}`));
  await logIn(other, await person("lena", "lead"));
  await shown("gus asks to read", other);
  const path = `/v1/identity/access/request/${id}`;
  (await root.put(path, { decision: "grant", note: "for today" })).expect(200, 204);
  await press("Deny", other);
  await shown("for today", other);
  assert.equal((await root.get(path)).expect(200).data.state, "granted");
  await press("Revoke", other);
  await press("Revoke", other.getByRole("dialog"));
  await shown(/^Revoked$/, other);
  await shown("for today", other);
});

async function requestOf(name: string, wish: object): Promise<string> {
  const requester = root.with({ token: await person(name, "own") });
  return (await requester.put("/v1/identity/access/own", { reason: "audit", ...wish })).expect(200).data.id;
}

test("an approver finds an active grant, and revokes it", { skip }, async () => {
  const path = `/v1/identity/access/request/${await requestOf("hal", { paths: ["secret/data/hr"] })}`;
  (await root.put(path, { decision: "grant" })).expect(200);
  await page().goto(at("access/requests/"));
  await logIn(page(), await person("lena", "lead"));
  await panel("Granted").getByRole("link", { name: /hal/ }).click();
  await press("Revoke");
  await press("Revoke", page().getByRole("dialog"));
  await shown(/^Revoked$/);
});

test("a request to delete metadata does not read like a soft delete", { skip }, async () => {
  const id = await requestOf("ivy", { paths: ["secret/metadata/hr"], capabilities: ["delete"] });
  await open(`access/requests/${id}`);
  await shown("ivy asks to delete secret/metadata/hr for 8 h");
});

test("an approver whose policy allows no note can grant a request", { skip }, async () => {
  const policy = `path "secret/*" { capabilities = ["read"] }
    path "identity/access/request/*" {
      capabilities = ["read", "list", "update"]
      allowed_parameters = { decision = [], ttl = ["1h"] }
    }`;
  (await root.put("/v1/sys/policies/acl/capped", { policy })).expect(204);
  const id = await requestOf("joe", { paths: ["secret/data/hr"] });
  await using approver = await place.anotherPage();
  await approver.goto(at(`access/requests/${id}`));
  await logIn(approver, await person("kim", "capped"));
  await press("Allow", approver);
  await shown(/^Granted until/, approver);
});

test("on a phone, the tag of a grant leaves room for its path", { skip }, async () => {
  const id = await requestOf("lou", { paths: ["secret/data/shop/prod/db"] });
  (await root.put(`/v1/identity/access/request/${id}`, { decision: "grant" })).expect(200);
  await page().setViewportSize({ width: 375, height: 800 });
  await open("access/requests/");
  const path = panel("Granted").getByText("read: secret/shop/prod/db");
  assert.equal(await path.evaluate((one) => one.scrollWidth - one.clientWidth), 0);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
