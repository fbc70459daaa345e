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

test("a reader that stops reading is given ten seconds, and no timer stays behind", async () => {
  const sink = new MemorySink();
  const scheduler = new ManualScheduler();
  const device = new StreamDevice(sink, scheduler);
  sink.hold();
  const late = device.append(utf8("late\n"));
  scheduler.advanceMs(9999);
  const seen = await Promise.race([late.then(() => "taken"), Promise.resolve("waiting")]);
  assert.equal(seen, "waiting");
  scheduler.advanceMs(1);
  await assert.rejects(late, /not read for 10000 ms/);
  sink.release();
  await device.append(utf8("next\n"));
  assert.equal(sink.text, "late\nnext\n");
  assert.equal(scheduler.timers, 0);
});

const HUGE = new Uint8Array(9 * 1024 * 1024).fill(0x20);

function aHeldDevice() {
  const [sink, scheduler] = [new MemorySink(), new ManualScheduler()];
  sink.hold();
  return { sink, scheduler, device: new StreamDevice(sink, scheduler) };
}

test("a reader that makes progress gets a backlog of any size and age, in order", async () => {
  const { sink, scheduler, device } = aHeldDevice();
  const taken = [utf8("a"), HUGE, HUGE, utf8("b"), HUGE, EMPTY_BYTES, utf8("c")].map((lines) =>
    device.append(lines),
  );
  for (; sink.progress < 10; scheduler.advanceMs(10_000)) sink.progress++;
  sink.release();
  await Promise.all(taken);
  assert.equal(sink.text.replace(/ +/g, ""), "abc");
});

test("a full backlog drops the lines that another device has recorded, but one huge entry does not fill it", async () => {
  const { sink, device } = aHeldDevice();
  const recorded = Promise.resolve();
  const taken = [HUGE, utf8("kept"), HUGE].map((lines) => device.append(lines, recorded));
  await assert.rejects(device.append(utf8("dropped"), recorded), BacklogError);
  sink.release();
  await Promise.all(taken);
  assert.equal(sink.text.trim(), "kept");
});

test("a reader that has stopped fails the whole backlog, which grows no further until it returns", async () => {
  const { sink, scheduler, device } = aHeldDevice();
  const failed = [HUGE, HUGE, HUGE].map((lines) => assert.rejects(device.append(lines), /not read/));
  scheduler.advanceMs(10_000);
  await Promise.all(failed);
  await assert.rejects(device.append(utf8("more")), /more than 8388608 bytes are waiting/);
  sink.release();
  await device.append(utf8("more"));
});

test("a disabled device takes nothing more", async () => {
  const device = new StreamDevice(new MemorySink(), new ManualScheduler());
  device.close();
  await assert.rejects(device.append(utf8("x\n")), /closed/);
});
