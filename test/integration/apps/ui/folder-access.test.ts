// Giving an application access to a folder with one form.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("folder-access");
const { at, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { choose, downloadedBy, fill, logIn, open, panel, press, shown } = handsOn(page);
const TITLE = "Give an application access";

test("an AppRole's credentials read only the folder", { skip }, async () => {
  for (const type of ["approle", "kubernetes"])
    (await root.put(`/v1/sys/auth/${type}`, { type })).expect(204);
  (await root.put("/v1/secret/data/shop/db", { data: { former: "a" } })).expect(200);
  await page().goto(at("secrets/secret/shop/"));
  await logIn(page(), "root");
  await choose(TITLE);
  await fill(panel(TITLE), { Name: "Shop" });
  await shown('path "secret/data/shop/*"');
  assert.deepEqual(await axeFindings(page()), []);
  await press("Create", panel(TITLE));
  const secret_id = await downloadedBy(() => press("Download as a file: Secret ID"));
  const [, role_id] = /role_id=([\w-]+)/.exec(await panel(TITLE).innerText()) ?? [];
  const { auth } = (await root.put("/v1/auth/approle/login", { role_id, secret_id })).expect(200).json;
  using application = root.with({ token: auth.client_token });
  (await application.get("/v1/secret/data/shop/db")).expect(200);
  (await application.get("/v1/secret/data/shopping/db")).expect(403);
  (await application.put("/v1/secret/data/shop/db", { data: {} })).expect(403);
  await press("Close", panel(TITLE));
});

test("the form replaces no role and no policy", { skip }, async () => {
  await choose(TITLE);
  for (const [Name, path] of Object.entries({ shop: "auth/approle/role", default: "sys/policies/acl" })) {
    await fill(panel(TITLE), { Name });
    await press("Create", panel(TITLE));
    await shown(`${path}/${Name} exists already.`);
  }
});

test("a Kubernetes role comes with its pod's annotations", { skip }, async () => {
  await panel(TITLE).getByLabel("Method").selectOption("auth/kubernetes/");
  await fill(panel(TITLE), { Name: "pods", "Kubernetes namespace": "shop", "Service account": "web" });
  await press("Create", panel(TITLE));
  await shown('vault.hashicorp.com/role: "pods"');
  const { data } = await root.get("/v1/auth/kubernetes/role/pods");
  assert.deepEqual(
    [data.bound_service_account_namespaces, data.bound_service_account_names, data.token_policies],
    [["shop"], ["web"], ["pods"]],
  );
  assert.equal(data.audience, "vault");
  await shown('audience: "vault"');
});

test("the chart's login for administrators is not preselected", { skip }, async () => {
  (await root.delete("/v1/sys/auth/approle")).expect(204);
  (await root.put("/v1/sys/auth/coffer-admin", { type: "kubernetes" })).expect(204);
  await press("Close", panel(TITLE));
  await choose(TITLE);
  assert.equal(await panel(TITLE).getByLabel("Method").inputValue(), "auth/kubernetes/");
});

test("a folder whose name is a wildcard gets no policy", { skip }, async () => {
  await open("secrets/secret/%2B/");
  await choose(TITLE);
  await shown("as a pattern");
});

test("a role's page flags a policy that does not exist", { skip }, async () => {
  (await root.delete("/v1/sys/policies/acl/pods")).expect(204);
  await open("access/auth/kubernetes/role/pods");
  await shown("The policy pods does not exist yet.");
});

test("a saved secret's former values are gone before the new ones load", { skip }, async () => {
  await open("secrets/secret/shop/db");
  await press("Edit");
  await page().getByLabel("Value", { exact: true }).first().fill("b");
  const checked = Promise.withResolvers<void>();
  let isSaved = false;
  await page().route(/secret\/data\/shop\/db/, async (route) => {
    if (isSaved) await checked.promise;
    isSaved ||= route.request().method() !== "GET";
    await route.continue();
  });
  await press("Save");
  await panel("Edit").waitFor({ state: "detached" });
  const count = await panel("Values").count();
  checked.resolve();
  assert.equal(count, 0);
  await panel("Values").waitFor();
});

test("the login for administrators is not preselected if it is the only one", { skip }, async () => {
  (await root.delete("/v1/sys/auth/kubernetes")).expect(204);
  await open("secrets/secret/shop/");
  await choose(TITLE);
  await shown("Enable the Kubernetes or AppRole auth method first.", panel(TITLE));
});
