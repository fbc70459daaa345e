import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { type BlockList, createConnection, createServer, type Server } from "node:net";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { queueHandshakes } from "#lib/http/admission/queue-handshakes.ts";
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { listen } from "#lib/http/listen.ts";
import { refuseConnections } from "#lib/http/node-internals.ts";
import { aFront } from "#test/http/front.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";
import { HttpClient } from "#test/http-client/http-client.ts";

function aServer() {
  const admission = new ManualAdmission();
  const hellos: string[] = [];
  const server = new EventEmitter().on("connection", (socket) => hellos.push(String(socket.read())));
  queueHandshakes(server as Server, admission, { timeoutMs: 10_000, isProxied: false });
  function connect(hello: string, remoteAddress = "192.0.2.1") {
    const socket = Object.assign(new PassThrough(), { remoteAddress });
    socket.write(hello);
    server.emit("connection", socket);
    return socket;
  }
  const burst = () => Array.from({ length: 100 }, () => connect("pod"));
  return { server, admission, hellos, connect, burst };
}

test("the handshake of a known monitor does not wait for the burst around it", () => {
  const { admission, hellos, connect, burst } = aServer();
  admission.noteMonitor("192.0.2.9");
  burst();
  connect("kubelet", "::ffff:192.0.2.9");
  burst();
  admission.turns(1);
  assert.deepEqual([hellos.length, hellos[1]], [16, "kubelet"]);
});

test("a new handshake overtakes a burst that has waited for half a second", () => {
  const { admission, hellos, connect, burst } = aServer();
  burst();
  admission.advanceMs(500);
  connect("operator");
  admission.turns(1);
  assert.equal(hellos[0], "operator");
});

test("a client that has left costs no handshake", async () => {
  const { admission, hellos, connect } = aServer();
  connect("gone").end();
  await setImmediate();
  admission.turns(1);
  assert.deepEqual(hellos, []);
});

test("a connection that has waited for the whole timeout is closed", async () => {
  const { admission, connect } = aServer();
  const socket = connect("late");
  admission.advanceMs(10_000);
  await setImmediate();
  assert.ok(socket.destroyed);
});

test("beyond 4,096 waiting handshakes, only monitors are accepted, until the line moves", async () => {
  const { server, admission, connect } = aServer();
  admission.noteMonitor("192.0.2.9");
  const sockets = Array.from({ length: 4097 }, () => connect("pod"));
  await setImmediate();
  assert.deepEqual(
    sockets.filter(({ destroyed }) => destroyed),
    sockets.slice(-1),
  );
  const { blockList } = server as unknown as { blockList: BlockList };
  assert.deepEqual([blockList.check("192.0.2.1"), blockList.check("::ffff:192.0.2.9")], [true, false]);
  admission.turns(1);
  assert.equal(blockList.check("192.0.2.1"), false);
  admission.advanceMs(10_000);
  await setImmediate();
});

test("Node closes a refused connection without announcing it", async () => {
  await using server = createServer(() => assert.fail("it was accepted"));
  refuseConnections(server, (address) => address === "127.0.0.1");
  const port = await listen(server, { host: "127.0.0.1", port: 0 });
  await once(createConnection(port, "127.0.0.1"), "close");
});

test("a health check makes its address a monitor, and other requests do not", async () => {
  const admission = new ThreadAdmission();
  await using front = await aFront({ app: { admission } });
  using client = new HttpClient({ address: `http://127.0.0.1:${front.port}` });
  await client.get("/v1/secret/a");
  assert.ok(!admission.isMonitor("127.0.0.1"));
  await client.get("/v1/sys/health");
  assert.ok(admission.isMonitor("127.0.0.1"));
});

test("new monitors displace only those that have stopped checking", () => {
  const admission = new ManualAdmission();
  admission.noteMonitor("kubelet");
  for (let pod = 0; pod < 3000; pod++) admission.noteMonitor(`pod-${pod}`);
  assert.deepEqual([admission.isMonitor("kubelet"), admission.isMonitor("pod-2999")], [true, false]);
  admission.advanceMs(120_000);
  admission.noteMonitor("prometheus");
  assert.ok(admission.isMonitor("prometheus"));
});

test("work yields to arriving connections, but to no more than 1,024 in a row", async () => {
  const admission = new ThreadAdmission();
  let [turns, hasRun] = [0, false];
  admission.nextTurn(() => {
    hasRun = true;
  });
  for (; !hasRun; turns++) {
    admission.noteAccepted();
    await setImmediate();
  }
  assert.equal(turns, 1025);
});

test("a thread is flooded after 3,072 connections in a row, and then after 256, until its backlog is empty", async () => {
  const admission = new ThreadAdmission();
  for (const expected of [3072, 256]) {
    let accepted = 0;
    for (; !admission.isFlooded; accepted++) {
      admission.noteAccepted();
      admission.nextTurn(() => {});
      await setImmediate();
    }
    assert.equal(accepted, expected);
    await new Promise<void>((resolve) => admission.nextTurn(resolve));
    assert.ok(!admission.isFlooded);
  }
});
