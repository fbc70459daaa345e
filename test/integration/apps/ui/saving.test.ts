// Hand-written forms of the web UI: saving changes only what the user changed, and creating replaces nothing.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Locator, Page } from "playwright-core";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("saving");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { choose, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).data;

const VALUES = { password: "first", port: 5432, flags: { a: [true, null] }, pem: "a\r\nb\n", empty: "" };
const VERSIONS = { max_versions: 5, delete_version_after: "1000h0m1s", metadata_cas_required: false };
const TUNING = { default_lease_ttl: "61s", audit_non_hmac_request_keys: ["a"] };
const IDENTITY = { policies: ["a", "b"], metadata: { team: "shop" } };
const RULE = 'path "a" { capabilities = ["read"] }';

before(async () => {
  if (skip) return;
  await put("sys/mounts/old", { type: "kv", description: "old" });
  await put("sys/auth/staff", { type: "userpass", config: { ...TUNING, token_type: "batch" } });
  await put("sys/mounts/secret/tune", TUNING);
  await put("secret/config", VERSIONS);
  await put("old/db", VALUES);
  await put("secret/data/db", { data: VALUES });
  await put("secret/metadata/db", { ...VERSIONS, custom_metadata: { owner: "ann" } });
  const expiration = "2999-01-01T00:00:00Z";
  await put("sys/policies/acl/shop", { policy: RULE, cas_required: true, cas: 0, expiration });
  const { id } = (await put("identity/entity", { name: "ann", disabled: true, ...IDENTITY })).data;
  await put("identity/group", { name: "staff", member_entity_ids: [id], ...IDENTITY });
  await put("identity/group", { name: "ldap", type: "external", ...IDENTITY });
  await put("sys/namespaces/team", { custom_metadata: { owner: "ann" } });
  await page().goto(at(""));
  await logIn(page(), "root");
});

/** Unmounts the previous screen, which may be the same one. */
async function visit(screen: string): Promise<void> {
  await open("tools/");
  await page().getByRole("heading", { level: 1, name: "Tools" }).waitFor();
  await open(screen);
}

interface EditForm {
  readonly screen: string;
  /** The API path that returns what the form saves. */
  readonly record: string;
  /** The name of the form's region. */
  readonly region: string;
  start(form: Locator): Promise<unknown>;
  /** By default the form closes after saving. */
  readonly staysOpen?: boolean;
  /** A label and its input. */
  readonly typed: Readonly<Record<string, string>>;
  /** The fields that then differ. */
  readonly changed: object;
  /** Written by another user while the form is open. */
  readonly concurrent?: object;
}

const secret = { region: "Edit", start: () => press("Edit"), typed: { Value: "second" } };
const mount = { region: "Settings of this mount", staysOpen: true, start: () => choose(mount.region) };
const identity = {
  region: "Settings",
  start: (form: Locator) => press("Change", form),
  typed: { metadata: "team=mail" },
  changed: { metadata: { team: "mail" } },
  concurrent: { policies: ["a"] },
};

const EDIT_FORMS: readonly EditForm[] = [
  { ...secret, screen: "secrets/old/db", record: "old/db", changed: { password: "second" } },
  {
    ...secret,
    screen: "secrets/secret/db",
    record: "secret/data/db",
    changed: { data: { ...VALUES, password: "second" } },
  },
  {
    screen: "secrets/secret/db",
    record: "secret/metadata/db",
    region: "Metadata",
    start: (form) => press("Change", form),
    typed: { max_versions: "7" },
    changed: { max_versions: 7 },
    concurrent: { cas_required: true, custom_metadata: { owner: "bob" } },
  },
  {
    ...mount,
    screen: "secrets/secret/",
    record: "secret/config",
    typed: { max_versions: "6" },
    changed: { max_versions: 6 },
    concurrent: { cas_required: true },
  },
  {
    ...mount,
    screen: "secrets/secret/",
    record: "sys/mounts/secret/tune",
    typed: { description: "shop" },
    changed: { description: "shop" },
    concurrent: { default_lease_ttl: "2m" },
  },
  {
    ...mount,
    screen: "access/auth/staff/",
    record: "sys/auth/staff/tune",

    typed: { max_lease_ttl: "1h" },
    changed: { max_lease_ttl: 3600 },
    concurrent: { listing_visibility: "unauth" },
  },
  {
    screen: "policies/shop",
    record: "sys/policies/acl/shop",
    region: "Text of the policy",
    start: async () => undefined,
    staysOpen: true,
    typed: { "Text of the policy": `${RULE} # a` },
    changed: { policy: `${RULE} # a` },
  },
  ...["entity/name/ann", "group/name/staff", "group/name/ldap"].map((path) => ({
    ...identity,
    screen: `access/identity/${path}`,
    record: `identity/${path}`,
  })),
];

/** Fields that every write changes. */
const BOOKKEEPING =
  /^(last_update_time|updated_time|modified|modify_index|version|current_metadata_version)$/;

function settingsOf(record: Record<string, unknown>): object {
  // The `metadata` of a KV v2 secret describes its version.
  const isKept = (name: string) => !BOOKKEEPING.test(name) && !(name === "metadata" && "data" in record);
  return Object.fromEntries(Object.entries(record).filter(([name]) => isKept(name)));
}

async function edit(one: EditForm, change: (form: Locator) => Promise<unknown>): Promise<void> {
  await visit(one.screen);
  const form = panel(one.region);
  const save = form.getByRole("button", { name: "Save", exact: true });
  await one.start(form);
  await save.waitFor();
  await change(form);
  await save.click();
  await (one.staysOpen ? shown("Saved.", form) : save.waitFor({ state: "detached" }));
}

for (const one of EDIT_FORMS) {
  test(`saving ${one.record} unchanged leaves it unchanged`, { skip }, async () => {
    const stored = await read(one.record);
    await edit(one, async () => undefined);
    // Identity forms are generated, and write the stored values back.
    const comparable = one.record.startsWith("identity/") ? settingsOf : (record: object) => record;
    assert.deepEqual(comparable(await read(one.record)), comparable(stored));
  });

  test(`changing one field of ${one.record} changes only that field`, { skip }, async () => {
    let stored = {};
    await edit(one, async (form) => {
      await fill(form, one.typed);
      if (one.concurrent) await put(one.record, one.concurrent);
      stored = await read(one.record);
    });
    assert.deepEqual(settingsOf(await read(one.record)), settingsOf({ ...stored, ...one.changed }));
  });
}

const VALUE = { Name: "a", Value: "b" };

/** The screen, the button that opens the form, its input, its submit button, and the record of that name. */
const CREATE_FORMS = [
  ["secrets/old/", "New secret", { Path: "db", ...VALUE }, "Save", "old/db"],
  ["secrets/secret/", "New secret", { Path: "db", ...VALUE }, "Save", "secret/data/db"],
  ["policies/", "New policy", { Name: "SHOP", "Text of the policy": RULE }, "Save", "sys/policies/acl/shop"],
  ["access/identity/entity/name/", "New entity", { Name: "Ann" }, "Create", "identity/entity/name/ann"],
  ["access/identity/group/name/", "New group", { Name: "staff" }, "Create", "identity/group/name/staff"],
  ["access/namespaces/", "New namespace", { Name: "team" }, "Create", "sys/namespaces/team"],
] as const;

for (const [screen, opener, typed, submit, record] of CREATE_FORMS) {
  test(`${opener} does not replace ${record}`, { skip }, async () => {
    const stored = await read(record);
    await visit(screen);
    await press(opener);
    await fill(page().locator("main form").first(), typed);
    await press(submit);
    await shown("exists already.");
    assert.deepEqual(await read(record), stored);
    await press("Cancel");
  });
}

async function pageWith(name: string, policy: string, screen: string): Promise<Page> {
  await put(`sys/policies/acl/${name}`, { policy });
  const { auth } = (await put("auth/token/create", { policies: [name] })).json;
  const another = await place.anotherPage();
  await another.goto(at(screen));
  await logIn(another, auth.client_token);
  return another;
}

test("metadata is saved with a policy that allows only the changed parameter", { skip }, async () => {
  const policy = `path "secret/metadata/db" {
    capabilities = ["read", "update"]
    allowed_parameters = { max_versions = [] }
  }`;
  await using narrow = await pageWith("versions", policy, "secrets/secret/db");
  const form = panel("Metadata", narrow);
  await press("Change", form);
  await fill(form, { max_versions: "19" });
  const saved = narrow.waitForResponse(
    (one) => one.request().method() === "POST" && one.url().endsWith("/db") && one.ok(),
  );
  await press("Save", form);
  await saved;
  assert.equal((await read("secret/metadata/db")).max_versions, 19);
});

test("a metadata write just before the form's own is not overwritten", { skip }, async () => {
  const policy = 'path "secret/metadata/db" { capabilities = ["read", "update"] }';
  await using editor = await pageWith("metadata", policy, "secrets/secret/db");
  const form = panel("Metadata", editor);
  await press("Change", form);
  await fill(form, { max_versions: "27" });
  await editor.route(/metadata\/db$/, async (route) => {
    if (route.request().method() === "POST") await put("secret/metadata/db", { max_versions: 8 });
    await route.continue();
  });
  await press("Save", form);
  await form.getByRole("alert").waitFor();
  assert.equal((await read("secret/metadata/db")).max_versions, 8);
});

test("a partly saved mount form lists only the unsaved change", { skip }, async () => {
  const policy = `path "secret/*" { capabilities = ["read", "list"] }
    path "sys/mounts/secret/tune" { capabilities = ["read", "update"] }`;
  await using narrow = await pageWith("tuner", policy, "secrets/secret/");
  await handsOn(() => narrow).choose(mount.region);
  const form = panel(mount.region, narrow);
  await fill(form, { description: "partly", max_versions: "30" });
  await press("Save", form);
  await shown(/do not allow/, form);
  await form.getByText(/partly/).waitFor({ state: "detached" });
  await shown(/→ 30/, form);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
