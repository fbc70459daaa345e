// Facts that change during a handshake. The test decides when the other side responds.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { type TestContext, test } from "node:test";
import { encodeFacts, encodeResponse } from "#raft/grpc/codec/frame-codec.ts";
import { LANES } from "#raft/grpc/lanes.ts";
import { DEFAULT_LINK_LIMITS } from "#raft/grpc/link-limits.ts";
import { Peer } from "#raft/grpc/peer.ts";
import type { PeerDescription } from "#raft/grpc/peer-protocol.ts";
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

async function aPeer(t: TestContext) {
  const own = { facts: OLD };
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
  const peer = new Peer({
    peer: 2,
    dialer: { dial },
    hello: () => ({ ...CLUSTER, from: 1, to: 2 }),
    facts: () => own.facts,
    events: { facts: ignore, linkChanged: ignore, unreachable: ignore } as never,
    clock: { monotonicMs: () => 0 },
    random: () => 0,
    limits: DEFAULT_LINK_LIMITS,
    slackMs: () => 0,
  });
  t.after(() => peer.close());
  /** Runs `meanwhile` between the greetings and their responses. */
  const handshake = async (meanwhile = ignore): Promise<Accepted[]> => {
    await until("the greetings", () => accepted.length === LANES.length || undefined);
    meanwhile();
    const response = encodeResponse({ ...CLUSTER, from: 2, to: 1 }, OLD);
    const header = Buffer.alloc(5);
    header.writeUInt32BE(response.length, 1);
    for (const { stream } of accepted) {
      stream.respond({ ":status": 200, "content-type": "application/grpc" });
      stream.write(Buffer.concat([header, response]));
    }
    await until("the connection", () => peer.view.isConnected || undefined);
    return accepted.splice(0);
  };
  return { peer, own, handshake };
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
