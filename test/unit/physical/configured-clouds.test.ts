// Stores of clouds as the configuration and the variables of Vault name them, with the credentials that the clouds' tools find.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { openStore, storeSettings } from "#apps/server/consensus/open-store.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { ACCOUNT, FakeBlobs } from "#test/object-stores/fake-blobs.ts";
import { BUCKET, FakeGcs } from "#test/object-stores/fake-gcs.ts";
import { decide, lines } from "../config/decide.ts";

async function works(storage: string, environment: Record<string, string>): Promise<void> {
  const { config, errors } = decide(`${storage}\nlistener "tcp" { tls_disable = true }`, { environment });
  assert.deepEqual(lines(errors), []);
  // The options go to another thread.
  const settings = structuredClone(storeSettings(config?.storage.sharedStore));
  const store = await openStore(settings ?? assert.fail("no store is configured"), () => {});
  assert.equal(await store.create("log/01", utf8("one")), true);
  assert.equal(await store.create("log/01", utf8("other")), false);
  await store.close();
}

test("Google Cloud Storage by the credential file of Google's tools", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-gcs-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await using gcs = await FakeGcs.start();
  await using tokens = await FakeVault.start(() => ({ json: { access_token: gcs.token, expires_in: 3600 } }));
  const file = join(folder, "credentials.json");
  const user = { type: "authorized_user", client_id: "id", client_secret: "secret", refresh_token: "token" };
  writeFileSync(file, JSON.stringify({ ...user, token_uri: tokens.address }));
  await works(`storage "gcs" { endpoint = "${gcs.address}" metadata_endpoint = "off" }`, {
    GOOGLE_STORAGE_BUCKET: BUCKET,
    GOOGLE_APPLICATION_CREDENTIALS: file,
  });
});

test("Azure by the account's key in a variable", async () => {
  await using blobs = await FakeBlobs.start();
  await works(`storage "azure" { endpoint = "${blobs.address}" metadata_endpoint = "off" }`, {
    AZURE_ACCOUNT_NAME: ACCOUNT,
    AZURE_ACCOUNT_KEY: blobs.accountKey.toString("base64"),
    AZURE_BLOB_CONTAINER: "secrets",
  });
});

test("Azure by the identity of the machine, when there is no key", async () => {
  await using blobs = await FakeBlobs.start();
  await using machine = await FakeVault.start(({ url }) => {
    const resource = new URL(url, "http://machine").searchParams.get("resource");
    if (resource !== "https://storage.azure.com") return { status: 400 };
    return { json: { access_token: blobs.token, expires_in: "3600" } };
  });
  await works(
    `storage "azure" {
      accountName       = "${ACCOUNT}"
      container         = "secrets"
      endpoint          = "${blobs.address}"
      metadata_endpoint = "${machine.address}"
    }`,
    {},
  );
});
