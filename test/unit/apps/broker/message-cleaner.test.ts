import assert from "node:assert/strict";
import type { Transform } from "node:stream";
import { test } from "node:test";
import { formsOf } from "#apps/broker/credentials/credential-forms.ts";
import {
  awsEventCleaner,
  grpcCleaner,
  hasGrpcFraming,
  webSocketCleaner,
} from "#apps/broker/credentials/message-cleaner.ts";
import { ResponseCleaner } from "#apps/broker/credentials/response-cleaner.ts";
import { SECRET } from "#test/broker/fake-broker-cluster.ts";

const cleaner = new ResponseCleaner(formsOf(SECRET, ""));
const REDACTED = "*".repeat(SECRET.length);
const [TEXT, PONG, FIRST, LAST] = [0x81, 0x8a, 0x01, 0x80];

const frame = (first: number, text: string) => Buffer.from([first, text.length, ...Buffer.from(text)]);

function grpc(text: string): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(5), Buffer.from(text)]);
  bytes.writeUInt32BE(text.length, 1);
  return bytes;
}

/** What the client receives while the stream stays open. */
function delivered(stream: Transform, bytes: Buffer, chunkBytes: number): Buffer {
  const output: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    stream.write(bytes.subarray(at, at + chunkBytes));
    for (let chunk = stream.read(); chunk; chunk = stream.read()) output.push(chunk);
  }
  return Buffer.concat(output);
}

for (const [name, newStream, encode] of [
  ["WebSocket message", webSocketCleaner, (text: string) => frame(TEXT, text)],
  ["WebSocket pong", webSocketCleaner, (text: string) => frame(PONG, text)],
  ["gRPC message", grpcCleaner, grpc],
] as const)
  test(`a ${name} is redacted and delivered at once, even if it ends like a credential`, () => {
    for (const chunkBytes of [1, 3, 1000]) {
      const stream = newStream(cleaner);
      for (let length = 0; length < SECRET.length; length++) {
        const bytes = encode(SECRET.slice(0, length));
        assert.deepEqual(delivered(stream, bytes, chunkBytes), bytes);
      }
      const twice = (text: string) => Buffer.concat([encode(text), encode(text)]);
      assert.deepEqual(delivered(stream, twice(SECRET), chunkBytes), twice(REDACTED));
    }
  });

test("a credential is redacted across WebSocket fragments, and a pong between them does not wait", () => {
  const stream = webSocketCleaner(cleaner);
  const start = Buffer.concat([frame(FIRST, SECRET.slice(0, 9)), frame(PONG, "x")]);
  assert.deepEqual(delivered(stream, start, 1), frame(PONG, "x"));
  assert.deepEqual(delivered(stream, frame(LAST, SECRET.slice(9)), 1), frame(TEXT, REDACTED));
});

test("a large message is redacted without being held in memory", () => {
  const [stream, bytes] = [grpcCleaner(cleaner), grpc(SECRET.repeat(30_000))];
  const start = delivered(stream, bytes.subarray(0, -1), 16_001);
  assert.ok(start.length > bytes.length - 513 * 1024);
  const all = Buffer.concat([start, delivered(stream, bytes.subarray(-1), 1)]);
  assert.ok(all.equals(grpc(REDACTED.repeat(30_000))));
});

test("invalid framing aborts the stream", async () => {
  for (const [newStream, bytes] of [
    [grpcCleaner, Buffer.from(SECRET)],
    [webSocketCleaner, frame(LAST, "no first fragment")],
    [webSocketCleaner, frame(TEXT | 0x40, "compressed")],
    [webSocketCleaner, Buffer.from([TEXT, 0x80, 1, 2, 3, 4])],
  ] as const)
    await assert.rejects(newStream(cleaner).end(bytes).toArray(), /gRPC|WebSocket/);
});

test("only binary gRPC content types are framed", () => {
  const framed = ["grpc", "grpc+proto", "grpc-web+proto", "connect+json"];
  const types = [...framed, "grpc-web-text", "json"];
  assert.deepEqual(
    types.filter((type) => hasGrpcFraming(`application/${type}`)),
    framed,
  );
});

test("an AWS event is redacted and delivered at once, even if it ends like a credential", () => {
  const event = (text: string) => Buffer.from([0, 0, 0, text.length + 4, ...Buffer.from(text)]);
  for (const chunkBytes of [1, 100])
    assert.deepEqual(
      delivered(awsEventCleaner(cleaner), event(`${SECRET} ghp_`), chunkBytes),
      event(`${REDACTED} ghp_`),
    );
});

test("a reflected length that ends a message inside the credential does not reveal its start", () => {
  const start = SECRET.slice(0, -3);
  const reflected = Buffer.concat([grpc(start), Buffer.from(SECRET.slice(-3))]);
  assert.deepEqual(delivered(grpcCleaner(cleaner), reflected, 100), grpc("*".repeat(start.length)));
});
