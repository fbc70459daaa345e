// Expiring certificates and overdue rotations.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("expiry");
const { complaints, page, at, root } = place;
after(() => place[Symbol.asyncDispose]());

const { logIn, open, row, shown } = handsOn(page);
const { put, read, userWith, visit } = usersOf(place);

test("an imported CA appears among the expiring certificates", { skip }, async () => {
  for (const mount of ["origin", "pki"]) await put(`sys/mounts/${mount}`, { type: "pki" });
  const wanted = { common_name: "Example CA", key_type: "ec", ttl: "240h" };
  const { certificate } = (await put("origin/root/generate/internal", wanted)).json.data;
  const [id] = (await put("pki/issuers/import/cert", { pem_bundle: certificate })).json.data.imported_issuers;
  await page().goto(at("secrets/pki/"));
  await logIn(page(), "root");
  await shown(`pki/issuer/${id}`);
  await open("cluster/ending/");
  await row(new RegExp(`pki/issuer/${id}`));
  // The mount that signed it lists it as a certificate.
  assert.equal(await page().getByText("origin/issuer/").count(), 0);
});

test("a rotation that has been due for hours is overdue", { skip }, async () => {
  const credentials = [3, 0.1].map((hours) => {
    const time = new Date(Date.now() - hours * 3_600_000).toISOString();
    return { mount: "db/", kind: "static", name: `due-${hours}`, changed: time, next_change: time };
  });
  await page().route(/ui\/credentials$/, (route) => route.fulfill({ json: { data: { credentials } } }));
  await visit("cluster/ending/", "root");
  await row(/db\/due-0.1/);
  const marked = page().locator("tr:has(.bad)", { hasText: "db/due-" }).getByRole("link");
  assert.deepEqual(await marked.allInnerTexts(), ["db/due-3"]);
});

test("a soft-deleted transit key has no next rotation", { skip }, async () => {
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/retired", { auto_rotate_period: "1h" });
  (await root.delete("/v1/transit/keys/retired/soft-delete")).expect(200);
  const { credentials } = await read("sys/internal/ui/credentials");
  assert.equal(credentials.find(({ name }: { name: string }) => name === "retired").next_change, null);
});

test("expiring certificates need only the documented permission", { skip }, async () => {
  await put("sys/mounts/web-pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
  await put("web-pki/root/generate/internal", { common_name: "root", key_type: "ec", ttl: "8760h" });
  await put("web-pki/roles/web", { allow_any_name: true, key_type: "ec" });
  await put("web-pki/issue/web", { common_name: "soon.example.com", ttl: "48h" });
  const user = await userWith("officer", 'path "web-pki/certs/expiring" { capabilities = ["list"] }');
  await visit("cluster/ending/", user.client_token);
  await page().getByText("soon.example.com").first().waitFor();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
