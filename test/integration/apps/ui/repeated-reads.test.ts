// Screens do not repeat reads, each of which is an entry in the audit log.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("repeated-reads");
const { at, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { logIn, press, shown } = handsOn(page);

/** Collects the web UI's requests to a path from now on. */
function requestsTo(path: string): readonly string[] {
  const urls: string[] = [];
  page().on("request", (request) => request.url().endsWith(`/${path}`) && urls.push(request.url()));
  return urls;
}

test("the policy editor reads the mount table once", { skip }, async () => {
  const rule = (name: string): string => `path "secret/${name}" { capabilities = ["read"] }`;
  (await root.put("/v1/sys/policies/acl/lost", { policy: rule("one") })).expect(204);
  await page().goto(at("policies/lost"));
  await logIn(page(), "root");
  await shown("secret/data/one");
  const reads = requestsTo("sys/mounts");
  await page().locator("textarea").fill(rule("two"));
  await press("Save");
  await shown("secret/data/two");
  assert.equal(reads.length, 0);
});

test("Leases reads the session's rules once", { skip }, async () => {
  const policy = 'path "sys/leases/*" { capabilities = ["list", "sudo"] }';
  (await root.put("/v1/sys/policies/acl/leases", { policy })).expect(204);
  const { auth } = (await root.put("/v1/auth/token/create", { policies: ["leases"] })).expect(200).json;
  const reads = requestsTo("sys/internal/ui/resultant-acl");
  await page().goto(at("cluster/leases/"));
  await logIn(page(), auth.client_token);
  await page().getByRole("link", { name: /^auth/ }).first().waitFor();
  assert.equal(reads.length, 1);
});
