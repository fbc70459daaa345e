import assert from "node:assert/strict";
import { once } from "node:events";
import { Agent, get } from "node:https";
import { test } from "node:test";
import { connect, createServer } from "node:tls";
import { limitClientChains } from "#apps/server/main/client-chains.ts";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { listen } from "#lib/http/listen.ts";
import { Extension, TestAuthority, type Wanted } from "#test/certificates/test-authority.ts";
import { aFront } from "#test/http/front.ts";

// The limit cannot be lifted again, and matches that of every real server.
const isLimited = limitClientChains();
const skip = !isLimited && process.platform !== "linux" && "this build of Node does not export OpenSSL";

test("a handshake verifies up to ten intermediate CAs", { skip }, async () => {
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

/** A client certificate below `depth` intermediate CAs. */
async function longChain(
  root: TestAuthority,
  depth = 12,
  wanted: Wanted = {},
): Promise<{ pems: string[]; key: string }> {
  const pems: string[] = [];
  let issuer = root;
  while (pems.length < depth) {
    issuer = await issuer.intermediate(`CN=ca${pems.length}`);
    pems.unshift(issuer.own.pem);
  }
  const { pem, keyPem: key } = await issuer.issue(wanted);
  return { pems: [pem, ...pems], key };
}

for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const)
  test(`mutual ${maxVersion} accepts a longer chain only if each signature leads to the CA`, async () => {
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

test("padding never admits a certificate that the handshake rejects", async () => {
  const root = await TestAuthority.root();
  const issuer = await TestAuthority.root("CN=issuer");
  const crossSigned = await root.issue({ subject: "CN=issuer", isCa: true, keys: issuer.own.keys });
  // Only OpenSSL knows this way to distrust a CA: `openssl x509 -addreject clientAuth`.
  const distrusted = concatBytes(root.own.der, Uint8Array.fromHex("300ca00a06082b06010505070302"));
  const { pem, keyPem: key } = await issuer.issue();
  assert.ok(await admits(root.own.pem, { pems: [pem, crossSigned.pem], key }));
  const unrelated = (await longChain(root)).pems;
  for (const padding of [[], unrelated, unrelated.map(() => issuer.own.pem)]) {
    const pems = [pem, ...padding, crossSigned.pem];
    assert.equal(await admits(pemOf("TRUSTED CERTIFICATE", distrusted), { pems, key }), false);
  }
});

test("the shortest chain that exceeds the handshake's depth is accepted", async () => {
  const root = await TestAuthority.root();
  assert.ok(await admits(root.own.pem, await longChain(root, 11)));
});

test("a long chain does not excuse a key that is only for encryption", async () => {
  const root = await TestAuthority.root();
  const keyEncipherment = new Extension("2.5.29.15", true, Uint8Array.of(3, 2, 5, 0x20));
  assert.equal(
    await admits(root.own.pem, await longChain(root, 11, { extensions: [keyEncipherment] })),
    false,
  );
});

async function admits(caPem: string, { pems, key }: { pems: string[]; key: string }): Promise<boolean> {
  await using front = await aFront({
    tls: { clientCa: utf8(caPem), requestClientCertificate: true, requireClientCertificate: true },
  });
  const options = { agent: false, rejectUnauthorized: false, cert: pems.join("\n"), key };
  return await once(get(`https://127.0.0.1:${front.port}/v1/a`, options), "response").then(
    ([response]) => response.resume().statusCode === 200,
    () => false,
  );
}
