// Who trusts an authority need not have its root: Go's programs and curl accept an intermediate as the end of a chain, so a
// file with one must work wherever Coffer takes authorities.
import assert from "node:assert/strict";
import { once } from "node:events";
import { after, test } from "node:test";
import { connect, getCACertificates, setDefaultCACertificates } from "node:tls";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { trustAnchors, trustOnly } from "#lib/base/trust-anchors.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aFront } from "#test/http/front.ts";

const root = await TestAuthority.root();
const intermediate = await root.intermediate("CN=intermediate");
const stranger = await TestAuthority.root();
const caPem = intermediate.own.pem;
const server = await intermediate.issue({ names: [{ type: "ip", value: "127.0.0.1" }] });
const pair = { certificate: Buffer.from(server.pem), privateKey: Buffer.from(server.keyPem) };
const front = await aFront({ tls: pair });
after(() => front[Symbol.asyncDispose]());
const address = `https://127.0.0.1:${front.port}`;

test("the client trusts it", async () => {
  using client = new VaultClient({ address, retries: 0, tls: { caBytes: Buffer.from(caPem) } });
  assert.ok(await client.read("a"));
  using doubting = new VaultClient({ address, retries: 0, tls: { caBytes: Buffer.from(stranger.own.pem) } });
  await assert.rejects(doubting.read("a"), /x509: certificate signed by unknown authority/);
});

test("so do the ways out of engines and auth methods", async () => {
  const egress = new MountEgress();
  assert.equal((await egress.request({ method: "GET", url: `${address}/v1/a`, caPem })).status, 200);
  const place = { host: "127.0.0.1", port: front.port };
  const socket = egress.openSocket({ ...place, tls: { caPem, isUnverified: false } });
  await once(socket as never, "secureConnect");
  egress.close();
});

test("the server's own certificate suffices too, as for Vault's program", async () => {
  const own = server.pem;
  using client = new VaultClient({ address, retries: 0, tls: { caBytes: Buffer.from(own) } });
  assert.ok(await client.read("a"));
  const socket = connect({ host: "127.0.0.1", port: front.port, ...trustOnly(own) });
  await once(socket, "secureConnect");
  socket.destroy();
});

/** @returns the status line for a client with a certificate of `authority`; "" if it is rejected */
async function statusFor(authority: TestAuthority, port: number): Promise<string> {
  const { pem: cert, keyPem: key } = await authority.issue();
  const socket = connect({ host: "127.0.0.1", port, ca: trustAnchors(caPem), cert, key });
  socket.write("GET /v1/a HTTP/1.1\r\nHost: vault\r\nConnection: close\r\n\r\n");
  let response = "";
  socket.on("data", (bytes) => (response += bytes));
  await new Promise((resolve) => socket.once("error", resolve).once("close", resolve));
  return response.split("\r\n", 1)[0] ?? "";
}

test("a listener trusts it to certify clients, and no other authority", async () => {
  const clientCa = Buffer.from(`Müller's authority\n${caPem}`, "latin1");
  await using strict = await aFront({ tls: { ...pair, clientCa, requireClientCertificate: true } });
  assert.equal(await statusFor(intermediate, strict.port), "HTTP/1.1 200 OK");
  assert.doesNotMatch(await statusFor(stranger, strict.port), /200/);
});

function asPublicCas(...pems: string[]): Disposable {
  const before = getCACertificates("default");
  setDefaultCACertificates(pems);
  return { [Symbol.dispose]: () => setDefaultCACertificates(before) };
}

test("a listener with an empty client CA file rejects certificates of public CAs", async () => {
  using _public = asPublicCas(stranger.own.pem);
  const clientCa = Buffer.alloc(0);
  await using strict = await aFront({ tls: { ...pair, clientCa, requireClientCertificate: true } });
  assert.equal(await statusFor(stranger, strict.port), "");
});

test("a client with an empty CA file rejects certificates of public CAs", async (t) => {
  using _public = asPublicCas(root.own.pem, caPem);
  const socket = connect({ host: "127.0.0.1", port: front.port, ...trustOnly("") });
  t.after(() => socket.destroy());
  await assert.rejects(once(socket, "secureConnect"), /unable to/);
});

test("a corrupt certificate does not hide the later CAs of a bundle", async () => {
  const corrupt = stranger.own.pem.split("\n").toSpliced(2, 1).join("\n");
  const clientCa = Buffer.from(`${corrupt}\n${caPem}`);
  await using strict = await aFront({ tls: { ...pair, clientCa, requireClientCertificate: true } });
  assert.equal(await statusFor(intermediate, strict.port), "HTTP/1.1 200 OK");
});

test("a bundle can mix plain certificates with those that have trust settings", async () => {
  const caBytes = Buffer.from(trustAnchors(caPem).join("") + stranger.own.pem);
  using client = new VaultClient({ address, retries: 0, tls: { caBytes } });
  assert.ok(await client.read("a"));
});
