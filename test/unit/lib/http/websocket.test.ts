import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { duplexPair, PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { tunnel } from "#lib/http/tunnel.ts";
import { handleUpgrades } from "#lib/http/upgrade.ts";
import { textFrames } from "#lib/http/websocket.ts";

test("a frame gives its length in 7, 16 or 64 bits (RFC 6455 §5.2)", () => {
  for (const [length, head] of [
    [125, "817d"],
    [126, "817e007e"],
    [65_535, "817effff"],
    [65_536, "817f0000000000010000"],
  ] as const)
    assert.equal(Buffer.from(textFrames(["a".repeat(length)]).subarray(0, -length)).toString("hex"), head);
});

test("a declined upgrade gets its response, and the connection ends", async () => {
  const [server, channel] = [new EventEmitter(), new PassThrough()];
  const upgrade = () => ({ status: 403, contentType: undefined, body: Buffer.from("no") });
  handleUpgrades(server as never, { serves: () => true, upgrade });
  server.emit("upgrade", {}, channel, Buffer.alloc(0));
  assert.match(await text(channel), /^HTTP\/1\.1 403 Forbidden\r\n.*\r\n\r\nno$/s);
});

test("a tunnel carries bytes in both directions, after its own response", async () => {
  const [[client, front], [back, server]] = [duplexPair(), duplexPair()];
  tunnel(back, { headers: {} })(front, Buffer.from("early "));
  client.end("ping");
  server.end("event");
  const [up, down] = await Promise.all([text(server), text(client)]);
  assert.equal(up, "early ping");
  assert.match(down, /^HTTP\/1\.1 101 .*\r\n\r\nevent$/s);
});
