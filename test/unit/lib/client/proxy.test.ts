import assert from "node:assert/strict";
import { test } from "node:test";
import { proxyFor } from "#lib/client/proxy.ts";
import { parseServerAddress } from "#lib/client/server-address.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { startStalledProxy } from "#test/fakes/stalled-proxy.ts";

const proxy = "http://proxy.example:3128";

function isDirect(address: string, except: string): boolean {
  return proxyFor(parseServerAddress(address), { http: proxy, https: proxy, except }) === undefined;
}

test("NO_PROXY names hosts as Go's programs read it", () => {
  const entries: [entry: string, direct: string[], proxied: string[]][] = [
    [
      "corp.example",
      ["corp.example", "vault.corp.example", "VAULT.Corp.Example"],
      ["mycorp.example", "example"],
    ],
    [".corp.example", ["vault.corp.example"], ["corp.example"]],
    ["*.corp.example", ["a.vault.corp.example"], ["corp.example"]],
    [
      "vault.example:8200",
      ["vault.example:8200", "a.vault.example:8200"],
      ["vault.example:8201", "vault.example"],
    ],
    ["vault.example:443", ["vault.example"], ["vault.example:8200"]],
    ["10.0.0.0/8", ["10.1.2.3:8200"], ["11.1.2.3", "ten.example"]],
    ["192.0.2.7", ["192.0.2.7:8200"], ["192.0.2.70"]],
    ["192.0.2.7:8200", ["192.0.2.7:8200"], ["192.0.2.7:8201"]],
    ["2001:db8::/32", ["[2001:db8::1]:8200"], ["[2001:db9::1]:8200"]],
    ["2001:db8::1", ["[2001:db8:0::1]"], ["[2001:db8::2]"]],
    ["[2001:db8::1]:8200", ["[2001:db8::1]:8200"], ["[2001:db8::1]:8201"]],
    ["*", ["vault.example", "192.0.2.7"], []],
    ["a.example, ,b.example ,", ["a.example", "b.example"], ["c.example"]],
    ["grüße.example", ["vault.grüße.example"], ["vault.example"]],
    ["", [], ["vault.example"]],
  ];
  for (const [entry, direct, proxied] of entries) {
    for (const host of direct) assert.equal(isDirect(`https://${host}`, entry), true, `${entry}: ${host}`);
    for (const host of proxied) assert.equal(isDirect(`https://${host}`, entry), false, `${entry}: ${host}`);
  }
});

test("this machine is reached directly, unless the proxy is for every request", () => {
  for (const host of ["localhost:8200", "127.0.0.1", "127.1.2.3:8200", "[::1]:8200"]) {
    assert.equal(isDirect(`http://${host}`, ""), true, host);
    assert.equal(proxyFor(parseServerAddress(`http://${host}`), { http: proxy }), proxy, host);
  }
  assert.equal(proxyFor(parseServerAddress("unix:///run/vault.sock"), { http: proxy }), undefined);
});

test("each scheme has its proxy; an address without a scheme is http, one that cannot be used is rejected", () => {
  const secure = parseServerAddress("https://vault.example");
  assert.equal(proxyFor(secure, { http: proxy }), undefined);
  assert.equal(proxyFor(secure, { https: "proxy.example:3128" }), proxy);
  assert.throws(
    () => proxyFor(secure, { https: "socks5://user:hunter2@proxy.example" }),
    /^Error: the proxy's address \(socks5:\/\/…\) is not valid: write it as http:\/\/host:port$/,
  );
});

function clientBehind(url: string, timeoutMs = 0): VaultClient {
  return new VaultClient({ address: "https://vault.invalid", proxy: { https: url }, retries: 0, timeoutMs });
}

for (const [stage, reply] of Object.entries({
  CONNECT: "",
  "the TLS handshake": "HTTP/1.1 200 OK\r\n\r\n",
})) {
  test(`the timeout applies while a proxy stalls ${stage}`, async () => {
    using stalled = await startStalledProxy(reply);
    using client = clientBehind(stalled.url, 200);
    await assert.rejects(client.read("a"), /time limit/);
  });
}

test("closing the client aborts a pending tunnel", async () => {
  using stalled = await startStalledProxy();
  const client = clientBehind(stalled.url);
  void stalled.requested.then(() => client.close());
  await assert.rejects(client.read("a"), /tunnel was aborted/);
});

test("closes a tunnel that the proxy rejects", async () => {
  using stalled = await startStalledProxy("HTTP/1.1 403 Forbidden\r\n\r\n");
  using client = clientBehind(stalled.url);
  await assert.rejects(client.read("a"), /403/);
  await stalled.closed;
});
