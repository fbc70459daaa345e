// Control groups, restricted lists and lease count quotas in the web UI.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { address, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, body: object) {
  const response = (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

async function userWith(name: string, policy: string) {
  await put(`sys/policies/acl/${name}`, { policy });
  await put("auth/token/roles/users", { orphan: true, allowed_entity_aliases: "*" });
  return (await put("auth/token/create/users", { policies: [name], entity_alias: name })).auth;
}

async function visit(path: string, token: string) {
  await page().goto(`${address}/ui/${path}`);
  await logIn(page(), token);
}

async function controlled(name: string, capability: string) {
  await put(`secret/data/${name}`, { data: { password: "old" } });
  const factor = `factor "one" { controlled_capabilities = ["${capability}"], identity { group_names = ["${name}"], approvals = 1 } }`;
  const rule = `path "secret/data/${name}" { capabilities = ["read", "update"], control_group = { ${factor} } }`;
  const requester = await userWith(`${name}-user`, rule);
  const approver = await userWith(
    `${name}-approver`,
    'path "sys/control-group/authorize" { capabilities = ["update"] }',
  );
  await put("identity/group", { name, member_entity_ids: [approver.entity_id] });
  const approving = root.with({ token: approver.client_token });
  async function approveAll() {
    const { keys } = (await approving.get("/v1/sys/control-group/request?list=true")).data;
    for (const accessor of keys)
      (await approving.put("/v1/sys/control-group/authorize", { accessor })).expect(200);
    return keys.length;
  }
  return { requester, approver, approveAll };
}

test("an approver finds a held request in the inbox, and approves it", { skip }, async () => {
  const { requester, approver } = await controlled("inbox", "update");
  await root
    .with({ token: requester.client_token })
    .put("/v1/secret/data/inbox", { data: { password: "new" } });
  await visit("access/requests/", approver.client_token);
  await panel("Waiting for your decision")
    .getByRole("link", { name: /update secret.data.inbox/ })
    .click();
  await shown("inbox: 0 of 1 approvals");
  await press("Allow", panel("Control group"));
  await shown("inbox: 1 of 1 approvals");
});

test("a controlled secret opens after one approval", { skip }, async () => {
  const { requester, approveAll } = await controlled("vaulted", "read");
  async function reopen() {
    await open("access/requests/");
    await page()
      .getByRole("link", { name: /read secret.data.vaulted/ })
      .waitFor();
    await open("secrets/secret/vaulted");
  }
  await visit("secrets/secret/vaulted", requester.client_token);
  await shown(/awaits a control group/);
  await reopen();
  await shown(/awaits a control group/);
  assert.equal(await approveAll(), 1);
  await reopen();
  await shown("password");
});

test("a held write is not reported as saved, and runs after approval", { skip }, async () => {
  const { requester, approveAll } = await controlled("edited", "update");
  await visit("secrets/secret/edited", requester.client_token);
  await press("Edit");
  await page()
    .getByLabel(/^Value/)
    .first()
    .fill("new");
  await press("Save");
  await shown(/awaits a control group/);
  await approveAll();
  await page().getByRole("link", { name: "Access", exact: true }).click();
  await agree("Leave without saving");
  await open("access/requests/");
  await page()
    .getByRole("link", { name: /update secret.data.edited.*Approved/ })
    .click();
  await press("Run");
  await shown("The request has run.");
  assert.equal((await root.get("/v1/secret/data/edited")).data.data.password, "new");
});

test("a folder shows all of its names under a pagination limit", { skip }, async () => {
  for (const name of ["a", "b", "c", "d", "last"])
    await put(`secret/data/paged/${name}`, { data: { x: "1" } });
  const user = await userWith(
    "pager",
    'path "secret/metadata/*" { capabilities = ["list"], pagination_limit = 2 }',
  );
  await visit("secrets/secret/paged/", user.client_token);
  await page().getByRole("link", { name: "last" }).waitFor();
});

test("the leases page leads to a quota and its count", { skip }, async () => {
  await put("sys/quotas/lease-count/everything", { max_leases: 4711 });
  await visit("cluster/leases/", "root");
  await page().getByRole("link", { name: "Lease count quotas" }).click();
  await page().getByRole("link", { name: "everything" }).click();
  await shown("counter");
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
