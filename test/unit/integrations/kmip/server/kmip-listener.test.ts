import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { type TestContext, test } from "node:test";
import type { ConnectionOptions } from "node:tls";
import { clientCheck } from "#apps/server/request/kmip/client-check.ts";
import { writeRequest } from "#integrations/kmip/message/messages.ts";
import { decodeItem } from "#integrations/kmip/message/ttlv.ts";
import { find, OPERATION, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { type KmipLimits, KmipListener } from "#integrations/kmip/server/kmip-listener.ts";
import { createCa, issueCertificate } from "#lib/crypto/own-authority.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { issue } from "#test/certificates/test-authority.ts";
import { KmipConnection } from "#test/kmip/kmip-connection.ts";

const authority = await createCa("keys");
const server = await issueCertificate(authority, { names: ["localhost"], addresses: ["127.0.0.1"] });
const client = await issueCertificate(authority, { names: ["array"], addresses: [] });
const QUERY = writeRequest(4, OPERATION.query, []);
const asIs = async (message: Uint8Array) => message;

interface Started {
  readonly to: ConnectionOptions;
  readonly rejections: string[];
  readonly listener: KmipListener;
}

async function start(
  t: TestContext,
  limits: Partial<KmipLimits> = {},
  respond = asIs,
  trusted?: string[],
): Promise<Started> {
  const rejections: string[] = [];
  const listener = new KmipListener({
    host: "127.0.0.1",
    port: 0,
    tls: { cert: server.certificatePem, key: server.keyPem, ca: authority.certificatePem },
    limits,
    verify: trusted && (await clientCheck(trusted, Date.now)),
    respond,
    rejected: (reason) => rejections.push(reason),
  });
  const port = await listener.listen();
  t.after(() => listener.close(0));
  const to = { port, ca: authority.certificatePem, cert: client.certificatePem, key: client.keyPem };
  return { to, rejections, listener };
}

test("split and coalesced messages are served in order on one connection", async (t) => {
  const { to } = await start(t);
  using connection = await KmipConnection.open(to);
  const second = writeRequest(0, OPERATION.discoverVersions, []);
  connection.socket.write(QUERY.subarray(0, 5));
  connection.socket.write(QUERY.subarray(5, 40));
  connection.socket.write(Buffer.concat([QUERY.subarray(40), second]));
  assert.deepEqual(new Uint8Array(await connection.next()), QUERY);
  assert.deepEqual(new Uint8Array(await connection.next()), second);
});

test("sessions of TLS 1.2 can be resumed, with the client's certificate: Veeam does so", async (t) => {
  const names: string[] = [];
  const { to } = await start(t);
  const old = { ...to, maxVersion: "TLSv1.2" } as const;
  const first = await KmipConnection.open(old);
  const session = first.socket.getSession();
  await first.ask(QUERY);
  first[Symbol.dispose]();
  for (let times = 0; times < 3; times++) {
    using again = await KmipConnection.open({ ...old, ...(session && { session }) });
    names.push(String(again.socket.isSessionReused()));
    assert.deepEqual(new Uint8Array(await again.ask(QUERY)), QUERY);
  }
  assert.deepEqual(names, ["true", "true", "true"]);
});

test("a client without a certificate of its CA is rejected, and the reason is told to the server's log", async (t) => {
  const { to, rejections } = await start(t);
  const stranger = await makeSelfSignedCertificate({ names: ["x"], addresses: [] });
  for (const identity of [{}, { cert: stranger.certificatePem, key: stranger.keyPem }]) {
    const { cert: _, key: __, ...rest } = to;
    const reached = KmipConnection.open({ ...rest, ...identity, maxVersion: "TLSv1.2" });
    await assert.rejects(reached);
  }
  assert.deepEqual(rejections, ["ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE", "DEPTH_ZERO_SELF_SIGNED_CERT"]);
});

test("an oversized message is rejected with a reason, and closes the connection", async (t) => {
  const { to } = await start(t, { messageBytes: 100 });
  using connection = await KmipConnection.open(to);
  const response = decodeItem(await connection.ask(QUERY.subarray(0, 8)));
  assert.match(textOf(find(response, "batchItem"), "resultMessage") ?? "", /at most 100 bytes/);
  await once(connection.socket, "close");
});

test("a slow or silent client loses its connection", async (t) => {
  const { to } = await start(t, { messageMs: 30, idleMs: 60 });
  using slow = await KmipConnection.open(to);
  slow.socket.write(QUERY.subarray(0, 12));
  using silent = await KmipConnection.open(to);
  await Promise.all([slow, silent].map(({ socket }) => once(socket, "close")));
});

test("connections beyond the limit are closed immediately", async (t) => {
  const { to } = await start(t, { connections: 1 });
  using first = await KmipConnection.open(to);
  await assert.rejects(KmipConnection.open(to));
  await first.ask(QUERY);
});

test("a closing listener drains its requests, and accepts no more", async (t) => {
  const asked = Promise.withResolvers<void>();
  const free = Promise.withResolvers<void>();
  const { to, listener } = await start(t, {}, async (message) => {
    asked.resolve();
    await free.promise;
    return message;
  });
  using busy = await KmipConnection.open(to);
  using idle = await KmipConnection.open(to);
  const response = busy.ask(QUERY);
  await asked.promise;
  const closed = listener.close(5000);
  await once(idle.socket, "close");
  await assert.rejects(KmipConnection.open(to));
  free.resolve();
  assert.deepEqual(new Uint8Array(await response), QUERY);
  await closed;
});

test("a connection without a handshake is closed after the timeout", { timeout: 10_000 }, async (t) => {
  const { to } = await start(t, { handshakeMs: 20 });
  await once(connect({ host: "127.0.0.1", port: Number(to.port), signal: t.signal }), "close");
});

test("a connection without a handshake does not delay closing", { timeout: 10_000 }, async (t) => {
  const { to, listener } = await start(t, { handshakeMs: 60_000 });
  await once(connect({ host: "127.0.0.1", port: Number(to.port), signal: t.signal }), "connect");
  // Connections are accepted in order, so the listener now has the silent one.
  using later = await KmipConnection.open(to);
  await later.ask(QUERY);
  await listener.close(60_000);
});

const issued = await issue({ subject: "CN=device" });
const device = { ...issued, certificatePem: issued.pem };
const twin = await makeSelfSignedCertificate({ names: ["device"], addresses: [] });

for (const [what, identity, isServed] of [
  ["the pinned certificate", device, true],
  ["a certificate of the CA", client, true],
  ["another certificate with the same subject", twin, false],
  ["no certificate", undefined, false],
] as const)
  test(`a listener with a pinned certificate ${isServed ? "serves" : "rejects"} a client with ${what}`, async (t) => {
    const { to } = await start(t, {}, asIs, [device.pem, authority.certificatePem]);
    const ask = async () => {
      using connection = await KmipConnection.open({
        ...to,
        cert: identity?.certificatePem,
        key: identity?.keyPem,
      });
      return await connection.ask(QUERY);
    };
    assert.equal(await ask().then(Boolean, () => false), isServed);
  });
