import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { RemoteSnapshots } from "#apps/server/consensus/raft-source.ts";
import type { StagedSnapshot } from "#raft/node/ports.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("a snapshot that is not wanted any more and cannot be removed stays where it is", async (t) => {
  const rejections: unknown[] = [];
  const note = (reason: unknown): number => rejections.push(reason);
  process.on("unhandledRejection", note);
  t.after(() => process.off("unhandledRejection", note));
  const snapshots = new RemoteSnapshots({
    request: () => ({}) as never,
    // No system call takes such a name.
    pull: async () => ({ directory: "\0", snapshot: { index: 7 } as never }),
    cancel: () => {},
    work: () => {},
    nameOf: String,
    logger: recordingLogger(),
  });
  const staged = await new Promise<StagedSnapshot | undefined>((done) => snapshots.pull(1, 1, done));
  assert.equal(staged?.snapshot.index, 7);
  staged.discard();
  await setImmediate();
  assert.deepEqual(rejections, []);
});
