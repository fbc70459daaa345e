// Stores use the environment's proxy, unless a direct connection works.
import assert from "node:assert/strict";
import { test } from "node:test";
import { storeSettings } from "#apps/server/consensus/open-store.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { openSharedStore } from "#physical/store-types.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { ACCOUNT, FakeBlobs } from "#test/object-stores/fake-blobs.ts";
import { decide } from "../config/decide.ts";

/** @returns the warnings */
async function open(storage: string, proxy: ProxySettings): Promise<string[]> {
  const { config } = decide(`${storage}\nlistener "tcp" { tls_disable = true }`);
  const settings = storeSettings(config?.storage.sharedStore) ?? assert.fail("no store is configured");
  const warnings: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  await (
    await openSharedStore(settings, { isReadOnly: false, context: cloudContext(), proxy, warn })
  ).close();
  return warnings;
}

const KEYS = 'access_key = "id" secret_key = "secret" region = "us-east-1"';
for (const [type, settings] of Object.entries({
  s3: `bucket = "secrets" s3_force_path_style = true ${KEYS}`,
  dynamodb: KEYS,
  gcs: 'bucket = "secrets"',
  azure: 'accountName = "account" container = "secrets"',
}))
  test(`${type}: the proxy is asked, and both failures are reported`, async () => {
    await using metadata = await FakeVault.start(() => ({
      json: { access_token: "token", expires_in: 3600 },
    }));
    await using proxy = await FakeVault.start(() => ({ status: 403 }));
    const storage = `storage "${type}" {
      ${settings} endpoint = "http://127.0.0.1:1" metadata_endpoint = "${metadata.address}"
    }`;
    await assert.rejects(open(storage, { http: proxy.address }), {
      message: /^through the proxy: .*403.*; directly: .*connection refused/s,
      code: "ECONNREFUSED",
    });
  });

for (const type of ["consul", "etcd"])
  test(`${type}: the proxy is asked if the store does not open directly`, async () => {
    await using proxy = await FakeVault.start(() => ({ status: 403 }));
    await assert.rejects(
      open(`storage "${type}" { address = "http://127.0.0.1:1" }`, { http: proxy.address }),
      {
        message: /^through the proxy: .*403.*; directly: .*connection refused/s,
        code: "ECONNREFUSED",
      },
    );
  });

test("a store that a direct connection reaches does not depend on the proxy, and warns", async () => {
  await using blobs = await FakeBlobs.start();
  let asked = 0;
  await using denying = await FakeVault.start(() => {
    asked++;
    return { status: 403 };
  });
  const storage = `storage "azure" {
    accountName = "${ACCOUNT}" accountKey = "${blobs.accountKey.toString("base64")}" container = "secrets"
    endpoint = "${blobs.address}" metadata_endpoint = "off"
  }`;
  for (const http of [denying.address, "http://127.0.0.1:1", "socks5://127.0.0.1:1"])
    assert.match((await open(storage, { http })).join(), /add 127\.0\.0\.1 to NO_PROXY/, http);
  assert.deepEqual(await open(storage, { http: denying.address, except: "127.0.0.1" }), []);
  assert.equal(asked, 0);
});
