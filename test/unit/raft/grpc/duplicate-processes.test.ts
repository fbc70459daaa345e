import assert from "node:assert/strict";
import { test } from "node:test";
import { DuplicateProcesses } from "#raft/grpc/duplicate-processes.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";

type Responding = Parameters<DuplicateProcesses["evaluate"]>[1];

const PING_MS = 100;

function aPeer() {
  const clock = new TestClock();
  const processes = new DuplicateProcesses(clock, PING_MS);
  /** @param others the processes that have just responded */
  const verdictOn = (process: number, others: number[], hasMoved = false) => {
    const responding = others.map((one) => ({ process: one, heardAtMs: clock.monotonicMs() }));
    return processes.evaluate({ process, hasMoved }, [undefined, ...responding] as Responding);
  };
  return { clock, verdictOn };
}

test("a caller is welcome if no other process is known to respond", () => {
  const { verdictOn } = aPeer();
  assert.deepEqual(
    [verdictOn(1, []), verdictOn(1, [1]), verdictOn(1, [0]), verdictOn(0, [1], true)],
    Array(4).fill("welcome"),
  );
});

test("a caller is an impostor once the other process responds more than a ping after its first call", () => {
  const { clock, verdictOn } = aPeer();
  const verdicts = [0, PING_MS, 1].map((ms) => {
    clock.tick(ms);
    return verdictOn(2, [1]);
  });
  assert.deepEqual([...verdicts, verdictOn(3, [1])], ["unclear", "unclear", "impostor", "unclear"]);
});

test("a caller at a new address waits five pings for a process at the old one", () => {
  const { clock, verdictOn } = aPeer();
  const verdicts = [0, 5 * PING_MS - 1, 1].map((ms) => {
    clock.tick(ms);
    return verdictOn(2, [], true);
  });
  assert.deepEqual(verdicts, ["unclear", "unclear", "welcome"]);
});
