// Facts that change during a handshake. The test decides when the other side responds.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { encodeFacts, encodeResponse } from "#raft/grpc/codec/frame-codec.ts";
import { LANES } from "#raft/grpc/lanes.ts";
import { DEFAULT_LINK_LIMITS, type LinkLimits } from "#raft/grpc/link-limits.ts";
import { Peer } from "#raft/grpc/peer.ts";
import type { PeerDescription } from "#raft/grpc/peer-protocol.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { until } from "#test/until.ts";

const CLUSTER = { clusterId: "c", lineageId: "l", process: 1 };
const OLD: PeerDescription = {
  nodeId: "n",
  site: "",
  apiAddr: "",
  hostname: "h",
  version: "1",
  isSealed: true,
  featureLevel: 1,
  clusterAddr: "",
  forwardingAddr: "",
  pins: [],
  members: undefined,
};
const NEW: PeerDescription = { ...OLD, isSealed: false, pins: ["ab".repeat(32)], isFailoverPending: true };

interface Accepted {
  readonly stream: ServerHttp2Stream;
  readonly chunks: Buffer[];
}

async function aPeer(t: TestContext, limits: Partial<LinkLimits> = {}) {
  const own = { facts: OLD, nowMs: 1, losses: 0, reason: "" };
  const accepted: Accepted[] = [];
  const ignore = (): void => {};
  const server = createServer().on("stream", (stream: ServerHttp2Stream) => {
    const chunks: Buffer[] = [];
    stream.on("data", (chunk: Buffer) => chunks.push(chunk)).on("error", ignore);
    accepted.push({ stream, chunks });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => void server.close());
  const dial = async () => {
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    await once(socket, "connect");
    return socket;
  };
  const dialer = { dial };
  const peer = new Peer({
    peer: 2,
    dialer,
    hello: () => ({ ...CLUSTER, from: 1, to: 2 }),
    facts: () => own.facts,
    events: {
      facts: ignore,
      linkChanged: (_peer: number, { reason }: { reason: string }) => {
        own.reason = reason;
      },
      unreachable: () => own.losses++,
    } as never,
    clock: { monotonicMs: () => own.nowMs },
    random: () => 0,
    limits: { ...DEFAULT_LINK_LIMITS, ...limits },
    slackMs: () => 0,
  });
  t.after(() => peer.close());
  /** Runs `meanwhile` between the greetings and their responses. */
  const respond = async (theirs: PeerDescription, meanwhile = ignore): Promise<void> => {
    await until("the greetings", () => accepted.length === LANES.length || undefined);
    meanwhile();
    const response = encodeResponse({ ...CLUSTER, from: 2, to: 1 }, theirs);
    const header = Buffer.alloc(5);
    header.writeUInt32BE(response.length, 1);
    for (const { stream } of accepted) {
      stream.respond({ ":status": 200, "content-type": "application/grpc" });
      stream.write(Buffer.concat([header, response]));
    }
  };
  const handshake = async (meanwhile = ignore): Promise<Accepted[]> => {
    await respond(OLD, meanwhile);
    await until("the connection", () => peer.view.isConnected || undefined);
    return accepted.splice(0);
  };
  return { peer, own, dialer, accepted, respond, handshake };
}

for (const connection of ["first", "replacement"])
  test(`a change during the handshake of a ${connection} connection reaches the peer`, async (t) => {
    const { peer, own, handshake } = await aPeer(t);
    if (connection === "replacement") {
      await handshake();
      peer.renew();
    }
    const streams = await handshake(() => {
      own.facts = NEW;
      peer.announce();
    });
    const frame = Buffer.from(encodeFacts(NEW));
    for (const { chunks } of streams)
      await until("the new facts", () => Buffer.concat(chunks).includes(frame) || undefined);
  });

test("a late response does not undo the peer's announcement", async (t) => {
  const { peer, handshake } = await aPeer(t);
  await handshake(() => peer.learn(NEW));
  assert.deepEqual(peer.view.facts, NEW);
});

test("a response supplies the facts of a peer that has announced none", async (t) => {
  const { peer, handshake } = await aPeer(t);
  await handshake();
  assert.equal(peer.view.facts?.isSealed, true);
});

function aBatch(bytes: number): PeerBatch {
  const entries = [{ index: 1, term: 1, kind: "data", data: new Uint8Array(bytes) }] as const;
  const time = { logTimeMs: 1, isLogTimeWarm: true, wallMs: 1 };
  return {
    messages: [
      { kind: "append", from: 1, to: 2, term: 1, previousIndex: 0, previousTerm: 0, commit: 0, entries },
    ],
    note: { electionWishMs: 0, electionMs: 0, isEligible: true, diskRoom: 0, ...time },
  };
}

test("a batch is reported as lost while the link is down, or if it exceeds the backlog", async (t) => {
  const { peer, own, handshake } = await aPeer(t, { maxBufferedBytes: 10_000 });
  peer.send(aBatch(1));
  assert.equal(own.losses, 1);
  await handshake();
  peer.send(aBatch(1));
  assert.equal(own.losses, 1);
  peer.send(aBatch(10_000));
  assert.equal(own.losses, 2);
});

test("a response to a ping shows that the peer is reachable", async (t) => {
  const { peer, own, handshake } = await aPeer(t, { pingMs: 5 });
  await handshake();
  own.nowMs = 7;
  await until("a response", () => peer.view.reachedAtMs === 7 || undefined);
  assert.equal(peer.view.heardAtMs, 1);
});

test("a replacement connection that breaks is dialed again", async (t) => {
  const { peer, accepted, handshake } = await aPeer(t);
  await handshake();
  peer.renew();
  await until("the greetings", () => accepted.length === LANES.length || undefined);
  for (const { stream } of accepted.splice(0)) stream.session?.destroy();
  assert.equal((await handshake()).length, LANES.length);
});

test("several failed attempts to replace a connection lead to one further attempt", async (t) => {
  const { peer, dialer, handshake } = await aPeer(t);
  await handshake();
  const dial = t.mock.method(dialer, "dial", () => Promise.reject(new Error("refused")));
  t.mock.timers.enable({ apis: ["setTimeout"] });
  peer.renew();
  peer.renew();
  await Promise.allSettled(dial.mock.calls.map(({ result }) => result));
  dial.mock.resetCalls();
  t.mock.timers.tick(1000);
  t.mock.timers.reset();
  assert.equal(dial.mock.callCount(), LANES.length);
});

test("a restart dials immediately, without the backoff of earlier failures", async (t) => {
  const { peer, dialer, handshake } = await aPeer(t);
  await handshake();
  const dial = t.mock.method(dialer, "dial", () => Promise.reject(new Error("refused")));
  peer.restart();
  await until("failed attempts", () => dial.mock.callCount() >= 2 * LANES.length || undefined);
  await setImmediate();
  dial.mock.resetCalls();
  peer.restart();
  assert.equal(dial.mock.callCount(), LANES.length);
});

test("a ping that the end of its connection cancels measures nothing", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const { peer, handshake } = await aPeer(t, { pingMs: 5 });
  await handshake();
  t.mock.timers.tick(5);
  const measured = await until("a response", () => peer.view.roundTripMs);
  t.mock.timers.tick(5);
  peer.close();
  await until("the end of the connection", () => !peer.view.isConnected || undefined);
  assert.equal(typeof peer.view.roundTripMs, typeof measured);
});

test("a link to a member that is too old stays down, with the reason", async (t) => {
  const { peer, own, respond } = await aPeer(t);
  await respond({ ...OLD, version: "0.6.0" });
  await until("the reason", () => own.reason.includes("only beside 0.7 or later") || undefined);
  assert.equal(peer.view.isConnected, false);
});
