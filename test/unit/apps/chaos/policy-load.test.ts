import assert from "node:assert/strict";
import { test } from "node:test";
import { PolicyLoad } from "#apps/chaos/load/policy-load.ts";
import type { Step } from "#apps/chaos/load/step.ts";
import { resultOf } from "#apps/chaos/requester.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";

/** @returns the methods of each policy's changes, in order, such as "POST POST DELETE" */
function changesOf(respond: (step: Step) => void): string[] {
  const [load, random] = [new PolicyLoad(), new SeededRandom(1)];
  const changes = Array.from({ length: 500 }, () => {
    const step = load.next(0, random);
    if (step.intendedEffect === undefined) return [];
    respond(step);
    return [step.request];
  });
  const byPolicy = Map.groupBy(changes.flat(), ({ path }) => path);
  return [...byPolicy.values()].map((requests) => requests.map(({ method }) => method).join(" "));
}

test("the only change that a proxy may resend is a policy's last", () => {
  const changes = changesOf((step) => step.settle(resultOf(204, "", true), ""));
  assert.equal(changes[0], "POST POST DELETE");
  for (const methods of changes) assert.match(methods, /^POST( POST)*( DELETE)?$/);
});

test("a policy is not deleted while one of its writes may still take effect", () => {
  assert.doesNotMatch(changesOf((step) => step.fail?.(resultOf(504, "", true), "")).join(), /DELETE/);
});
