import assert from "node:assert/strict";
import { test } from "node:test";
import { RoomForRestore } from "#apps/server/consensus/room-for-restore.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

test("a restore continues if space is freed just as its attempt fails", async () => {
  let [freeBytes, attempts] = [0, 0];
  using _disk = fakeFreeBytes(() => freeBytes);
  const room = new RoomForRestore({
    dataDirectory: "/none",
    status: { set() {} },
    logger: recordingLogger(),
  });
  const restoring = room.wait(async () => {
    freeBytes = 2 ** 30;
    if (++attempts === 1) throw new Error("No space left on device");
    return "restored";
  });
  await until("the second attempt", () => attempts === 2);
  assert.equal(await restoring, "restored");
});
