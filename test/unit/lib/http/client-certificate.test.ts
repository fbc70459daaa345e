// The certificate that a client presents, by either protocol: Go's clients speak HTTP/2.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { connect, createSecureServer, type Http2ServerRequest } from "node:http2";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { connect as connectTls, createServer } from "node:tls";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { Connections, peerOf } from "#lib/http/client-connection.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";

test("a client's certificate is seen over HTTP/1.1 and HTTP/2", async () => {
  const { certificatePem: cert, keyPem: key } = await makeSelfSignedCertificate({
    names: ["localhost"],
    addresses: ["127.0.0.1"],
  });
  const seen: (Uint8Array | undefined)[] = [];
  const connections = new Connections({ forwardedFor: undefined, certificateHeader: undefined });
  const server = createSecureServer({
    cert,
    key,
    allowHTTP1: true,
    requestCert: true,
    rejectUnauthorized: false,
  });
  server.on("request", (incoming: Http2ServerRequest, outgoing) => {
    seen.push(connections.of(incoming as unknown as IncomingMessage, []).clientCertificate);
    outgoing.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const options = { cert, key, ca: cert };
  await new Promise((resolve, reject) => {
    const sent = request(origin, { ...options, agent: false }, (response) =>
      response.resume().on("end", resolve),
    );
    sent.on("error", reject).end();
  });
  const session = connect(origin, options);
  await new Promise((resolve, reject) => {
    session.on("error", reject);
    session.request({ ":path": "/" }).resume().on("end", resolve).end();
  });
  await new Promise<void>((resolve) => session.close(resolve));
  await new Promise((resolve) => server.close(resolve));
  const { raw } = new X509Certificate(cert);
  assert.deepEqual(
    seen.map((bytes) => bytes && Buffer.from(bytes).equals(raw)),
    [true, true],
  );
});

for (const maxVersion of ["TLSv1.2", "TLSv1.3"] as const)
  test(`a resumed ${maxVersion} session keeps the client's intermediate CAs`, async () => {
    const issuer = await (await TestAuthority.root()).intermediate("CN=issuer");
    const { pem, keyPem: key } = await issuer.issue();
    const options = { cert: `${pem}\n${issuer.own.pem}`, key, maxVersion, rejectUnauthorized: false };
    const seen: unknown[] = [];
    await using server = createServer({ ...options, requestCert: true }, (socket) => {
      seen.push([socket.isSessionReused(), peerOf(socket).clientIntermediates?.length]);
      socket.end("done");
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const to = { ...options, host: "127.0.0.1", port: (server.address() as AddressInfo).port };
    const first = connectTls(to).resume();
    const [[session]] = await Promise.all([once(first, "session"), once(first, "close")]);
    await once(connectTls({ ...to, session }).resume(), "close");
    assert.deepEqual(seen, [
      [false, 1],
      [true, 1],
    ]);
  });

test("a proxy's header can have the formats of Vault's decoders", async () => {
  const { pem } = await (await TestAuthority.root()).issue();
  const der = new X509Certificate(pem).raw.toString("base64");
  const decoded = (value: string, ...decoders: ("URL" | "PEM" | "BASE64")[]): string => {
    const certificateHeader = {
      name: "x-cert",
      decoders,
      keptWhenNotForwarded: true,
      keptWhenUnauthorized: true,
    };
    const incoming = { socket: { remoteAddress: "127.0.0.1" }, headers: { "x-cert": value } };
    const connections = new Connections({ forwardedFor: undefined, certificateHeader });
    return Buffer.from(connections.of(incoming as never, []).clientCertificate ?? []).toString("base64");
  };
  for (const value of [der, `${der},${der}`, `:${der}:`]) assert.equal(decoded(value, "BASE64"), der);
  assert.equal(decoded(encodeURIComponent(der), "URL", "BASE64"), der);
  assert.equal(decoded(btoa(pem), "BASE64", "PEM"), der);
  assert.equal(decoded(encodeURIComponent(pem).replaceAll("%20", "+"), "URL", "PEM"), der);
  assert.throws(() => decoded(`${der}, ${der}`, "BASE64"), /contains no certificate/);
});

/** The certificate in a header that a proxy in 10.0.0.0/8 may set, as base64. */
function fromHeader(value: string, decoder: "PEM" | "RFC9440", peer = "10.0.0.1", hops = ["203.0.113.7"]) {
  const connections = new Connections({
    forwardedFor: {
      authorizedCidrs: ["10.0.0.0/8"],
      hopSkips: 0,
      rejectsNotAuthorized: false,
      rejectsNotPresent: false,
    },
    certificateHeader: {
      name: "x-cert",
      decoders: [decoder],
      keptWhenNotForwarded: false,
      keptWhenUnauthorized: false,
    },
  });
  const incoming = { socket: { remoteAddress: peer }, headers: { "x-cert": value } };
  const { clientCertificate } = connections.of(incoming as never, hops);
  return clientCertificate && Buffer.from(clientCertificate).toString("base64");
}

test("a certificate header counts only in a request that a trusted proxy has forwarded", () => {
  assert.equal(fromHeader(":AQID:", "RFC9440"), "AQID");
  assert.equal(fromHeader(":AQID:", "RFC9440", "192.0.2.1"), undefined);
  assert.equal(fromHeader(":AQID:", "RFC9440", "10.0.0.1", []), undefined);
});

test("a certificate header in another format is rejected", () => {
  for (const [value, decoder] of [
    ["AQID", "RFC9440"],
    ["AQID", "PEM"],
    ["-----BEGIN PUBLIC KEY-----\nAQID\n-----END PUBLIC KEY-----\n", "PEM"],
  ] as const)
    assert.throws(() => fromHeader(value, decoder), /contains no certificate/, value);
});
