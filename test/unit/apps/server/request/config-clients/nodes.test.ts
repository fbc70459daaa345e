import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigClients } from "#apps/server/request/config-clients/config-clients.ts";
import { DEFERRED } from "#engines/config/apollo/deferred-response.ts";
import type { Outcome } from "#http-api/write-response.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Request } from "#sdk/logical/request.ts";
import { EVENT_RING_BYTES } from "#storage/shared/event-ring.ts";

const clients = new ConfigClients(
  { memory: { events: new SharedArrayBuffer(EVENT_RING_BYTES) } } as never,
  () => ["https://one:8200/"],
  { apiAddress: "https://one:8200" },
);

async function nodeFor(request: Partial<Request>): Promise<string> {
  const begun = { response: { raw: { contentType: DEFERRED, body: utf8('{"kind":"nodes"}') } } };
  const outcome = await clients.respond(
    { operation: "read", headers: { get: () => undefined, names: () => [] }, ...request } as Request,
    () => begun as Outcome,
  );
  const body = "response" in outcome ? outcome.response?.raw?.body : undefined;
  return JSON.parse(utf8Text(body as Uint8Array))[0].homepageUrl;
}

test("clients go on in the namespace in which they have asked for the nodes", async () => {
  const path = "config/apollo/services/config";
  assert.equal(await nodeFor({ path }), "https://one:8200/v1/config/apollo/");
  for (const request of [{ path: `shop/${path}` }, { path, givenNamespace: "shop" }])
    assert.equal(await nodeFor(request), "https://one:8200/v1/shop/config/apollo/");
});
