import assert from "node:assert/strict";
import { test } from "node:test";
import { BacklogError } from "#core/audit/audit-device.ts";
import { StreamDevice } from "#core/audit/devices/stream-device.ts";
import { EMPTY_BYTES, utf8 } from "#lib/base/bytes.ts";
import { ManualScheduler } from "../stage/manual-scheduler.ts";
import { MemorySink } from "../stage/memory-sink.ts";
import { auditDeviceContract } from "./audit-device-contract.ts";

auditDeviceContract("standard output", () => {
  const sink = new MemorySink();
  return {
    device: new StreamDevice(sink, new ManualScheduler()),
    content: () => sink.text,
    setBroken(isBroken) {
      sink.failure = isBroken ? Object.assign(new Error("write EPIPE"), { code: "EPIPE" }) : undefined;
    },
    async [Symbol.asyncDispose]() {},
  };
});

test("a reader that stops reading is given five seconds, and no timer stays behind", async () => {
  const sink = new MemorySink();
  const scheduler = new ManualScheduler();
  const device = new StreamDevice(sink, scheduler);
  sink.hold();
  const late = device.append(utf8("late\n"));
  scheduler.advanceMs(4999);
  const seen = await Promise.race([late.then(() => "taken"), Promise.resolve("waiting")]);
  assert.equal(seen, "waiting");
  scheduler.advanceMs(1);
  await assert.rejects(late, /not read for 5000 ms/);
  sink.release();
  await device.append(utf8("next\n"));
  assert.equal(sink.text, "late\nnext\n");
  assert.equal(scheduler.timers, 0);
});

test("the queue for a reader is bounded", async () => {
  const sink = new MemorySink();
  const device = new StreamDevice(sink, new ManualScheduler());
  sink.hold();
  const large = new Uint8Array(3 * 1024 * 1024);
  void device.append(large);
  void device.append(large);
  await assert.rejects(device.append(large), /more than 8388608 bytes are waiting/);
  sink.release();
  await device.append(large);
});

test("one chunk of any size may wait, and neither it nor the others are in each other's way", async () => {
  const sink = new MemorySink();
  const device = new StreamDevice(sink, new ManualScheduler());
  sink.hold();
  const huge = new Uint8Array(9 * 1024 * 1024);
  const taken = [utf8("before\n"), huge, utf8("after\n"), EMPTY_BYTES].map((lines) => device.append(lines));
  await assert.rejects(device.append(huge), BacklogError);
  sink.release();
  await Promise.all(taken);
  await device.append(huge);
});

test("a disabled device takes nothing more", async () => {
  const device = new StreamDevice(new MemorySink(), new ManualScheduler());
  device.close();
  await assert.rejects(device.append(utf8("x\n")), /closed/);
});
