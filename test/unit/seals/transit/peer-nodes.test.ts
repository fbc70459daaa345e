// The transit seal uses a proxy only for a peer with TLS that does not respond directly.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { PeerNodes } from "#seals/transit/peer-nodes.ts";
import type { TransitSettings } from "#seals/transit/transit-settings.ts";

function nodesAt(address: string, proxy: string): PeerNodes {
  return new PeerNodes({ address, tls: {} } as TransitSettings, { http: proxy, https: proxy });
}

for (const [scheme, expected] of Object.entries({ https: ["CONNECT 127.0.0.1:1"], http: [] }))
  test(`an unreachable ${scheme} peer causes ${expected.length} requests to the proxy`, async () => {
    const seen: string[] = [];
    await using proxy = createServer((socket) =>
      socket.once("data", (data) => {
        seen.push(String(data).split(" ", 2).join(" "));
        socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
      }),
    ).listen(0, "127.0.0.1");
    await once(proxy, "listening");
    const nodes = nodesAt(`${scheme}://127.0.0.1:1`, `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    await assert.rejects(nodes.call((client) => client.read("sys/health")));
    nodes.close();
    assert.deepEqual(seen, expected);
  });

test("after a rejection through the proxy, the next request is direct again", async () => {
  const nodes = nodesAt("https://127.0.0.1:1", "127.0.0.1:1");
  const direct = await nodes.call(async (client) => client);
  const fail = async (client: VaultClient): Promise<void> => {
    throw client === direct ? Object.create(TransportError.prototype) : new Error("blocked");
  };
  await assert.rejects(nodes.call(fail), /blocked/);
  assert.equal(await nodes.call(async (client) => client), direct);
  nodes.close();
});
