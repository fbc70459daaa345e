// No request may disturb the others on a shared HTTP/2 connection.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import {
  type ClientHttp2Session,
  connect,
  createSecureServer,
  type Http2ServerRequest,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import { type AddressInfo, connect as connectTcp, type Socket } from "node:net";
import { Duplex, PassThrough } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { GrpcTransport } from "#apps/broker/origin/grpc-transport.ts";
import { type Api, BrokerLab } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER, SECRET } from "#test/broker/fake-broker-cluster.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";

const MIB = 2 ** 20;
const timeout = 30_000;
const GRPC = { "content-type": "application/grpc" };

async function sessionTo(lab: BrokerLab): Promise<ClientHttp2Session> {
  const socket = await lab.tunnel({ protocol: "h2" });
  const options = { createConnection: () => socket, maxSessionMemory: 256 };
  return connect(`https://localhost:${lab.apiPort}`, options).on("error", () => undefined);
}

function post(session: ClientHttp2Session, headers: OutgoingHttpHeaders = {}) {
  const authorization = `Bearer ${PLACEHOLDER}`;
  return session.request({ ":method": "POST", authorization, ...headers }).on("error", () => undefined);
}

test("many uploads can wait on one connection", { timeout }, async () => {
  await using lab = await BrokerLab.start({
    api: async (from, to) => void to.end(String((await buffer(from)).length)),
  });
  const approved = Promise.withResolvers<string>();
  Object.assign(lab.cluster, { credential: () => approved.promise });
  const session = await sessionTo(lab);
  const uploads = Array.from({ length: 30 }, () => post(session));
  await Promise.all(
    uploads.map((one) => new Promise((sent) => one.end(Buffer.alloc(MIB - 1), () => sent(0)))),
  );
  approved.resolve(SECRET);
  assert.deepEqual(new Set(await Promise.all(uploads.map((one) => text(one)))), new Set([String(MIB - 1)]));
});

test("an upload stops at the host after an early response", { timeout }, async () => {
  const closed = Promise.withResolvers<unknown>();
  const api: Api = (incoming) => {
    const { stream } = incoming as unknown as Http2ServerRequest;
    incoming.pause();
    stream.respond({ ...GRPC, "grpc-status": "7" }, { endStream: true });
    stream.once("error", () => undefined).once("close", () => closed.resolve(stream.rstCode));
  };
  await using lab = await BrokerLab.start({ api });
  post(await sessionTo(lab), GRPC)
    .resume()
    .write(Buffer.alloc(3 * MIB));
  assert.notEqual(await closed.promise, 0);
});

test("an upload that is reset without an error code does not arrive as complete", { timeout }, async () => {
  const received = Promise.withResolvers<IncomingMessage>();
  await using lab = await BrokerLab.start({ api: (incoming) => received.resolve(incoming) });
  // Raw frames, because Node's client completes the body before such a reset.
  const frame = (type: number, flags: number, stream: number, payload: string) =>
    Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, stream, ...Buffer.from(payload)]);
  const [DATA, HEADERS, RST_STREAM, SETTINGS, END_HEADERS] = [0, 1, 3, 4, 4];
  const target = {
    ":method": "POST",
    ":scheme": "https",
    ":path": "/",
    ":authority": `localhost:${lab.apiPort}`,
  };
  const literal = (word: string) => String.fromCharCode(word.length) + word;
  const fields = Object.entries({ ...target, authorization: PLACEHOLDER }).map(
    ([name, value]) => `\0${literal(name)}${literal(value)}`,
  );
  const socket = (await lab.tunnel({ protocol: "h2" })).on("error", () => undefined).resume();
  socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  socket.write(frame(SETTINGS, 0, 0, ""));
  socket.write(frame(HEADERS, END_HEADERS, 1, fields.join("")));
  socket.write(frame(DATA, 0, 1, "refund"));
  const body = text(await received.promise);
  socket.write(frame(RST_STREAM, 0, 1, "\0\0\0\0"));
  await assert.rejects(body);
});

test("a connection stays open after many canceled requests", { timeout }, async () => {
  await using lab = await BrokerLab.start({ api: (_incoming, outgoing) => void outgoing.end("ok") });
  const approved = Promise.withResolvers<string>();
  Object.assign(lab.cluster, { credential: () => approved.promise });
  const session = await sessionTo(lab);
  const waiting = post(session).end();
  for (let round = 0; round < 20; round++) {
    const requests = Array.from({ length: 100 }, () => post(session).end());
    await new Promise((resolve) => session.ping(resolve));
    for (const request of requests) request.destroy();
  }
  approved.resolve(SECRET);
  assert.deepEqual(await Promise.all([waiting, post(session).end()].map((one) => text(one))), ["ok", "ok"]);
});

test("repeated binary gRPC metadata stays repeated", async () => {
  const valuesIn = (raw: readonly string[]) => raw.filter((_, at) => raw[at - 1] === "a-bin");
  const api: Api = ({ rawHeaders }, outgoing) => {
    outgoing
      .writeHead(200, GRPC)
      .addTrailers({ "grpc-status": "0", "a-bin": valuesIn(rawHeaders).reverse() });
    outgoing.end();
  };
  await using lab = await BrokerLab.start({ api });
  const call = post(await sessionTo(lab), { ...GRPC, "a-bin": ["MQ", "Mg"] });
  const [, , raw] = await once(call.end().resume(), "trailers");
  assert.deepEqual(valuesIn(raw), ["Mg", "MQ"]);
});

async function aGrpcHost(t: TestContext, idleMs: number, onStream: (stream: ServerHttp2Stream) => void) {
  const authority = await TestAuthority.root("CN=vendor");
  const { pem, keyPem } = await authority.issue({ names: [{ type: "dns", value: "localhost" }] });
  const server = createSecureServer({ cert: pem, key: keyPem }).on("stream", onStream);
  // Unlike Node, gRPC servers do not respond to a GOAWAY with their own.
  server.on("session", (session) => Object.assign(session, { close: () => undefined }));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const sockets: Socket[] = [];
  const transport = new GrpcTransport({
    tls: { caBytes: Buffer.from(authority.own.pem) },
    idleMs,
    async dial() {
      const socket = connectTcp(port, "127.0.0.1");
      sockets.push(socket);
      t.after(() => socket.destroy());
      await once(socket, "connect");
      return Duplex.from({ readable: socket.pipe(new PassThrough()), writable: socket } as never);
    },
  });
  t.after(() => server.close());
  const address = { scheme: "https", host: "localhost", port, socketPath: undefined, basePath: "" } as const;
  const call = (signal = new AbortController().signal) =>
    transport.send({ method: "POST", address, target: "/a/b", headers: [], body: undefined, signal });
  return { server, sockets, call, silence: () => sockets.at(-1)?.unpipe() };
}

test("a quiet gRPC stream does not block new calls", { timeout }, async (t) => {
  const { call } = await aGrpcHost(t, 200, (stream) => stream.respond());
  const quiet = await call();
  await sleep(600);
  assert.equal((await call()).status, 200);
  assert.equal(quiet.body.destroyed, false);
});

test("a dead gRPC connection is replaced, and its calls fail", { timeout }, async (t) => {
  const { call, silence } = await aGrpcHost(t, 4000, (stream) => stream.on("error", () => {}).respond());
  await call();
  silence();
  const stuck = assert.rejects(call(), /no HTTP\/2 response/);
  while (!t.signal.aborted && !(await call(AbortSignal.timeout(500)).catch(() => undefined)));
  await stuck;
});

test("slow gRPC calls cause one ping, and a canceled one then replaces the connection", {
  timeout,
}, async (t) => {
  const { server, sockets, call } = await aGrpcHost(t, timeout, (stream) => stream.on("error", () => {}));
  let pings = 0;
  server.on("session", (session) => session.on("ping", () => pings++));
  const slowCall = (ms: number) => assert.rejects(call(AbortSignal.timeout(ms)));
  await Promise.all([slowCall(1500), slowCall(1500), slowCall(1500)]);
  await slowCall(1500);
  assert.deepEqual([pings, sockets.length], [1, 1]);
  await sleep(50);
  await slowCall(200);
  assert.equal(sockets.length, 2);
});

for (const [what, { code, failures, bytes }, expected] of [
  ["is retried after REFUSED_STREAM", { code: 7, failures: 2, bytes: 200_000 }, ["0", 3]],
  ["is attempted at most three times", { code: 7, failures: 9, bytes: 10 }, ["14", 3]],
  ["is not retried with part of its body", { code: 7, failures: 1, bytes: 300_000 }, ["14", 1]],
  ["is not retried after another reset", { code: 2, failures: 1, bytes: 10 }, ["14", 1]],
] as const)
  test(`a gRPC call ${what}`, { timeout }, async () => {
    // Random bytes with the framing of one message.
    const message = randomBytes(bytes).fill(0, 0, 1);
    message.writeUInt32BE(bytes - 5, 1);
    let attempts = 0;
    const api: Api = (incoming, outgoing) => {
      const { stream } = incoming as unknown as Http2ServerRequest;
      const chunks: Buffer[] = [];
      const isFailing = ++attempts <= failures;
      // The second attempt fails before its body has arrived.
      if (isFailing && attempts === 2) return stream.close(code);
      incoming.on("data", (chunk) => chunks.push(chunk));
      incoming.once("end", () => {
        if (isFailing) return stream.close(code);
        outgoing.writeHead(200, {
          ...GRPC,
          "grpc-status": message.equals(Buffer.concat(chunks)) ? "0" : "3",
        });
        outgoing.end();
      });
    };
    await using lab = await BrokerLab.start({ api });
    const [trailers] = await once(
      post(await sessionTo(lab), GRPC)
        .end(message)
        .resume(),
      "trailers",
    );
    assert.deepEqual([trailers["grpc-status"], attempts], expected);
  });

test("a host's HTTP2-Settings header and trailer are not passed to an HTTP/2 client", {
  timeout,
}, async () => {
  await using lab = await BrokerLab.start({
    api: (_incoming, outgoing) => {
      outgoing.writeHead(200, { "http2-settings": "AAA" }).write("body");
      outgoing.addTrailers({ "http2-settings": "AAA" });
      outgoing.end();
    },
  });
  assert.equal(await text(post(await sessionTo(lab)).end()), "body");
});

test("a status that HTTP/2 cannot carry is rejected by name", { timeout }, async () => {
  await using lab = await BrokerLab.start({
    api: (_incoming, outgoing) => void outgoing.writeHead(999).end(),
  });
  assert.match(await text(post(await sessionTo(lab)).end()), /nonstandard status 999/);
});
