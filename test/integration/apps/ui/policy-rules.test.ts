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

const { agree, choose, logIn, open, panel, press, row, shown } = handsOn(page);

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

test("a folder's actions cover all secrets when the page size does not divide a scan", { skip }, async () => {
  // The first scan asks for 1,000 names, and two pages have 1,002.
  const names = Array.from({ length: 1003 }, (_, at) => `secret/data/many/${at}`);
  while (names.length > 0)
    await Promise.all(names.splice(0, 50).map((path) => put(path, { data: { x: "1" } })));
  const user = await userWith(
    "scanner",
    'path "secret/metadata/*" { capabilities = ["list", "scan", "delete"], pagination_limit = 501 }',
  );
  await visit("secrets/secret/many/", user.client_token);
  await choose("Delete permanently");
  const question = page().getByText(/Secrets found/);
  assert.match(await question.innerText(), /Secrets found: 1,003/);
});

test("secrets are counted once when a later page of a scan is denied", { skip }, async () => {
  await visit("secrets/secret/many/", "root");
  await page().route(/scan=true.*after=/, (route) => route.fulfill({ status: 403, json: {} }));
  await choose("Delete permanently");
  assert.match(
    await page()
      .getByText(/Secrets found/)
      .innerText(),
    /Secrets found: 1,003/,
  );
  await page().unrouteAll();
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

test("the leases page leads to a quota and its count", { skip }, async () => {
  await put("sys/quotas/lease-count/everything", { max_leases: 4711 });
  await visit("cluster/leases/", "root");
  await page().getByRole("link", { name: "Lease count quotas" }).click();
  await page().getByRole("link", { name: "everything" }).click();
  await shown("counter");
});

test("the MFA form offers an auth method that the administrator cannot access", { skip }, async () => {
  await put("sys/auth/staff", { type: "userpass", config: { listing_visibility: "unauth" } });
  const { accessor } = (await root.get("/v1/sys/auth/staff")).data;
  const { method_id } = (await put("identity/mfa/method/totp", { issuer: "Coffer" })).data;
  const enforcement = { mfa_method_ids: [method_id], auth_method_accessors: [accessor] };
  await put("identity/mfa/login-enforcement/everyone", enforcement);
  const user = await userWith(
    "mfa-admin",
    'path "identity/*" { capabilities = ["read", "list"] }\npath "sys/auth" { capabilities = ["read"] }',
  );
  await visit("access/identity/mfa/", user.client_token);
  await page().getByRole("listitem").filter({ hasText: "everyone" }).getByText("staff/").waitFor();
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

test("expiring certificates need only the documented permission", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
  await put("pki/root/generate/internal", { common_name: "root", key_type: "ec", ttl: "8760h" });
  await put("pki/roles/web", { allow_any_name: true, key_type: "ec" });
  await put("pki/issue/web", { common_name: "soon.example.com", ttl: "48h" });
  const user = await userWith("officer", 'path "pki/certs/expiring" { capabilities = ["list"] }');
  await visit("cluster/ending/", user.client_token);
  await page().getByText("soon.example.com").first().waitFor();
});

test("an officer without access to a KV mount checks who can read a secret", { skip }, async () => {
  await userWith("payroll", 'path "secret/data/payroll" { capabilities = ["read"] }');
  const officer = await userWith(
    "auditor",
    'path "sys/*" { capabilities = ["read", "list", "update", "sudo"] }',
  );
  await visit("policies/payroll", officer.client_token);
  await page().getByLabel("Path", { exact: true }).fill("secret/payroll");
  await page().keyboard.press("Enter");
  await shown(/^Yes.*secret.data.payroll/);
  await page().getByText("Who can read this?").click();
  await page().locator("details.panel[open] .hint").waitFor();
});

test("a secret that a list filter hides is not compared as missing", { skip }, async () => {
  for (const name of ["dev/db", "prod/db", "prod/web"])
    await put(`secret/data/app/${name}`, { data: { a: "1" } });
  const user = await userWith(
    "filtered",
    `path "secret/metadata/*" { capabilities = ["list"], list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}" }
    path "secret/metadata/app/dev/db" { capabilities = ["read"] }
    path "secret/data/app/dev/db" { capabilities = ["read"] }`,
  );
  await visit("secrets/secret/app/", user.client_token);
  await press("Compare environments");
  await press("Compare");
  await row(/^db a set no access$/);
});

test("a secret that is deleted in every environment is not compared", { skip }, async () => {
  for (const name of ["dev/gone", "dev/web", "prod/db"])
    await put(`secret/data/stages/${name}`, { data: { a: "1" } });
  (await root.delete("/v1/secret/data/stages/dev/gone")).expect(204);
  await visit("secrets/secret/stages/", "root");
  await press("Compare environments");
  await press("Compare");
  await row(/^web a/);
  assert.equal(await page().getByRole("row", { name: /^gone/ }).count(), 0);
});

test("deleting a configuration leads to its mount", { skip }, async () => {
  await put("sys/mounts/bastion", { type: "ssh" });
  await put("bastion/config/ca", { key_type: "ed25519" });
  await visit("secrets/bastion/config/ca", "root");
  await press("Delete");
  await handsOn(page).agree("Delete");
  await page().waitForURL(({ pathname }) => pathname.endsWith("/secrets/bastion/"));
});

test("the form for a root CA states the mount's maximum TTL", { skip }, async () => {
  await put("sys/mounts/short", { type: "pki" });
  await visit("secrets/short/", "root");
  await shown("maximum TTL (32d) limits the lifetime of the CA");
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
