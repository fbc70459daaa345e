import assert from "node:assert/strict";
import dgram from "node:dgram";
import { once } from "node:events";
import net, { type AddressInfo } from "node:net";
import { test } from "node:test";
import type { Scheduler } from "#core/audit/audit-device.ts";
import { readDeviceSettings } from "#core/audit/device-settings.ts";
import { openLink } from "#core/audit/devices/audit-link.ts";
import { LinkDevice } from "#core/audit/devices/link-device.ts";
import type { SocketTarget } from "#core/audit/devices/socket-target.ts";
import { EMPTY_BYTES, utf8 } from "#lib/base/bytes.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";
import { ManualScheduler } from "../stage/manual-scheduler.ts";
import { ScratchDirectory } from "../stage/scratch-directory.ts";

const realTime: Scheduler = {
  atEndOfTurn: (run) => void setImmediate(run),
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

function deviceOf(
  options: Record<string, string>,
  scheduler = realTime,
  monotonicMs = () => performance.now(),
) {
  const { target } = readDeviceSettings({ type: "socket", options });
  const { writeTimeoutMs: timeoutMs } = target as SocketTarget;
  return new LinkDevice({ timeoutMs, scheduler, monotonicMs, open: () => openLink(target as SocketTarget) });
}

/** Takes lines, and can be ended and started again on the same place. */
class Collector implements AsyncDisposable {
  text = "";
  readonly #sockets = new Set<net.Socket>();
  readonly #server = net.createServer((socket) => {
    socket.unref();
    this.#sockets.add(socket);
    socket.on("error", () => {});
    socket.on("data", (data) => {
      this.text += data;
    });
  });

  async listen(place: number | string): Promise<string> {
    this.#server.listen(typeof place === "string" ? { path: place } : { port: place, host: "127.0.0.1" });
    this.#server.unref();
    await once(this.#server, "listening");
    const address = this.#server.address() as AddressInfo | string;
    return typeof address === "string" ? address : `127.0.0.1:${address.port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    if (this.#server.listening) await new Promise((resolve) => this.#server.close(resolve));
  }
}

test("lines go to a tcp server, in order", async () => {
  await using collector = new Collector();
  const device = deviceOf({ address: await collector.listen(0) });
  await Promise.all([device.append(utf8("one\n")), device.append(utf8("two\n"))]);
  await until("the lines arrive", () => collector.text === "one\ntwo\n" || undefined);
  device.close();
});

test("lines go to a unix socket", async () => {
  using scratch = new ScratchDirectory();
  await using collector = new Collector();
  const device = deviceOf({ address: await collector.listen(scratch.file("s")), socket_type: "unix" });
  await device.append(utf8("one\n"));
  await until("the lines arrive", () => collector.text === "one\n" || undefined);
  device.close();
});

test("each line is a datagram of its own over udp", async () => {
  const server = dgram.createSocket("udp4").bind(0, "127.0.0.1");
  await once(server, "listening");
  const got: string[] = [];
  server.on("message", (message) => got.push(message.toString()));
  const device = deviceOf({ address: `127.0.0.1:${server.address().port}`, socket_type: "udp" });
  await device.append(utf8("one\ntwo\n"));
  await until("the lines arrive", () => got.length === 2 || undefined);
  assert.deepEqual(got, ["one\n", "two\n"]);
  device.close();
  server.close();
});

test("a server that was started again gets the next lines", async () => {
  const first = new Collector();
  const address = await first.listen(await freePort());
  const device = deviceOf({ address }, realTime, () => Number.POSITIVE_INFINITY);
  await device.append(utf8("one\n"));
  await first[Symbol.asyncDispose]();
  await assert.rejects(device.append(utf8("lost\n")));
  await using second = new Collector();
  await second.listen(Number(address.split(":")[1]));
  await device.append(utf8("two\n"));
  await until("the lines arrive", () => second.text === "two\n" || undefined);
  device.close();
});

test("a peer that takes nothing costs the write timeout", async () => {
  const scheduler = new ManualScheduler();
  const never = new Promise<void>(() => {});
  let links = 0;
  const open = async () => {
    links++;
    return { isOpen: true, write: () => never, close: () => {} };
  };
  const device = new LinkDevice({ timeoutMs: 2000, scheduler, monotonicMs: () => 0, open });
  await device.append(EMPTY_BYTES);
  const large = device.append(new Uint8Array(8 * 1024 * 1024));
  const failed = assert.rejects(large, /the entries were not accepted within 2000 ms/);
  scheduler.advanceMs(2000);
  await until("the lines arrive", () => links === 2 || undefined);
  scheduler.advanceMs(2000);
  await failed;
  assert.equal(scheduler.timers, 0);
  device.close();
});

test("a collector that makes progress gets a backlog of any size and age", async () => {
  await using collector = new Collector();
  const scheduler = new ManualScheduler();
  const device = deviceOf({ address: await collector.listen(0) }, scheduler);
  await device.append(EMPTY_BYTES);
  const lines = ["a", "b", "c"].map((letter) => `${letter.repeat(9 * 1024 * 1024)}\n`);
  const taken = Promise.all(lines.map((line) => device.append(utf8(line))));
  await new Promise(setImmediate);
  scheduler.advanceMs(2000);
  await taken;
  await until("the lines arrive", () => collector.text.length >= 3 * (9 * 1024 * 1024 + 1) || undefined);
  assert.ok(collector.text === lines.join(""));
  device.close();
});
