// The seal with Coffer's own engine as the server that keeps its key.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { item } from "#integrations/kmip/message/vocabulary.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { KMIP, openKmipSeal } from "#seals/kmip/kmip-seal.ts";
import type { KmipSettings } from "#seals/kmip/kmip-settings.ts";
import { aKmipServer, type KmipServer } from "#test/kmip/kmip-server.ts";
import { ask, derOf, done, enumerated, id, ROLE } from "#test/kmip/kmip-stage.ts";
import { nonceOfEnvelope } from "#test/nonce-of-envelope.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

const server = await aKmipServer();
const other = await aKmipServer();
after(async () => {
  await server[Symbol.asyncDispose]();
  await other[Symbol.asyncDispose]();
});
const KEY = "autounseal";
await importKey(server, KEY, 1);
await importKey(server, "next", 2);
await importKey(other, KEY, 3);

async function importKey({ core, certificate }: KmipServer, name: string, byte: number): Promise<void> {
  const body = item.structure(
    "symmetricKey",
    item.structure(
      "keyBlock",
      item.enumeration("keyFormatType", 1),
      item.structure("keyValue", item.bytes("keyMaterial", keyOf(byte))),
      item.enumeration("cryptographicAlgorithm", 3),
      item.integer("cryptographicLength", 256),
    ),
  );
  await ask({ core, certificate: derOf(certificate) }, "import", [id(name), enumerated("State", 2), body]);
}

function keyOf(byte: number): Uint8Array {
  return new Uint8Array(32).fill(byte);
}

function settingsFor({ port, ca, certificate, key }: KmipServer, keyId = KEY): KmipSettings {
  const tls = { caBytes: utf8(ca), certificateBytes: utf8(certificate), keyBytes: utf8(key) };
  return { endpoint: { host: "localhost", port }, keyId, timeoutMs: 5000, tls, ciphers: undefined };
}

runSealContract({
  ...KMIP,
  open: async () => openKmipSeal(settingsFor(server)),
  openWithOtherKey: async () => openKmipSeal(settingsFor(other)),
  openAfterRotation: async () => {
    const seal = openKmipSeal(settingsFor(server, "next"));
    await seal.checkHealth();
    return seal;
  },
  cutOff: () => {
    server.isSilent = true;
    return () => {
      server.isSilent = false;
    };
  },
  nonceOf: (blob) => nonceOfEnvelope(blob, "kmip"),
  keyBytes: [utf8(server.key), keyOf(1)],
});

test("a key that is gone, or not active, is named by the server's own words", async () => {
  const seal = openKmipSeal(settingsFor(server, "nobody"));
  const outcome = await seal.wrap(Secret.ofText("the root key"), "root-key");
  assert.ok(outcome.kind === "unreachable");
  assert.match(outcome.reason, /no such object/);
});

test("a server that cannot be reached is named", async () => {
  const gone = await aKmipServer();
  await gone[Symbol.asyncDispose]();
  const outcome = await openKmipSeal(settingsFor(gone)).wrap(Secret.ofText("the root key"), "root-key");
  assert.ok(outcome.kind === "unreachable");
  assert.match(outcome.reason, new RegExp(`the KMIP server at localhost:${gone.port}: `));
});

test("after a rejection, the seal connects with the certificate that replaced a revoked one", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-kmip-seal-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "client.pem");
  const { certificate, private_key, serial_number } = await done(
    server.core.post(`${ROLE}/credential/generate`),
  );
  await done(server.core.post(`${ROLE}/credential/revoke`, { serial_number: String(serial_number) }));
  writeFileSync(file, `${private_key}\n${certificate}`);
  const tls = { caBytes: utf8(server.ca), certificateFile: file, keyFile: file };
  const seal = openKmipSeal({ ...settingsFor(server), tls });
  t.after(() => seal.close());
  const before = await seal.checkHealth();
  writeFileSync(file, `${server.key}\n${server.certificate}`);
  assert.deepEqual([before.healthy, (await seal.checkHealth()).healthy], [false, true]);
});

test("a reload does not fail a request in flight", async (t) => {
  const seal = openKmipSeal(settingsFor(server));
  t.after(() => seal.close());
  server.onRequest = () => {
    server.onRequest = undefined;
    seal.reload(settingsFor(server));
  };
  assert.deepEqual(await seal.checkHealth(), { healthy: true });
});
