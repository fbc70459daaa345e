// Load balancers name their clients by the PROXY protocol, in front of HTTP and of TLS.
import assert from "node:assert/strict";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { describe, test } from "node:test";
import { connect as connectTls } from "node:tls";
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import type { ProxyProtocolRules } from "#lib/http/proxy-protocol.ts";
import { readProxyHeader } from "#lib/http/proxy-protocol.ts";
import { aFront } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";
import { foreignTool, runTool } from "../../../compatibility/foreign-tool.ts";

const GET = "GET /v1/a HTTP/1.1\r\nHost: vault\r\n\r\n";
const LIST = "LIST /v1/a HTTP/1.1\r\nHost: vault\r\n\r\n";
const START = Buffer.from("\r\n\r\n\0\r\nQUIT\n");
const binary = (command: number, family: number, rest: string) => {
  const body = Buffer.from(rest, "hex");
  return Buffer.concat([START, Buffer.from([command, family, body.length >> 8, body.length & 255]), body]);
};
const TCP4 = "cb007107c0000201c83501bb";
const TCP6 = `20010db8${"00".repeat(11)}07${"00".repeat(16)}c83501bb`;
const ALWAYS: ProxyProtocolRules = { behavior: "use_always", authorizedCidrs: [] };

for (const [says, header, client] of [
  ["version 1, IPv4", Buffer.from("PROXY TCP4 203.0.113.7 192.0.2.1 51253 443\r\n"), "203.0.113.7:51253"],
  ["version 1, IPv6", Buffer.from("PROXY TCP6 2001:db8::7 ::1 51253 443\r\n"), "2001:db8::7:51253"],
  ["version 1, unknown", Buffer.from("PROXY UNKNOWN\r\n"), undefined],
  ["version 2, IPv4 and further data", binary(0x21, 0x11, `${TCP4}040001ff`), "203.0.113.7:51253"],
  ["version 2, IPv6", binary(0x21, 0x21, TCP6), "2001:db8:0:0:0:0:0:7:51253"],
  ["version 2, a health check", binary(0x20, 0x11, TCP4), undefined],
  ["version 2, a Unix socket", binary(0x21, 0x31, "00".repeat(216)), undefined],
] as const) {
  test(`${says}: the client is known once all of the header is there`, () => {
    const whole = Buffer.concat([header, Buffer.from(GET)]);
    for (let length = 1; length < header.length; length++)
      assert.equal(readProxyHeader(whole.subarray(0, length)), "incomplete");
    const read = readProxyHeader(whole);
    assert.ok(typeof read === "object");
    assert.equal(read.length, header.length);
    assert.equal(read.client && `${read.client.address}:${read.client.port}`, client);
  });
}

for (const [says, header] of [
  ["no address", Buffer.from("PROXY TCP4 here there 1 2\r\n")],
  ["an address of the other family", Buffer.from("PROXY TCP4 ::1 ::1 1 2\r\n")],
  ["a port that is none", Buffer.from("PROXY TCP4 10.0.0.1 10.0.0.2 99999 2\r\n")],
  ["no end", Buffer.from(`PROXY TCP4 ${"1".repeat(200)}`)],
  ["another version", binary(0x31, 0x11, TCP4)],
  ["half an address", binary(0x21, 0x11, "cb0071")],
] as const) {
  test(`a header with ${says} is malformed, and ends its connection alone`, async () => {
    assert.equal(readProxyHeader(header), "malformed");
    await using front = await aFront({ listener: { proxyProtocol: ALWAYS } });
    await using connection = await RawConnection.open(front);
    await connection.send(header);
    await connection.closed();
    assert.equal(connection.unread.length, 0, "nothing of it is read as HTTP");
    await using next = await RawConnection.open(front);
    await next.send(GET);
    assert.equal((await next.respond()).status, 200);
  });
}

describe("a listener", () => {
  const addressOf = (front: Awaited<ReturnType<typeof aFront>>) =>
    front.requests.map(({ connection }) => connection.remoteAddress);

  test("knows the client that the header names, however it is cut, and serves who sends none", async () => {
    await using front = await aFront({ listener: { proxyProtocol: ALWAYS } });
    const bytes = Buffer.concat([binary(0x21, 0x11, TCP4), Buffer.from(LIST + GET)]);
    for (const cut of [5, 20, 28, 40]) {
      await using connection = await RawConnection.open(front);
      await connection.send(bytes.subarray(0, cut));
      await new Promise((resolve) => setImmediate(resolve));
      await connection.send(bytes.subarray(cut));
      for (const _ of [LIST, GET]) assert.equal((await connection.respond()).status, 200);
    }
    await using plain = await RawConnection.open(front);
    await plain.send(LIST);
    assert.equal((await plain.respond()).status, 200);
    assert.deepEqual(addressOf(front), [...Array(8).fill("203.0.113.7"), "127.0.0.1"]);
  });

  test("reads it before TLS, for HTTP/1.1 and HTTP/2", async () => {
    await using front = await aFront({ tls: true, listener: { proxyProtocol: ALWAYS } });
    for (const header of [binary(0x21, 0x11, TCP4), Buffer.alloc(0)]) {
      const socket = connect(front.port, "127.0.0.1");
      socket.write(header);
      const secured = connectTls({ socket, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
      const session = connectHttp2("https://vault", { createConnection: () => secured });
      const stream = session.request({ ":path": "/v1/a" });
      await new Promise((resolve, reject) => stream.on("error", reject).on("end", resolve).resume());
      session.destroy();
    }
    assert.deepEqual(addressOf(front), ["203.0.113.7", "127.0.0.1"]);
  });

  test("tells of the first header that it does not expect", async () => {
    let noticed = 0;
    await using front = await aFront({ listener: { onProxyHeader: () => noticed++ } });
    const starts = ["WRONG ", "PROXY TCP4 203.0.113.7 192.0.2.1 51253 443\r\n", binary(0x21, 0x11, TCP4)];
    for (const [at, start] of starts.entries()) {
      await using connection = await RawConnection.open(front);
      await connection.send(Buffer.concat([Buffer.from(start), Buffer.from(GET)]));
      assert.equal((await connection.respond()).status, 400);
      assert.equal(noticed, Math.min(at, 1));
    }
  });

  test("tells of it behind TLS once the load balancer comes back, and goes on to serve", async () => {
    let noticed = 0;
    await using front = await aFront({ tls: true, listener: { onProxyHeader: () => noticed++ } });
    const begin = async (start: string | Buffer) => {
      await using connection = await RawConnection.open({ port: front.port });
      await connection.send(Buffer.concat([Buffer.from(start), Buffer.alloc(100)]));
      await connection.closed();
    };
    const isServed = async () => {
      const secured = connectTls({ port: front.port, rejectUnauthorized: false });
      await new Promise((resolve, reject) => secured.on("error", reject).on("secureConnect", resolve));
      secured.destroy();
    };
    await begin("no TLS at all, but something else");
    await isServed();
    for (const start of ["PROXY TCP4 203.0.113.7 192.0.2.1 51253 443\r\n", binary(0x21, 0x11, TCP4)]) {
      for (let turn = 0; turn < 2; turn++) await begin(start);
      assert.equal(noticed, 1);
      await isServed();
    }
  });

  test("CVE-2024-6468: believes and serves by who sends it, and goes on after others", async () => {
    for (const [behavior, cidr, seen] of [
      ["allow_authorized", "127.0.0.0/8", "203.0.113.7"],
      ["allow_authorized", "10.0.0.0/8", "127.0.0.1"],
      ["deny_unauthorized", "127.0.0.1", "203.0.113.7"],
      ["deny_unauthorized", "10.0.0.0/8", undefined],
    ] as const) {
      const proxyProtocol = { behavior, authorizedCidrs: [cidr] };
      await using front = await aFront({ listener: { proxyProtocol } });
      for (let turn = 0; turn < 2; turn++) {
        await using connection = await RawConnection.open(front);
        await connection.send(Buffer.concat([binary(0x21, 0x11, TCP4), Buffer.from(GET)]));
        if (seen === undefined) await connection.closed();
        else assert.equal((await connection.respond()).status, 200);
      }
      assert.deepEqual(addressOf(front), seen === undefined ? [] : [seen, seen]);
    }
  });

  test("closes at once although headers are awaited", async () => {
    const front = await aFront({ listener: { proxyProtocol: ALWAYS } });
    await using connection = await RawConnection.open(front);
    await front.listener.close(10_000);
    await connection.closed();
  });

  const curl = foreignTool("curl", ["--version"]);
  test("understands curl", { skip: curl.skip }, async () => {
    for (const tls of [false, true]) {
      await using front = await aFront({ tls, listener: { proxyProtocol: ALWAYS } });
      const url = `${tls ? "https" : "http"}://127.0.0.1:${front.port}/v1/a`;
      const named = ["--silent", "--fail", "--insecure", "--haproxy-protocol"];
      await runTool("curl", [...named, url]);
      assert.deepEqual(addressOf(front), ["127.0.0.1"]);
    }
  });
});

test("a flood refuses no connection by the address of its load balancer", async () => {
  const admission = Object.defineProperty(new ThreadAdmission(), "isFlooded", { value: true });
  await using front = await aFront({ tls: true, listener: { proxyProtocol: ALWAYS, admission } });
  for (let turn = 0; turn < 2; turn++) {
    await using connection = await RawConnection.open(front);
    await connection.send(GET);
    assert.equal((await connection.respond()).status, 200);
  }
});
