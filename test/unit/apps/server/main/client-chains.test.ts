import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { connect, createServer } from "node:tls";
import { limitClientChains } from "#apps/server/main/client-chains.ts";
import { listen } from "#lib/http/listen.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";

// The limit cannot be lifted again, and matches that of every real server.
test("a handshake verifies up to ten intermediate CAs", async () => {
  assert.ok(limitClientChains());
  let issuer = await TestAuthority.root();
  const own = await issuer.issue();
  const trust = { ca: issuer.own.pem, requestCert: true, rejectUnauthorized: false };
  const verified: boolean[] = [];
  await using server = createServer({ cert: own.pem, key: own.keyPem, ...trust }, (socket) => {
    verified.push(socket.authorized);
    socket.end();
  });
  const host = "127.0.0.1";
  const port = await listen(server, { host, port: 0 });
  const chain: string[] = [];
  while (chain.length < 11) {
    issuer = await issuer.intermediate(`CN=ca${chain.length}`);
    if (chain.unshift(issuer.own.pem) < 10) continue;
    const { pem, keyPem: key } = await issuer.issue();
    const cert = [pem, ...chain].join("\n");
    await once(connect({ host, port, cert, key, rejectUnauthorized: false }).resume(), "close");
  }
  assert.deepEqual(verified, [true, false]);
});
