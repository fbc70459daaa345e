// The web UI says what a change affects, and applies it to the intended object.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("side-effects");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).data;

const RULE = 'path "a" { capabilities = ["read"] }';

before(async () => {
  if (skip) return;
  for (const type of ["ldap", "approle"]) await put(`sys/auth/${type}`, { type });
  await page().goto(at("tools/"));
  await logIn(page(), "root");
});

test("emptying the LDAP group filter asks first", { skip }, async () => {
  await put("auth/ldap/config", { url: "ldap://127.0.0.1:1", groupdn: "ou=groups" });
  await open("access/auth/ldap/config");
  await press("Change");
  await fill(page(), { groupfilter: "" });
  await press("Save");
  await shown("This disables the group search", page().getByRole("dialog"));
  assert.notEqual((await read("auth/ldap/config")).groupfilter, "");
  await agree("Save");
  await page().getByRole("button", { name: "Change" }).waitFor();
  assert.equal((await read("auth/ldap/config")).groupfilter, "");
});

test("the entities of one AppRole have different names, by which they can be added", { skip }, async () => {
  let id = "";
  for (const role_id of ["first", "second"]) {
    await put("auth/approle/role/ci", { role_id, bind_secret_id: false, token_bound_cidrs: "127.0.0.0/8" });
    id = (await put("auth/approle/login", { role_id })).json.auth.entity_id;
  }
  const name = `ci @ approle (${(await read(`identity/entity/id/${id}`)).name})`;
  await put("identity/group", { name: "builders" });
  await open("access/identity/group/name/builders");
  const members = page().getByRole("region", { name: "Members", exact: true });
  await members.getByRole("combobox").fill(name);
  await press("Add", members);
  await members.getByRole("link", { name }).waitFor();
  assert.deepEqual((await read("identity/group/name/builders")).member_entity_ids, [id]);
});

test("the API explorer saves a policy that requires check-and-set", { skip }, async () => {
  await put("sys/policies/acl/checked", { policy: RULE, cas_required: true, cas: 0 });
  await open("tools/api/sys/policies/acl/checked");
  await press("Change");
  await fill(page(), { policy: `${RULE} # changed` });
  await press("Save");
  await page().getByRole("button", { name: "Change" }).waitFor();
  const { version, cas_required } = await read("sys/policies/acl/checked");
  assert.deepEqual([version, cas_required], [2, true]);
});

test("deleting a group mentions its MFA enforcements", { skip }, async () => {
  await put("identity/group", { name: "leavers" });
  await open("access/identity/group/name/leavers");
  await choose("Delete");
  await shown("MFA enforcements for this group no longer apply", page().getByRole("dialog"));
  await agree("Delete");
});

test("the lookup panel drops a token that is revoked in the command line", { skip }, async () => {
  const { accessor } = (await put("auth/token/create", { policies: "default" })).json.auth;
  await open(`access/tokens/${accessor}`);
  const revoke = panel("Look up a token").getByRole("button", { name: "Revoke" });
  await revoke.waitFor();
  await page().getByText("Command line", { exact: true }).click();
  const command = page().getByRole("textbox", { name: "Command" });
  await command.fill(`vault write auth/token/revoke-accessor accessor=${accessor}`);
  await command.press("Enter");
  await agree("Run");
  await revoke.waitFor({ state: "detached" });
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
