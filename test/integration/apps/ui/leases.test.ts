// The Leases screen.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { complaints, page } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, open, press, shown } = handsOn(page);
const { put, userWith, visit } = usersOf(place);

test("the leases page leads to a quota and its count", { skip }, async () => {
  await put("sys/quotas/lease-count/everything", { max_leases: 4711 });
  // A count of zero is hidden.
  await put("auth/token/create", { policies: ["default"], ttl: "1h" });
  await visit("cluster/leases/", "root");
  await page().getByRole("link", { name: "Lease count quotas" }).click();
  await page().getByRole("link", { name: "everything" }).click();
  await shown("counter");
});

test("the leases page covers mounts that the operator cannot access", { skip }, async () => {
  await put("sys/mounts/hosts", { type: "ssh" });
  await put("hosts/roles/otp", { key_type: "otp", default_user: "app", cidr_list: "10.0.0.0/8" });
  await put("hosts/creds/otp", { ip: "10.0.0.1" });
  const user = await userWith(
    "lease-admin",
    'path "sys/leases/*" { capabilities = ["list", "scan", "sudo", "update"] }\npath "sys/mounts" { capabilities = ["read"] }',
  );
  await visit("cluster/leases/", user.client_token);
  await page()
    .getByText(/^hosts\//)
    .first()
    .waitFor();
});

test("the list of leases says that it is partial without the mount table", { skip }, async () => {
  const user = await userWith("lease-reader", 'path "sys/leases/*" { capabilities = ["list", "sudo"] }');
  await visit("cluster/leases/", user.client_token);
  await shown("may omit mounts that you cannot see");
});

test("an operator lists and revokes the leases of one prefix", { skip }, async () => {
  const user = await userWith(
    "host-leases",
    `path "sys/leases/lookup/hosts/creds/otp/*" { capabilities = ["list", "sudo"] }
    path "sys/leases/revoke/hosts/*" { capabilities = ["update"] }`,
  );
  await visit("cluster/leases/", user.client_token);
  await shown("only the prefixes that your policies allow");
  await page()
    .getByRole("link", { name: /^hosts.creds.otp./ })
    .click();
  await press("Revoke");
  const revoked = page().waitForResponse(/sys.leases.revoke/);
  await agree("Revoke");
  assert.equal((await revoked).status(), 204);
});

test("leases under a rule with + are listed by their prefix", { skip }, async () => {
  const user = await userWith(
    "any-leases",
    'path "sys/leases/lookup/+/creds/*" { capabilities = ["list", "sudo"] }',
  );
  await visit("", user.client_token);
  const sidebar = page().getByRole("navigation", { name: "Areas" });
  for (const name of ["Cluster", "Leases"]) await sidebar.getByRole("link", { name, exact: true }).click();
  await page().getByLabel("Lease prefix").fill("hosts/creds");
  const listed = page().waitForResponse(/sys.leases.lookup.hosts.creds/);
  await press("Show");
  assert.notEqual((await listed).status(), 403);
});

test("the leases of an auth method include its tokens", { skip }, async () => {
  await put("sys/auth/staff", { type: "userpass" });
  await put("auth/staff/users/kim", { password: "correct-horse" });
  await put("auth/staff/login/kim", { password: "correct-horse" });
  await visit("cluster/leases/auth/staff/login/", "root");
  await page().getByRole("link", { name: "kim/", exact: true }).waitFor();
});

test("a prefix that has only other prefixes says how to see their leases", { skip }, async () => {
  await open("cluster/leases/auth/staff/login/");
  await page().getByText("Select a prefix to see its leases.").waitFor();
});

test("a lease without a known expiry is not shown as permanent", { skip }, async () => {
  await open("cluster/leases/auth/staff/login/kim/");
  const lease = page().locator("tbody tr");
  await lease.waitFor();
  assert.doesNotMatch(await lease.innerText(), /Never/);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
