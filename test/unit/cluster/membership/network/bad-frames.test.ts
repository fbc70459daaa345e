// Anybody who reaches the port between nodes may send these inputs, with a stranger's certificate or with a member's
// own. The ids are those of test/security/bad-inputs.md. Each ends its own stream or connection; other members do not notice.
import assert from "node:assert/strict";
import { type ClientHttp2Session, connect, constants } from "node:http2";
import { afterEach, test } from "node:test";
import { gzipSync } from "node:zlib";
import { dialPinned } from "#cluster/membership/network/pinned-dial.ts";
import { encodeBatch, encodeGreeting } from "#raft/grpc/codec/frame-codec.ts";
import { LANE_PATHS } from "#raft/grpc/lanes.ts";
import { nodeCertificate } from "#test/cluster/node-certificate.ts";
import {
  arrives,
  connected,
  heartbeat,
  IDS,
  know,
  NOTE,
  nodes,
  type PeerNode,
} from "#test/cluster/peer-node.ts";

const MIB = 1024 * 1024;
/** The names of gRPC's statuses. */
const [INVALID_ARGUMENT, RESOURCE_EXHAUSTED, FAILED_PRECONDITION, UNIMPLEMENTED] = [3, 8, 9, 12];

const sessions: ClientHttp2Session[] = [];
afterEach(() => {
  for (const session of sessions.splice(0)) session.destroy();
});

/** Nodes 1 and 3 talk; node 2 is a member that is in another's hands. */
async function scene(t: Parameters<typeof nodes>[0]): Promise<[PeerNode, PeerNode, PeerNode]> {
  const all = (await nodes(t, 3)) as [PeerNode, PeerNode, PeerNode];
  const [first, second, third] = all;
  await second.network.close();
  know(1, all, [first, third]);
  await connected([first, third]);
  return all;
}

async function sessionWith(target: PeerNode, credentials = target.credentials): Promise<ClientHttp2Session> {
  const pins = [target.credentials.pin];
  const dial = { credentials, timeoutMs: 3000, wallMs: Date.now() };
  const socket = await dialPinned({ host: "127.0.0.1", port: target.port, pins }, dial);
  const session = connect("https://peer", { createConnection: () => socket });
  session.on("error", () => {});
  sessions.push(session);
  return session;
}

function streamOf(session: ClientHttp2Session, headers: Record<string, string> = {}) {
  const stream = session.request({
    [constants.HTTP2_HEADER_METHOD]: "POST",
    [constants.HTTP2_HEADER_PATH]: LANE_PATHS.messages,
    [constants.HTTP2_HEADER_CONTENT_TYPE]: "application/grpc",
    [constants.HTTP2_HEADER_TE]: "trailers",
    ...headers,
  });
  stream.on("error", () => {});
  return stream;
}

/** A message in gRPC's frame: compressed(1) length(4). */
function framed(message: Uint8Array, { compressed = 0, length = message.length } = {}): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt8(compressed, 0);
  head.writeUInt32BE(length, 1);
  return Buffer.concat([head, message]);
}

/** The status with which the stream ends; -1 when it is reset. */
function respondTo(session: ClientHttp2Session, bytes: Uint8Array, headers = {}): Promise<number> {
  const stream = streamOf(session, headers);
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error("the stream stays open")), 10_000);
    const ended = (status: unknown): void => {
      if (status === undefined) return;
      clearTimeout(late);
      resolve(Number(status));
    };
    stream.on("response", (response) => ended(response["grpc-status"]));
    stream.on("trailers", (response) => ended(response["grpc-status"]));
    stream.on("close", () => ended(-1));
    stream.resume();
    stream.write(bytes);
  });
}

const greeting = (from: number, to: number) => {
  const facts = {
    nodeId: "x",
    site: "",
    apiAddr: "",
    hostname: "",
    version: "",
    isSealed: false,
    featureLevel: 1,
  };
  const contact = { clusterAddr: "", forwardingAddr: "", pins: [], members: undefined };
  return encodeGreeting({ ...IDS, from, to, process: 1 }, { ...facts, ...contact });
};

test("R2: a certificate that is no member's finds no service but the one that says so", async (t) => {
  const [first] = await scene(t);
  const session = await sessionWith(first, await nodeCertificate("stranger"));
  assert.equal(await respondTo(session, framed(greeting(2, 1))), UNIMPLEMENTED);
});

test("R5: a member that greets as another one is refused", async (t) => {
  const [first, second, third] = await scene(t);
  const session = await sessionWith(first, second.credentials);
  assert.equal(await respondTo(session, framed(greeting(3, 1))), FAILED_PRECONDITION);
  assert.equal(await respondTo(session, framed(greeting(2, 3))), FAILED_PRECONDITION);
  await arrives(third, first, 7);
});

test("R13: what is no frame ends its stream", async (t) => {
  const [first, second, third] = await scene(t);
  const session = await sessionWith(first, second.credentials);
  const whole = greeting(2, 1);
  const nested = Buffer.alloc(20_000, 0x0b);
  for (const [what, bytes, status] of [
    ["a cut greeting", whole.subarray(0, -3), INVALID_ARGUMENT],
    ["groups in groups", nested, INVALID_ARGUMENT],
    ["noise", Buffer.alloc(100, 0xff), INVALID_ARGUMENT],
    ["fields that nobody knows", Buffer.from([0xf8, 0x07, 1]), FAILED_PRECONDITION],
    ["nothing", new Uint8Array(0), FAILED_PRECONDITION],
    [
      "messages before a greeting",
      encodeBatch({ messages: [heartbeat(2, 1, 99)], note: NOTE }),
      FAILED_PRECONDITION,
    ],
  ] as const) {
    assert.equal(await respondTo(session, framed(bytes)), status, what);
  }
  assert.equal(first.heard(second, 99), false);
  await arrives(third, first, 8);
});

test("R14: a frame of 64 MiB is refused when it is announced", async (t) => {
  const [first, second] = await scene(t);
  const session = await sessionWith(first, second.credentials);
  const announced = framed(new Uint8Array(10), { length: 64 * MIB });
  assert.equal(await respondTo(session, announced), RESOURCE_EXHAUSTED);
});

test("R15: a compressed frame is not unpacked beyond the limit", async (t) => {
  const [first, second, third] = await scene(t);
  const session = await sessionWith(first, second.credentials);
  const bomb = framed(gzipSync(new Uint8Array(100 * MIB), { level: 1 }), { compressed: 1 });
  const before = process.memoryUsage().arrayBuffers;
  assert.notEqual(await respondTo(session, bomb, { "grpc-encoding": "gzip" }), 0);
  assert.ok(process.memoryUsage().arrayBuffers - before < 50 * MIB);
  await arrives(third, first, 9);
});

test("R17: streams that are reset at once and windows that stay shut hold nobody up", async (t) => {
  const [first, second, third] = await scene(t);
  const session = await sessionWith(first, second.credentials);
  for (let at = 0; at < 3000 && !session.destroyed; at++) streamOf(session).close(constants.NGHTTP2_CANCEL);
  await arrives(third, first, 10);
  const shut = await sessionWith(first, second.credentials);
  shut.settings({ initialWindowSize: 0 });
  for (let at = 0; at < 50; at++) streamOf(shut).write(framed(greeting(2, 1)));
  await arrives(third, first, 11);
});

test("CVE-2020-7768, CVE-2024-37168, CVE-2026-48068, CVE-2026-48069: hundreds of malformed messages cost no memory and no node", async (t) => {
  const [first, second, third] = await scene(t);
  const heldBytes = () => process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
  const before = heldBytes();
  for (let round = 0; round < 5; round++) {
    const session = await sessionWith(first, second.credentials);
    const bad = Array.from({ length: 100 }, (_, at) => {
      const message = Buffer.alloc(1 + ((at * 37) % 500), at);
      return respondTo(
        session,
        framed(message, { compressed: at % 3 }),
        at % 2 ? { "grpc-encoding": "gzip" } : {},
      );
    });
    await Promise.all(bad);
    session.destroy();
  }
  assert.ok(heldBytes() - before < 50 * MIB, `${heldBytes() - before} bytes`);
  await arrives(third, first, 12);
});
