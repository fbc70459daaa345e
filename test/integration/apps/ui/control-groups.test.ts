// Requests that a control group holds, for requesters and approvers.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, open, panel, press, shown } = handsOn(page);
const { put, userWith, visit } = usersOf(place);

async function controlled(name: string, capability: string, path = `secret/data/${name}`) {
  await put(path, { data: { password: "old" } });
  const factor = `factor "one" { controlled_capabilities = ["${capability}"], identity { group_names = ["${name}"], approvals = 1 } }`;
  const rule = `path "${path}" { capabilities = ["read", "update"], control_group = { ${factor} } }`;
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

/** Leaves the secret's page, so that it is read again. */
async function reopen(name: string) {
  await open("access/requests/");
  await page()
    .getByRole("link", { name: new RegExp(`read secret.data.${name}`) })
    .first()
    .waitFor();
  await open(`secrets/secret/${name}`);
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

test("an approver sees the values of a request as they were sent", { skip }, async () => {
  const { requester, approver } = await controlled("literal", "update");
  await root
    .with({ token: requester.client_token })
    .put("/v1/secret/data/literal", { options: { cas: 2e9 } });
  await visit("access/requests/", approver.client_token);
  await page()
    .getByRole("link", { name: /update secret.data.literal/ })
    .click();
  await shown('"cas": 2000000000');
});

test("an approver sees the invisible characters of a request", { skip }, async () => {
  const { requester, approver } = await controlled("reversed", "update");
  const requesting = root.with({ token: requester.client_token });
  const held = await requesting.put("/v1/secret/data/reversed", { note: "a\u202ebc" });
  await visit(`access/requests/control-group/${held.json.wrap_info.accessor}`, approver.client_token);
  await shown("a<U+202E>bc");
});

test("the values of a held KV v1 write are masked", { skip }, async () => {
  await put("sys/mounts/pins", { type: "kv" });
  const { requester } = await controlled("masked", "update", "pins/masked");
  const held = await root.with({ token: requester.client_token }).put("/v1/pins/masked", { pin: "4711" });
  await visit(`access/requests/control-group/${held.json.wrap_info.accessor}`, requester.client_token);
  await panel("Control group").locator(".mask").waitFor();
});

test("a controlled secret opens after one approval", { skip }, async () => {
  const { requester, approveAll } = await controlled("vaulted", "read");
  await visit("secrets/secret/vaulted", requester.client_token);
  await shown(/awaits a control group/);
  await reopen("vaulted");
  await shown(/awaits a control group/);
  assert.equal(await approveAll(), 1);
  await reopen("vaulted");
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

test("an approved read of a missing secret says that it is missing", { skip }, async () => {
  const { requester, approveAll } = await controlled("missing", "read");
  (await root.delete("/v1/secret/metadata/missing")).expect(204);
  await visit("secrets/secret/missing", requester.client_token);
  await shown(/awaits a control group/);
  await approveAll();
  await reopen("missing");
  await shown("This secret does not exist.");
});

test("the approval of a one-time link is not spent on the secret's page", { skip }, async () => {
  const { requester, approveAll } = await controlled("shared", "read");
  await visit("secrets/secret/shared", requester.client_token);
  await shown(/awaits a control group/);
  await approveAll();
  await reopen("shared");
  await press("Share once");
  await press("Create the link");
  await shown(/awaits a control group/);
  await approveAll();
  await reopen("shared");
  await shown(/awaits a control group/);
  assert.equal(await approveAll(), 2);
});

test("an approved request can run after a denied attempt", { skip }, async () => {
  const { requester, approveAll } = await controlled("paused", "read");
  await visit("secrets/secret/paused", requester.client_token);
  await shown(/awaits a control group/);
  await approveAll();
  await open("access/requests/");
  await page()
    .getByRole("link", { name: /read secret.data.paused/ })
    .click();
  await shown("paused: 1 of 1 approvals");
  const { policy } = (await root.get("/v1/sys/policies/acl/paused-user")).data;
  await put("sys/policies/acl/paused-user", { policy: 'path "other" { capabilities = ["read"] }' });
  await press("Run");
  await shown(/has lost access/);
  await put("sys/policies/acl/paused-user", { policy });
  await reopen("paused");
  await shown("password");
});

test("a new secret does not silently replace one whose read is controlled", { skip }, async () => {
  await put("sys/mounts/plain", { type: "kv" });
  const { requester } = await controlled("kept", "read", "plain/kept");
  const { policy } = (await root.get("/v1/sys/policies/acl/kept-user")).data;
  const folder = 'path "plain/*" { capabilities = ["create", "list"] }';
  await put("sys/policies/acl/kept-user", { policy: `${policy}\n${folder}` });
  await visit("secrets/plain/", requester.client_token);
  await page().getByText("New secret").first().click();
  for (const label of [/^Path/, /^Name/, /^Value/]) await page().getByLabel(label).first().fill("kept");
  await press("Save");
  await shown(/plain.kept/, page().getByRole("dialog"));
  assert.deepEqual((await root.get("/v1/plain/kept")).data, { data: { password: "old" } });
  await agree("Cancel");
});

test("a list that needs approval for each page is never shown as complete", { skip }, async () => {
  for (const name of ["a", "b", "c"]) await put(`secret/data/guarded/${name}`, { data: { x: "1" } });
  const { approveAll } = await controlled("guards", "read");
  const factor = 'factor "one" { identity { group_names = ["guards"], approvals = 1 } }';
  const user = await userWith(
    "guarded",
    `path "secret/metadata/guarded/*" { capabilities = ["list"], pagination_limit = 2, control_group = { ${factor} } }`,
  );
  await visit("secrets/secret/guarded/", user.client_token);
  await page()
    .getByText(/approval/i)
    .first()
    .waitFor();
  await approveAll();
  await open("access/requests/");
  await page()
    .getByRole("link", { name: /list secret.metadata.guarded/ })
    .first()
    .waitFor();
  await open("secrets/secret/guarded/");
  await page()
    .getByRole("alert")
    .getByText(/pagination_limit shows only 2 names/)
    .first()
    .waitFor();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
