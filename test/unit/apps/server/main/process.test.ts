import assert from "node:assert/strict";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { assertPortsFree } from "#apps/server/main/process.ts";

test("a host name and its address cannot share a port, and the check releases it", async () => {
  const { address: host } = await lookup("localhost");
  const probe = createServer().listen(0, host);
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  await assert.rejects(
    assertPortsFree([
      { host: "localhost", port },
      { host, port },
    ]),
    /address already in use \(this node also uses localhost:/,
  );
  await assertPortsFree([{ host, port }]);
});
