import assert from "node:assert/strict";
import { test } from "node:test";
import { parseHandshake } from "#plugins/program/handshake.ts";

const CERTIFICATE = Buffer.from("certificate").toString("base64").replaceAll("=", "");

test("a plugin says where it listens, and shows its certificate without padding", () => {
  const found = parseHandshake(`1|5|unix|/tmp/p|grpc|${CERTIFICATE}\n`, "backend");
  assert.deepEqual([found.protocol, found.address], ["5", "/tmp/p"]);
  assert.match(found.certificatePem, /^-----BEGIN CERTIFICATE-----\nY2VydGlmaWNhdGU=\n/);
});

for (const [line, reason] of [
  ["hello", /it is not a Vault plugin: it printed "hello"/],
  [`1|4|unix|/tmp/p|grpc|${CERTIFICATE}`, /protocol version 4 over grpc, which is not supported: rebuild it/],
  [`1|5|tcp|127.0.0.1:1|grpc|${CERTIFICATE}`, /it listens on tcp/],
  ["1|5|unix|/tmp/p|grpc", /it did not send a certificate/],
] as const) {
  test(`rejected: ${line.slice(0, 30)}`, () => {
    assert.throws(() => parseHandshake(line, "backend"), reason);
  });
}
