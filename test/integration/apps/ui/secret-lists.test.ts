// Listing and comparing secrets under pagination limits and list filters.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("secret-lists");
const { complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { choose, press, row } = handsOn(page);
const { put, userWith, visit } = usersOf(place);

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

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
