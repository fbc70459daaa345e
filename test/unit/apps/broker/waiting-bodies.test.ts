import assert from "node:assert/strict";
import { once } from "node:events";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { BrokerRejection } from "#apps/broker/broker-rejection.ts";
import type { OnWait } from "#apps/broker/cluster/broker-cluster.ts";
import { BrokerLab } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER, SECRET } from "#test/broker/fake-broker-cluster.ts";
import { until } from "#test/until.ts";

const REASON = new BrokerRejection(403, "waits for approval");
const MIB = 2 ** 20;

function waitWith(lab: BrokerLab, wait: (signal: AbortSignal, poll: () => void) => Promise<unknown>): void {
  Object.assign(lab.cluster, {
    async credential(_use: unknown, signal: AbortSignal, onWait: OnWait) {
      onWait(REASON);
      await wait(signal, () => onWait(REASON));
      return SECRET;
    },
  });
}

async function startUpload(lab: BrokerLab, bytes: number) {
  const socket = await lab.tunnel();
  socket.on("error", () => undefined);
  const headers = `host: localhost:${lab.apiPort}\r\nauthorization: Bearer ${PLACEHOLDER}`;
  socket.write(`POST / HTTP/1.1\r\n${headers}\r\ncontent-length: ${bytes}\r\n\r\n`);
  return socket;
}

test("a request with a large body stops waiting for approval when its client disconnects", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  const canceled = Promise.withResolvers<unknown>();
  waitWith(lab, (signal) => once(signal, "abort").then(canceled.resolve));
  (await startUpload(lab, 2 * MIB)).end(Buffer.alloc(2 * MIB));
  await canceled.promise;
});

test("a body that was buffered during the wait arrives whole", async () => {
  await using lab = await BrokerLab.start({ api: async (from, to) => void to.end(await buffer(from)) });
  let polls = 0;
  waitWith(lab, (_, poll) =>
    until("three polls", async () => {
      poll();
      return ++polls === 3 || undefined;
    }),
  );
  const body = "0123456789".repeat(200_000);
  assert.ok((await lab.request({ method: "POST", body })).text === body);
});

test("a body above the limit cannot wait", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  waitWith(lab, async (_, poll) => {
    for (;;) await new Promise(setImmediate).then(poll);
  });
  const { status, text } = await lab.request({ method: "POST", body: Buffer.alloc(9 * MIB) });
  assert.equal(status, 403);
  assert.match(text, /limit of 8 MiB.*retry after approval/);
});

test("waiting bodies share a limit", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  waitWith(lab, (signal) => once(signal, "abort"));
  const sockets = await Promise.all(Array.from({ length: 17 }, () => startUpload(lab, 8 * MIB)));
  const rejected = await Promise.race(sockets.map((socket) => once(socket, "data").catch(() => "")));
  for (const socket of sockets) socket.destroy();
  assert.match(String(rejected), /limit of 128 MiB/);
});

test("a client's disconnect is noticed while a large body waits for a slow cluster", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  const canceled = Promise.withResolvers<unknown>();
  Object.assign(lab.cluster, {
    credential: (_use: unknown, signal: AbortSignal) =>
      once(signal, "abort")
        .then(canceled.resolve)
        .then(() => SECRET),
  });
  (await startUpload(lab, 2 * MIB)).end(Buffer.alloc(2 * MIB));
  await canceled.promise;
});

test("a WebSocket handshake stops waiting for approval when its client disconnects", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  const [waiting, canceled] = [Promise.withResolvers<void>(), Promise.withResolvers<unknown>()];
  waitWith(lab, (signal) => {
    waiting.resolve();
    return once(signal, "abort").then(canceled.resolve);
  });
  const socket = (await lab.tunnel()).on("error", () => undefined).resume();
  const headers = `host: localhost:${lab.apiPort}\r\nauthorization: Bearer ${PLACEHOLDER}`;
  socket.write(`GET / HTTP/1.1\r\n${headers}\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n`);
  await waiting.promise;
  socket.end();
  await canceled.promise;
});
