// The port between nodes lets in members alone, known by the hash of their certificates (R1 to R7 and R16 of test/security/bad-inputs.md).
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from "node:net";
import { after, beforeEach, test } from "node:test";
import { type ConnectionOptions, connect, type TLSSocket } from "node:tls";
import { Server } from "@grpc/grpc-js";
import { addMemberStatusService, fetchMemberStatus } from "#cluster/membership/network/member-status.ts";
import type { NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import { dialPinned } from "#cluster/membership/network/pinned-dial.ts";
import { PinnedListener } from "#cluster/membership/network/pinned-listener.ts";
import type { Rejection } from "#cluster/membership/network/rejection-log.ts";
import { DialError } from "#raft/grpc/peer-dialer.ts";
import { nodeCertificate } from "#test/cluster/node-certificate.ts";
import { until } from "#test/until.ts";

const own = await nodeCertificate("own");
const member = await nodeCertificate("member");
const stranger = await nodeCertificate("stranger");
const expired = await nodeCertificate("expired", -0.5);

const members = new Map<string, number>();
const clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };
let told: Rejection[] = [];
let listener = await listening();
let port = await listener.listen();
after(() => listener.close());

beforeEach(async () => {
  await listener.close();
  members.clear();
  members.set(member.pin, 7);
  told = [];
  listener = await listening();
  port = await listener.listen();
});

async function listening(limits = {}): Promise<PinnedListener> {
  const services = { members: new Server(), strangers: new Server() };
  for (const [name, server] of Object.entries(services)) {
    addMemberStatusService(server, () => ({ status: name === "members" ? "member" : "stranger" }));
  }
  return new PinnedListener({
    address: { host: "127.0.0.1", port: 0 },
    isShared: false,
    credentials: own,
    memberOf: (pin) => members.get(pin),
    services,
    clock,
    rejected: (rejection) => told.push(rejection),
    limits,
  });
}

function standing(credentials: NodeCredentials, pins = [own.pin]): Promise<string | undefined> {
  return fetchMemberStatus(
    { host: "127.0.0.1", port, pins },
    { lineage: { clusterId: "c", lineageId: "l" }, members: undefined, incarnation: 7 },
    { credentials, timeoutMs: 20_000, wallMs: Date.now() },
  ).then((response) => response?.status);
}

/** Settles when the listener has ended the connection. */
async function rejected(options: ConnectionOptions): Promise<void> {
  const socket = connect({
    host: "127.0.0.1",
    port,
    servername: "node.coffer.internal",
    rejectUnauthorized: false,
    ALPNProtocols: ["h2"],
    ...options,
  });
  await ended(socket);
}

function ended(socket: TLSSocket | Socket): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error("the connection stays")), 5000);
    socket.on("error", () => {});
    socket.resume();
    socket.once("close", () => {
      clearTimeout(late);
      resolve();
    });
  });
}

const pair = ({ keyPem, certificatePem }: NodeCredentials) => ({ key: keyPem, cert: certificatePem });

test("a member finds the members' services, a stranger one service that says what it is", async () => {
  assert.equal(await standing(member), "member");
  assert.equal(await standing(stranger), "stranger");
  assert.equal(listener.rejections, 0);
});

test("R1 no certificate, R3 an expired one, R6 TLS 1.2, another protocol: refused", async () => {
  await rejected({});
  await rejected(pair(expired));
  await rejected({ ...pair(member), maxVersion: "TLSv1.2" });
  await rejected({ ...pair(member), ALPNProtocols: ["http/1.1"] });
  assert.equal(listener.rejections, 4);
  assert.equal(listener.open.members, 0);
});

test("R7 plain HTTP and plain HTTP/2 are refused", async () => {
  for (const text of ["GET / HTTP/1.1\r\nHost: x\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"]) {
    const socket = connectTcp({ host: "127.0.0.1", port });
    socket.write(text);
    await ended(socket);
  }
  assert.equal(listener.rejections, 2);
});

test("the same refusal from the same place is logged once", async () => {
  for (let at = 0; at < 5; at++) await rejected({});
  assert.equal(listener.rejections, 5);
  assert.deepEqual(told, [{ source: "127.0.0.1", reason: "it presents no certificate" }]);
});

test("R4 a member that is removed is cut off at once, and is a stranger from then on", async () => {
  const socket = await dialPinned(
    { host: "127.0.0.1", port, pins: [own.pin] },
    { credentials: member, timeoutMs: 20_000, wallMs: Date.now() },
  );
  await until("it is in", () => listener.open.members === 1 || undefined);
  const cut = ended(socket);
  members.delete(member.pin);
  listener.rejudge();
  await cut;
  assert.equal(await standing(member), "stranger");
});

test("a stranger that becomes a member is cut off too, and finds the members' services when it calls again", async () => {
  const socket = await dialPinned(
    { host: "127.0.0.1", port, pins: [own.pin] },
    { credentials: stranger, timeoutMs: 20_000, wallMs: Date.now() },
  );
  await until("it is in", () => listener.open.strangers === 1 || undefined);
  const cut = ended(socket);
  members.set(stranger.pin, 8);
  listener.rejudge();
  await cut;
  assert.equal(await standing(stranger), "member");
});

test("the certificate is exchanged while the port is open; connections of before go on", async () => {
  const next = await nodeCertificate("next");
  const dial = { credentials: member, timeoutMs: 20_000, wallMs: Date.now() };
  const before = await dialPinned({ host: "127.0.0.1", port, pins: [own.pin] }, dial);
  listener.setCredentials(next);
  assert.equal(await standing(member, [next.pin]), "member");
  await assert.rejects(
    standing(member, [own.pin]),
    (error) => error instanceof DialError && error.failure === "not-trusted",
  );
  assert.equal(before.destroyed, false);
  before.destroy();
});

test("whoever dials trusts the pinned certificate alone, and says why not", async () => {
  const failureOf = async (target: { host: string; port: number; pins: string[] }): Promise<string> => {
    const dial = { credentials: member, timeoutMs: 20_000, wallMs: Date.now() };
    try {
      (await dialPinned(target, dial)).destroy();
      return "none";
    } catch (error) {
      assert.ok(error instanceof DialError);
      return error.failure;
    }
  };
  assert.equal(await failureOf({ host: "127.0.0.1", port, pins: [stranger.pin] }), "not-trusted");
  assert.equal(await failureOf({ host: "127.0.0.1", port, pins: [] }), "not-trusted");
  assert.equal(await failureOf({ host: "127.0.0.1", port, pins: [stranger.pin, own.pin] }), "none");
  assert.equal(await failureOf({ host: "127.0.0.1", port: 1, pins: [own.pin] }), "refused");
});

test("a handshake may take longer than the connection before it, and not for ever", async () => {
  const silent = createServer(() => {}).listen(0, "127.0.0.1");
  await once(silent, "listening");
  const target = { host: "127.0.0.1", port: (silent.address() as AddressInfo).port, pins: [own.pin] };
  const dial = { credentials: member, timeoutMs: 50_000, handshakeMs: 100, wallMs: Date.now() };
  await assert.rejects(dialPinned(target, dial), {
    failure: "unreachable",
    message: "no TLS handshake within 100 ms",
  });
  silent.close();
});

test("R16 idle handshakes make room for new ones, and strangers for strangers", async () => {
  await listener.close();
  listener = await listening({ maxHandshakes: 4, maxUnknown: 2, unknownPerSecond: 1000 });
  port = await listener.listen();
  const idle = Array.from({ length: 50 }, () => connectTcp({ host: "127.0.0.1", port }));
  for (const socket of idle) socket.on("error", () => {});
  assert.equal(await standing(member), "member");
  assert.ok(listener.open.handshakes <= 4, String(listener.open.handshakes));
  for (let at = 0; at < 5; at++) {
    await dialPinned(
      { host: "127.0.0.1", port, pins: [own.pin] },
      { credentials: stranger, timeoutMs: 20_000, wallMs: Date.now() },
    );
  }
  await until("two strangers stay", () => listener.open.strangers <= 2 || undefined);
  for (const socket of idle) socket.destroy();
});

test("strangers who say nothing hold up no stop", async () => {
  const idle = Array.from({ length: 60 }, () => connectTcp({ host: "127.0.0.1", port }));
  const gone = Promise.all(idle.map(ended));
  await until("all have begun", () => listener.open.handshakes === 60 || undefined);
  const startedMs = performance.now();
  await listener.close();
  // A handshake may take three seconds.
  assert.ok(performance.now() - startedMs < 2000);
  await gone;
  assert.deepEqual(told, []);
});

test("strangers begin only so many handshakes a second; an address from which a member called is free", async (t) => {
  const nowMs = clock.monotonicMs();
  const frozen = t.mock.method(clock, "monotonicMs", () => nowMs);
  await listener.close();
  listener = await listening({ unknownPerSecond: 3 });
  port = await listener.listen();
  let rejections = 0;
  for (let at = 0; at < 10; at++) {
    try {
      await standing(stranger);
    } catch {
      rejections++;
    }
  }
  assert.ok(rejections > 0);
  frozen.mock.restore();
  // The same address: until a token is there again it is one of the many.
  await until(
    "the member is in",
    async () => (await standing(member).catch(() => undefined)) === "member" || undefined,
  );
  for (let at = 0; at < 10; at++) assert.equal(await standing(member), "member");
});

test("it closes at once, whatever callers have begun and not ended", async () => {
  const idle = connectTcp({ port, host: "127.0.0.1" });
  idle.on("error", () => {});
  await until("the handshake is awaited", () => listener.open.handshakes === 1 || undefined);
  const since = performance.now();
  await listener.close();
  assert.ok(performance.now() - since < 2500);
});
