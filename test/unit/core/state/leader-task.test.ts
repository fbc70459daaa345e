import assert from "node:assert/strict";
import { test } from "node:test";
import { PeriodicLeaderTask } from "#core/state/leader-task.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";

function aTask(work: (turn: number) => void) {
  const clock = new TestClock();
  const logger = new RecordingLogger();
  let turns = 0;
  const task = new PeriodicLeaderTask({
    name: "the work",
    everyMs: 1000,
    logger,
    pause: clock.pause,
    work: async () => work(++turns),
  });
  const settle = () => new Promise((resolve) => setImmediate(resolve));
  return { clock, logger, task, settle, turns: () => turns };
}

test("it is done at once, then at its interval, and no more when leadership is lost", async () => {
  const { clock, task, settle, turns } = aTask(() => {});
  task.start();
  await settle();
  assert.equal(turns(), 1);
  clock.tick(999);
  await settle();
  assert.equal(turns(), 1);
  clock.tick(1);
  await settle();
  assert.equal(turns(), 2);
  await task.stop();
  clock.tick(5000);
  await settle();
  assert.equal(turns(), 2);
});

test("failures are logged and retried; a sealed node is not a failure", async () => {
  const { clock, logger, task, settle, turns } = aTask((turn) => {
    if (turn === 1) throw new Error("full");
    if (turn === 2) throw new VaultError("sealed", "Vault is sealed");
  });
  task.start();
  await settle();
  clock.tick(1000);
  await settle();
  clock.tick(1000);
  await settle();
  assert.equal(turns(), 3);
  assert.deepEqual(logger.messages("warn"), ["the work failed; will retry"]);
  await task.stop();
});
