import assert from "node:assert/strict";
import { createServer } from "node:net";
import { test } from "node:test";
import { withPortLocks } from "#apps/server/main/port-lock.ts";
import { assertPortsFree } from "#apps/server/main/process.ts";
import { bindHost } from "#lib/address/host-port.ts";
import { listen } from "#lib/http/listen.ts";
import { canSharePorts } from "#lib/process/platform.ts";
import { freePort } from "#test/server/free-port.ts";

const skip = !(await canSharePorts()) && "this system cannot share ports";

test("a server that starts between another's check and bind does not share its port", { skip }, async (t) => {
  const address = { host: "127.0.0.1", port: await freePort() };
  let second: Promise<void> | undefined;
  await withPortLocks([address.port], async () => {
    second = assert.rejects(
      withPortLocks([address.port], () => assertPortsFree([address])),
      /already in use/,
    );
    await new Promise(setImmediate);
    const server = createServer();
    t.after(() => server.close());
    await listen(server, { ...address, reusePort: true });
  });
  await second;
});

test("only the unspecified IPv6 address may fall back to IPv4", () => {
  for (const host of ["", "::", "::0", "0:0:0:0:0:0:0:0"]) assert.equal(bindHost(host), undefined);
  for (const host of ["::1", "0.0.0.0", "localhost"]) assert.equal(bindHost(host), host);
});
