import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { Metadata } from "@grpc/grpc-js";
import { setCaller } from "#raft/grpc/caller.ts";
import { encodeGreeting } from "#raft/grpc/codec/frame-codec.ts";
import type { Lane } from "#raft/grpc/lanes.ts";
import { RaftService } from "#raft/grpc/raft-service.ts";
import { RaftTransport } from "#raft/grpc/raft-transport.ts";

const CLUSTER = { clusterId: "c", lineageId: "l", process: 1 };
const NAMES = {
  nodeId: "n",
  site: "",
  apiAddr: "",
  hostname: "",
  version: "",
  clusterAddr: "",
  forwardingAddr: "",
};
const FACTS = { ...NAMES, isSealed: false, featureLevel: 1, pins: [], members: undefined };

function aStream(member: number): EventEmitter {
  const metadata = new Metadata();
  setCaller(metadata, { pin: "ab".repeat(32), member });
  return Object.assign(new EventEmitter(), { metadata, write() {}, getPeer: () => "" });
}

function aService() {
  const handlers: Partial<Record<Lane, (stream: EventEmitter) => void>> = {};
  new RaftService({
    helloTo: (to) => ({ ...CLUSTER, from: 1, to }),
    lineageId: () => CLUSTER.lineageId,
    facts: () => FACTS,
    evaluateCaller: () => "welcome",
    addressOf: () => "",
    helloMs: 5000,
    greeted() {},
    impostor() {},
    opened() {},
    received() {},
    learned() {},
    malformed() {},
  }).addTo({ addService: (_: object, given: object) => Object.assign(handlers, given) } as never);
  return handlers;
}

test("the stream of a member that is too old is rejected with the reason", () => {
  const errors: { details?: string }[] = [];
  const stream = aStream(2).on("error", (error) => errors.push(error));
  aService().messages?.(stream);
  stream.emit("data", encodeGreeting({ ...CLUSTER, from: 2, to: 1 }, { ...FACTS, version: "0.6.0+a" }));
  assert.match(errors[0]?.details ?? "", /only beside 0\.7 or later, not 0\.6\.0\+a/);
});

test("a member's new stream ends its older one in the same lane, and no other", () => {
  const handlers = aService();
  const ended: string[] = [];
  for (const [name, from, lane] of [
    ["older", 2, "messages"],
    ["other lane", 2, "heartbeats"],
    ["other member", 3, "messages"],
    ["newer", 2, "messages"],
  ] as const) {
    const stream = aStream(from).on("error", () => ended.push(name));
    handlers[lane]?.(stream);
    stream.emit("data", encodeGreeting({ ...CLUSTER, from, to: 1 }, FACTS));
  }
  assert.deepEqual(ended, ["older"]);
});

test("a member that names no cluster address has not moved, and is accepted immediately", (t) => {
  const handlers: Partial<Record<Lane, (stream: EventEmitter) => void>> = {};
  const transport = new RaftTransport({
    self: 1,
    cluster: () => CLUSTER,
    facts: () => FACTS,
    addressOf: () => "member:8201",
    dialer: { dial: () => new Promise(() => {}) },
    clock: { monotonicMs: () => 0 },
    random: () => 0,
    events: { greeted() {}, facts() {} },
  } as never);
  t.after(() => transport.close());
  transport.setPeers([2, 3]);
  transport.addTo({ addService: (_: object, given: object) => Object.assign(handlers, given) } as never);
  const rejected: number[] = [];
  for (const [from, clusterAddr] of [
    [2, ""],
    [3, "elsewhere:8201"],
  ] as const) {
    const stream = aStream(from).on("error", () => rejected.push(from));
    handlers.messages?.(stream);
    stream.emit("data", encodeGreeting({ ...CLUSTER, from, to: 1 }, { ...FACTS, clusterAddr }));
    stream.emit("close");
  }
  assert.deepEqual(rejected, [3]);
});
