// The proxy between nodes, with real sockets: who dialled decides which link a connection takes.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { after, test } from "node:test";
import { NodeNetwork } from "#apps/chaos/local/network/node-network.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const port = await freePort();
const network = new NodeNetwork();
after(() => network[Symbol.dispose]());
const reachedAt = network.admit("echo", port);
// This process is the dialer, and behind the gate it echoes.
let isRunning = true;
network.attach([
  { name: "dialer", pid: process.pid, isRunning: true },
  {
    name: "echo",
    pid: 0,
    get isRunning() {
      return isRunning;
    },
  },
]);
let received = "";
let accepted = 0;
const echo = createServer((socket) => {
  accepted++;
  socket.on("data", (bytes) => {
    received += bytes;
  });
  socket.pipe(socket);
}).listen(port, "127.0.0.1");
after(() => echo.close());
await once(echo, "listening");

async function dial(): Promise<{ socket: Socket; heard: () => string }> {
  const socket = connect(reachedAt, "127.0.0.1");
  after(() => socket.destroy());
  let text = "";
  socket.on("data", (bytes) => {
    text += bytes;
  });
  await once(socket, "connect");
  return { socket, heard: () => text };
}

test("a cut in one direction holds bytes back until it heals; what goes the other way arrives", async () => {
  const { socket, heard } = await dial();
  socket.write("a");
  await until("an echo", () => heard() === "a" || undefined);
  network.link("echo", "dialer").cut();
  socket.write("b");
  await until("the node has it", () => received.endsWith("ab") || undefined);
  assert.equal(heard(), "a");
  network.heal();
  await until("the echo", () => heard() === "ab" || undefined);
});

test("where nothing gets through, no connection comes about until it heals", async () => {
  network.link("dialer", "echo").cut();
  const before = accepted;
  const { socket, heard } = await dial();
  socket.write("c");
  assert.equal(accepted, before);
  network.heal();
  await until("an echo", () => heard() === "c" || undefined);
});

test("a connection that ends before its link is known ends at the node too", async () => {
  const { socket } = await dial();
  socket.end();
  await until("the node closes its side", () => socket.closed);
});

test("a slow link delays each byte, in order", async () => {
  const { socket, heard } = await dial();
  network.link("dialer", "echo").delayMs = 40;
  network.link("echo", "dialer").delayMs = 40;
  const startedMs = performance.now();
  for (const letter of "abcdef") socket.write(letter);
  await until("all", () => heard() === "abcdef" || undefined);
  assert.ok(performance.now() - startedMs >= 80);
  network.heal();
});

test("a node that is down refuses connections, as its own port would", async () => {
  isRunning = false;
  await until("refused", async () => {
    const socket = connect(reachedAt, "127.0.0.1");
    const [error] = await Promise.race([
      once(socket, "connect"),
      once(socket, "error").catch(() => []),
    ]).catch((reason) => [reason]);
    socket.destroy();
    return error?.code === "ECONNREFUSED" || undefined;
  });
  isRunning = true;
  await until("taken again", () => dial().then(() => true));
});
