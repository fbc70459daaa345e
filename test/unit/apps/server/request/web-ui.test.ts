// Which nodes the web UI may ask, and which of them may get a token.
import assert from "node:assert/strict";
import { test } from "node:test";
import { UiNodes, WebUi } from "#apps/server/request/web-ui.ts";
import type { Exchange } from "#lib/http/exchange.ts";

test("the page may ask other nodes, and gives tokens to members alone; a sealed node knows none", () => {
  let members: readonly string[] | undefined = ["https://b:8200", "https://a:8200/", "", "javascript:0"];
  const nodes = new UiNodes({
    otherNodes: ["https://b:8200/x", "http://10.0.0.9:8200", "https://a:8200"],
    members: () => members,
    apiAddress: "https://a:8200",
  });
  const respond = () => JSON.parse(new TextDecoder().decode(nodes.response));
  const both = ["https://b:8200", "http://10.0.0.9:8200"];
  assert.deepEqual(respond(), { nodes: both, members: ["https://b:8200"], self: "https://a:8200" });
  members = undefined;
  assert.deepEqual(respond(), { nodes: both });
});

test("a listener that tells strangers no addresses names no nodes to the page", async () => {
  const page = new WebUi({
    otherNodes: ["http://10.0.0.9:8200"],
    members: () => [],
    apiAddress: "http://127.0.0.1:8200",
    addedHeaders: () => ({}),
  });
  const asked = { incoming: { method: "GET", url: "/ui/nodes.json", headers: {} } } as unknown as Exchange;
  const told = async (hidesNodes: boolean) => {
    const response = await page.routes(hidesNodes).at(-1)?.[1](asked);
    const policy = String(response?.headers?.["Content-Security-Policy"]);
    return [new TextDecoder().decode(response?.body as Uint8Array), policy.includes("10.0.0.9")];
  };
  assert.deepEqual(await told(false), [
    '{"nodes":["http://10.0.0.9:8200"],"members":[],"self":"http://127.0.0.1:8200"}',
    true,
  ]);
  assert.deepEqual(await told(true), ["{}", false]);
});
