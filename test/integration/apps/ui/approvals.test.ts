// A user approves an application's requests, and sees who used what.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { address, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { logIn, panel, press, shown } = handsOn(page);

async function put(path: string, body: object): Promise<HttpResponse["json"]> {
  const response = (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

async function tokenFor(name: string, policy: string): Promise<string> {
  await put(`sys/policies/acl/${name}`, { policy });
  return (await put("auth/token/create", { policies: [name], display_name: name })).auth.client_token;
}

test("a user reads what a program wants to send, and allows it", { skip }, async () => {
  await put("sys/mounts/broker", { type: "broker" });
  await put("secret/data/shop", { data: { token: "real" } });
  const service = { hosts: "shop.example", source: "secret/data/shop", approve: "POST /orders" };
  await put("broker/services/shop", service);
  const program = root.with({
    token: await tokenFor("assistant", 'path "broker/use/shop" { capabilities = ["update"] }'),
  });
  const ask = (method: string) =>
    program.put("/v1/broker/use/shop", { host: "shop.example", method, path: "/orders" });
  assert.equal((await ask("GET")).json.data.ttl, 10);
  assert.ok((await ask("POST")).json.data.approval);
  const approver = `path "broker/approvals/*" { capabilities = ["list", "read", "update"] }
    path "broker/uses" { capabilities = ["read"] }`;
  await page().goto(`${address}/ui/secrets/broker/`);
  await logIn(page(), await tokenFor("approver", approver));
  await panel("Who used what")
    .getByRole("link", { name: /assistant.*GET shop.example.orders/ })
    .waitFor();
  await panel("Approvals")
    .getByRole("link", { name: /POST shop.example.orders.*assistant.*pending/ })
    .click();
  const question = panel("POST shop.example/orders");
  await question.waitFor();
  await put(`broker/approvals/${page().url().split("/").at(-1)}`, { decision: "deny" });
  await press("Allow", question);
  await shown(/^Denied by/, question);
  await press("Allow", question);
  await shown("Allowed by token-approver.", question);
  assert.equal((await ask("POST")).json.data.ttl, 10);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
