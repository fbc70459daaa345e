import assert from "node:assert/strict";
import { once } from "node:events";
import { Agent, get } from "node:https";
import { test } from "node:test";
import { connect, createServer } from "node:tls";
import { limitClientChains } from "#apps/server/main/client-chains.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { listen } from "#lib/http/listen.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aFront } from "#test/http/front.ts";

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

/** A client certificate below twelve intermediate CAs. */
async function longChain(root: TestAuthority): Promise<{ pems: string[]; key: string }> {
  const pems: string[] = [];
  let issuer = root;
  while (pems.length < 12) {
    issuer = await issuer.intermediate(`CN=ca${pems.length}`);
    pems.unshift(issuer.own.pem);
  }
  const { pem, keyPem: key } = await issuer.issue();
  return { pems: [pem, ...pems], key };
}

for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const)
  test(`mutual ${maxVersion} accepts a longer chain only if each signature leads to the CA`, async () => {
    assert.ok(limitClientChains());
    const root = await TestAuthority.root();
    const [own, foreign] = [await longChain(root), await longChain(await TestAuthority.root())];
    const clientCa = utf8(root.own.pem);
    await using front = await aFront({
      tls: { clientCa, maxVersion, requestClientCertificate: true, requireClientCertificate: true },
    });
    const agent = new Agent({ rejectUnauthorized: false });
    const statusOf = ({ pems, key }: typeof own) =>
      once(
        get(`https://127.0.0.1:${front.port}/v1/a`, { agent, cert: pems.join("\n"), key }),
        "response",
      ).then(
        ([response]) => response.resume().statusCode,
        () => "rejected",
      );
    // The second connection resumes the session of the first.
    assert.deepEqual([await statusOf(own), await statusOf(own)], [200, 200]);
    assert.deepEqual(
      front.requests.map(({ connection }) => connection.clientIntermediates?.length),
      [8, 8],
    );
    for (const at of [1, 6, 13]) {
      const pems = [...foreign.pems.slice(0, at), ...own.pems.slice(at)];
      assert.equal(await statusOf({ ...foreign, pems }), "rejected");
    }
  });
