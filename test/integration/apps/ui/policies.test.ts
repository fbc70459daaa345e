// Policies on the page: written with what is offered, rejected at a line, and explained.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("policies");
const { at, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, logIn, open, panel, press, shown } = handsOn(page);

function put(path: string, data: object): Promise<unknown> {
  return root.put(`/v1/${path}`, data).then((response) => response.expect(200, 204));
}

test("an error in a policy is marked at its line", { skip }, async () => {
  await page().goto(at("policies/"));
  await logIn(page(), "root");
  await press("New policy");
  const editor = panel("Text of the policy");
  await editor.getByLabel("Name").fill("shop");
  const text = editor.getByLabel("Text of the policy");
  await text.fill('path "a" {\n  capabilities = ["read"]\n}\npath "b" {\n  capabilities = ["raed"]\n}\n');
  await shown('line 5: "raed" is not a capability', editor);
  assert.deepEqual(await editor.locator(".syntax-capability").allInnerTexts(), ['"read"']);
  await press("Save", editor);
  await editor.getByRole("alert").waitFor();
  assert.deepEqual(await editor.locator("li.wrong").allInnerTexts(), ["5"]);
  await text.fill('path "a" {\n  capabilities = ["read"\n}\n');
  await shown(/line 3/, editor.locator(".policy-hints"));
  await press("Save", editor);
  await editor.locator("li.wrong", { hasText: "3" }).waitFor();
  await text.fill('path "a" {\n  capabilities = ["read"]\n}\n');
  await press("Save", editor);
  await page().getByRole("heading", { level: 1, name: "shop" }).waitFor();
  await press("Delete");
  await agree("Delete");
  await page().getByRole("link", { name: "default" }).waitFor();
});

test("a rule is written with what is offered, and explained for a user", { skip }, async () => {
  await put("secret/data/shop/mail", { data: { a: "1" } });
  await open("policies/");
  await press("New policy");
  const editor = panel("Text of the policy");
  await editor.getByLabel("Name").fill("clerk");
  await press("Add a rule", editor);
  const offered = editor.getByRole("listbox");
  for (const typed of ["sec", "da", "sh"]) {
    await page().keyboard.type(typed);
    await offered.getByRole("option", { name: typed }).first().waitFor();
    await page().keyboard.press("Enter");
  }
  await page().keyboard.type("*");
  assert.deepEqual(await axeFindings(page()), []);
  await press("Save", editor);
  await page().getByRole("heading", { level: 1, name: "clerk" }).waitFor();
  assert.match(
    (await root.get("/v1/sys/policies/acl/clerk")).json.data.policy,
    /^path "secret\/data\/shop\/\*" \{/,
  );
  await put("identity/entity", { name: "kim", policies: ["clerk"] });
  const may = panel("Check access");
  await may.getByLabel("Who").selectOption("This entity");
  await fill(may, { Name: "kim", Path: "secret/data/shop/mail" });
  await press("Check", may);
  await shown("Yes: read is allowed at secret/data/shop/mail.", may);
  await shown("line 1", may);
  await may.getByLabel("Capability").selectOption("delete");
  await press("Check", may);
  await shown("No: delete is not allowed at secret/data/shop/mail.", may);
  // Her policies come with her login, and her entity has a name that nobody knows.
  await put("sys/auth/userpass", { type: "userpass" });
  await put("auth/userpass/users/lee", { password: "correct-horse", token_policies: "clerk" });
  await put("auth/userpass/login/lee", { password: "correct-horse" });
  await may.getByLabel("Capability").selectOption("read");
  await fill(may, { Name: "lee" });
  await press("Check", may);
  await shown("Yes: read is allowed at secret/data/shop/mail.", may);
});

test("a policy that lacks a word of kv version 2 is explained, and another one is not replaced", {
  skip,
}, async () => {
  await put("secret/data/shop/mail", { data: { a: "1" } });
  await open("policies/mail");
  await shown(/There is no policy of this name/);
  const editor = panel("Text of the policy");
  const text = editor.getByRole("textbox", { name: "Text of the policy" });
  await text.fill('path "secret/shop/*" {\n  capabilities = ["read"]\n}\n');
  await shown("line 1: secret/shop/*, probably secret/data/shop/*", editor);
  await press("Save", editor);
  await shown("Saved", editor);
  const may = panel("Check access");
  await fill(may, { Path: "secret/shop/mail" });
  await press("Check", may);
  await shown("No: read is not allowed at secret/data/shop/mail.", may);
  await open("policies/");
  await press("New policy");
  await editor.getByLabel("Name").fill("Mail");
  await text.fill('path "a" {\n  capabilities = ["read"]\n}\n');
  await press("Save", editor);
  await shown("Mail exists already.", editor);
  assert.match((await root.get("/v1/sys/policies/acl/mail")).json.data.policy, /shop/);
  await press("Cancel", editor);
});

test("a secret tells who can read it and by which line, and a user's page what they reach", {
  skip,
}, async () => {
  const rule = (path: string, may: string): string =>
    `# Comment\npath "${path}" { capabilities = ["${may}"] }`;
  await put("secret/data/till/pin", { data: { a: "1" } });
  await put("sys/policies/acl/reader", { policy: rule("secret/data/till/*", "read") });
  await put("sys/policies/acl/closed", { policy: rule("secret/data/till/pin", "deny") });
  await put("sys/auth/staff", { type: "userpass" });
  await put("sys/auth/approle", { type: "approle" });
  const users = { ann: ["reader"], bob: ["reader"], carol: ["reader", "closed"], dora: ["default"] };
  for (const [name, token_policies] of Object.entries(users))
    await put(`auth/staff/users/${name}`, { password: `${name}-1234`, token_policies });
  await put("auth/approle/role/ci", { token_policies: ["reader"] });
  await put("identity/group", { name: "clerks", policies: ["reader"] });
  const { auth } = (await root.put("/v1/auth/staff/login/ann", { password: "ann-1234" })).expect(200).json;
  await open("secrets/secret/till/pin");
  await page().getByText("Who can read this?").click();
  const found = page().locator("details", { hasText: "Who can read this?" });
  await found.getByText("reader, line 2").first().waitFor();
  const lines = (await found.locator("li .grow a").allInnerTexts()).sort();
  assert.deepEqual(lines, ["ann", "bob", "ci", "clerks"]);
  assert.deepEqual(await axeFindings(page()), []);
  await open(`access/identity/entity/id/${auth.entity_id}`);
  await page().getByText("What can they access?").click();
  await page().getByRole("link", { name: "reader, line 2" }).waitFor();
  await shown("secret/data/till/*");
});

test("the policies of a user of GitHub belong to what the user can reach", { skip }, async () => {
  await put("sys/policies/acl/deployer", { policy: 'path "deploy/*" { capabilities = ["read"] }' });
  await put("sys/auth/github", { type: "github" });
  await put("auth/github/map/users/octocat", { value: "deployer" });
  const { accessor } = (await root.get("/v1/sys/auth")).expect(200).json.data["github/"];
  const alias = { name: "Octocat", mount_accessor: accessor };
  const { canonical_id } = (await root.put("/v1/identity/entity-alias", alias)).expect(200).json.data;
  const { policies } = (await root.get(`/v1/sys/internal/ui/rules?entity_id=${canonical_id}`)).expect(200)
    .json.data;
  assert.ok(policies.includes("deployer"), policies.join());
  await open("policies/deployer");
  const may = panel("Check access");
  await may.getByLabel("Who").selectOption("This entity");
  await fill(may, { Name: "Octocat @ github", Path: "deploy/a" });
  await press("Check", may);
  await shown("Yes: read is allowed at deploy/a.", may);
});
