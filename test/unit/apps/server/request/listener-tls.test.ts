// Which certificate a listener serves, and which clients it admits, after its files change.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { connect } from "node:tls";
import { ListenerTls } from "#apps/server/request/listener-tls.ts";
import { ofChain } from "#core/verification/conditions/node-rules.ts";
import { Listener } from "#lib/http/listener.ts";
import { readTlsFiles } from "#lib/http/tls-options.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const ca = await TestAuthority.root("CN=clients");
const otherCa = await TestAuthority.root("CN=others");
const client = await ca.issue();
const first = await ca.issue();
const RENEWED_END_MS = Date.UTC(2099, 0);
const renewed = await ca.issue({ notAfter: new Date(RENEWED_END_MS) });

/** @param whileStarting runs after the server has read the files, and before the thread starts */
async function mutualTls(
  t: TestContext,
  whileStarting: (files: { certFile: string }) => void = () => {},
  { isWatched = true } = {},
) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-tls-"));
  const write = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const config = {
    certFile: write("tls.crt", first.pem),
    keyFile: write("tls.key", first.keyPem),
    clientCaFile: write("ca.crt", ca.own.pem),
    clientCertificates: "required",
    reloadIntervalMs: isWatched ? 5 : undefined,
    minVersion: "TLSv1.2",
    maxVersion: "TLSv1.3",
    keyPassphraseFile: undefined,
    ciphers: undefined,
    keyExchangeGroups: undefined,
    issuer: undefined,
  } as const;
  const served = readTlsFiles(config);
  whileStarting(config);
  const timeouts = { readHeaderTimeoutMs: 60_000, readTimeoutMs: 60_000, idleTimeoutMs: 60_000 };
  const listener = new Listener(
    { fetch: () => new Response() },
    { host: "127.0.0.1", port: 0, tls: served, ...timeouts },
  );
  const logger = recordingLogger();
  const tls = new ListenerTls(config, served, { listener, logger });
  const port = await listener.listen();
  t.after(async () => {
    tls.close();
    await listener.close(0);
    rmSync(folder, { recursive: true });
  });
  const logged = (pattern: RegExp) =>
    until(String(pattern), () => logger.lines.find((line) => pattern.test(JSON.stringify(line))));
  const renew = (): void => {
    write("tls.crt", renewed.pem);
    write("tls.key", renewed.keyPem);
  };
  return { config, tls, logged, renew, admitsClient: () => admitsClient(port) };
}

async function admitsClient(port: number): Promise<boolean> {
  const identity = { cert: client.pem, key: client.keyPem };
  const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false, ...identity });
  let response = "";
  socket.on("data", (bytes) => {
    response += bytes;
  });
  socket.write("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  await once(socket, "close").catch(() => socket.destroy());
  return response.startsWith("HTTP/1.1 200");
}

for (const [what, content] of [
  ["an empty", ""],
  ["a commented-out", "# no CAs\n"],
  ["a corrupt", ca.own.pem.split("\n").toSpliced(2, 1).join("\n")],
] as const)
  test(`SIGHUP with ${what} client CA file removes all CAs`, async (t) => {
    const { config, tls, admitsClient } = await mutualTls(t);
    writeFileSync(config.clientCaFile, content);
    tls.reload(config);
    assert.equal(await admitsClient(), false);
  });

test("a client CA file that is completed after SIGHUP is loaded", async (t) => {
  const { config, tls, admitsClient } = await mutualTls(t);
  writeFileSync(config.clientCaFile, "");
  tls.reload(config);
  writeFileSync(config.clientCaFile, ca.own.pem);
  await until("the client is admitted", admitsClient);
});

test("an automatic reload keeps the CAs of an emptied file, and logs how to remove them", async (t) => {
  const { config, logged, admitsClient } = await mutualTls(t);
  writeFileSync(config.clientCaFile, "");
  await logged(/to remove all client CAs, send SIGHUP/);
  assert.equal(await admitsClient(), true);
});

test("an unusable key does not block the removal of a CA", async (t) => {
  const { config, tls, admitsClient } = await mutualTls(t);
  writeFileSync(config.keyFile, "");
  writeFileSync(config.clientCaFile, otherCa.own.pem);
  assert.throws(() => tls.reload(config), /tls\.key/);
  assert.equal(await admitsClient(), false);
});

test("a missing client CA file does not block a renewal", async (t) => {
  const { config, tls, renew } = await mutualTls(t);
  rmSync(config.clientCaFile);
  renew();
  await until("the renewal", () => tls.validity.endMs === RENEWED_END_MS);
});

test("after a reload that turns off mTLS, the listener keeps its CAs without their file", async (t) => {
  const { config, tls, admitsClient } = await mutualTls(t);
  rmSync(config.clientCaFile);
  tls.reload({ ...config, clientCertificates: "optional", clientCaFile: undefined });
  assert.equal(await admitsClient(), true);
});

test("a reload that adds a check interval, as tls_issuer does, follows renewals", async (t) => {
  const { config, tls, renew } = await mutualTls(t, undefined, { isWatched: false });
  tls.reload({ ...config, reloadIntervalMs: 5 });
  renew();
  await until("the renewal", () => tls.validity.endMs === RENEWED_END_MS);
});

test("a thread that starts in the middle of a renewal loads the certificate when it is complete", async (t) => {
  const { tls, renew } = await mutualTls(t, ({ certFile }) => writeFileSync(certFile, renewed.pem));
  renew();
  await until("the renewal", () => tls.validity.endMs === RENEWED_END_MS);
});

test("an expired CA in the chain is a condition, and leaves the listener's own expiration time", async (t) => {
  const expired = await ca.issue({ notBefore: new Date(1000), notAfter: new Date(2000) });
  const { config, tls } = await mutualTls(t, () => {}, { isWatched: false });
  writeFileSync(config.certFile, `${renewed.pem}\n${expired.pem}`);
  writeFileSync(config.keyFile, renewed.keyPem);
  tls.reload(config);
  assert.equal(tls.validity.endMs, RENEWED_END_MS);
  const [found] = ofChain("a", tls.validity.chain, Date.now());
  assert.match(`${found?.severity} ${found?.cause}`, /^fail .* a CA in the chain .* has expired/);
});
