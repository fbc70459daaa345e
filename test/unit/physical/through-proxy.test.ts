// Stores with TLS use the environment's proxy, unless a direct connection works.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { storeSettings } from "#apps/server/consensus/open-store.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";
import { openSharedStore } from "#physical/store-types.ts";
import { throughProxy } from "#physical/through-proxy.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { decide } from "../config/decide.ts";

async function open(storage: string, proxy: ProxySettings): Promise<void> {
  const { config } = decide(`${storage}\nlistener "tcp" { tls_disable = true }`);
  const settings = storeSettings(config?.storage.sharedStore) ?? assert.fail("no store is configured");
  await openSharedStore(settings, { isReadOnly: false, context: cloudContext(), proxy, warn: () => {} });
}

const KEYS = 'access_key = "id" secret_key = "secret" region = "us-east-1"';
for (const [type, settings] of Object.entries({
  s3: `bucket = "secrets" s3_force_path_style = true ${KEYS}`,
  dynamodb: KEYS,
  gcs: 'bucket = "secrets"',
  azure: 'accountName = "account" container = "secrets"',
  consul: undefined,
  etcd: undefined,
}))
  for (const [scheme, message] of Object.entries({
    https: /^through the proxy: .*403.*; directly: .*connection refused/s,
    http: /^(?!through the proxy).*connection refused/s,
  }))
    test(`${type}: the proxy is ${scheme === "http" ? "not " : ""}asked for an unreachable ${scheme} store`, async () => {
      await using metadata = await FakeVault.start(() => ({
        json: { access_token: "token", expires_in: 3600 },
      }));
      let isAsked = false;
      await using denying = createServer((socket) =>
        socket.once("data", () => {
          isAsked = true;
          socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
        }),
      ).listen(0, "127.0.0.1");
      await once(denying, "listening");
      const proxy = `127.0.0.1:${(denying.address() as AddressInfo).port}`;
      const url = `"${scheme}://127.0.0.1:1"`;
      const keys = settings
        ? `${settings} endpoint = ${url} metadata_endpoint = "${metadata.address}"`
        : `address = ${url}`;
      await assert.rejects(open(`storage "${type}" { ${keys} }`, { http: proxy, https: proxy }), {
        message,
        code: "ECONNREFUSED",
      });
      assert.equal(isAsked, scheme === "https");
    });

/** Opens a store whose direct route fails at first. */
async function choose(proxy: ProxySettings, directFailures: number) {
  const warnings: string[] = [];
  const opened: string[] = [];
  const closed: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  let failures = 0;
  const { route } = await throughProxy("https://store.example", { proxy, warn }, async (given) => {
    if (!given && failures++ < directFailures) throw new Error("connection refused");
    const route = given ? "proxy" : "direct";
    opened.push(route);
    return { route, close: async () => void closed.push(route) };
  });
  return { route, opened, closed, warnings };
}

test("a store that a direct connection reaches does not depend on the proxy, and warns", async () => {
  for (const https of ["proxy.example:3128", "socks5://proxy.example"]) {
    const { opened, warnings } = await choose({ https }, 0);
    assert.deepEqual(opened, ["direct"]);
    assert.match(warnings.join(), /add store\.example to NO_PROXY/);
  }
  assert.deepEqual((await choose({ https: "proxy.example", except: "store.example" }, 0)).warnings, []);
});

test("a store that starts after the first direct attempt does not stay on the proxy", async () => {
  const { route, closed } = await choose({ https: "proxy.example" }, 1);
  assert.deepEqual({ route, closed }, { route: "direct", closed: ["proxy"] });
});

test("a store that only the proxy reaches uses it", async () => {
  const { route, closed } = await choose({ https: "proxy.example" }, Number.POSITIVE_INFINITY);
  assert.deepEqual({ route, closed }, { route: "proxy", closed: [] });
});
