import assert from "node:assert/strict";
import { test } from "node:test";
import { StandbyWarmUp } from "#apps/server/request/forwarding/standby-warm-up.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("some requests are run, one at a time, and a failed one is nobody's business", async () => {
  let nowMs = 0;
  const begun: Request[] = [];
  let end = (_error?: Error): void => {};
  const warmUp = new StandbyWarmUp({
    clock: { monotonicMs: () => nowMs },
    warmUp: (request) => {
      begun.push(request);
      return new Promise((resolve, reject) => {
        end = (error) => (error ? reject(error) : resolve());
      });
    },
  });
  const consider = async (atMs: number): Promise<number> => {
    nowMs = atMs;
    warmUp.consider(aRequest());
    await turn();
    return begun.length;
  };
  assert.deepEqual([await consider(0), await consider(100)], [1, 1], "the first is still under way");
  end(new Error("permission denied"));
  await turn();
  assert.deepEqual([await consider(110), await consider(120)], [2, 2], "the next one is soon enough");
  end();
});

test("slow requests go to the leader, because they would block the standby", async () => {
  const begun: Request[] = [];
  const warmUp = new StandbyWarmUp({
    clock: { monotonicMs: () => 0 },
    warmUp: async (request) => void begun.push(request),
  });
  const batch = new RawJson(utf8(JSON.stringify(Array(1000).fill({ plaintext: "c2VjcmV0" }))));
  warmUp.consider(aRequest({ parameters: new Map([["batch_input", batch]]) }));
  await turn();
  assert.equal(begun.length, 0);
  warmUp.consider(aRequest());
  await turn();
  assert.equal(begun.length, 1);
});
