import assert from "node:assert/strict";
import { test } from "node:test";
import { PolicyLoad } from "#apps/chaos/load/policy-load.ts";
import type { Step } from "#apps/chaos/load/step.ts";
import { type Requester, resultOf } from "#apps/chaos/requester.ts";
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

/** @returns the value read by an evaluation that allows `count` paths of a policy with two writes */
async function evaluate(count: number, { isCoffer = false, isWriting = false }): Promise<number | undefined> {
  const load = new PolicyLoad();
  await load.prepare({ isCoffer, require: async () => resultOf(204, "", true) } as unknown as Requester);
  const alwaysWrites = { below: () => 0, chance: () => false } as unknown as SeededRandom;
  const writes = [load.next(0, alwaysWrites), load.next(0, alwaysWrites)];
  if (!isWriting) for (const write of writes) write.settle(resultOf(204, "", true), "");
  const data = Object.fromEntries(
    ["policy-0/1", "policy-0/2"].slice(0, count).map((path) => [path, ["read"]]),
  );
  return (load.finalReads()[0] as Step).settle(resultOf(200, JSON.stringify({ data }), true), "")?.value;
}

test("on Vault and OpenBao, an evaluation that mixes versions during a write proves nothing", async () => {
  const values = await Promise.all([0, 1, 2].map((count) => evaluate(count, { isWriting: true })));
  assert.deepEqual(values, [undefined, 1, undefined]);
});

test("any other evaluation that mixes versions reads a value that was never written", async () => {
  assert.equal(await evaluate(2, {}), -1);
  assert.equal(await evaluate(2, { isCoffer: true, isWriting: true }), -1);
});
