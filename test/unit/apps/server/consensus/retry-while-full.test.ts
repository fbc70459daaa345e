import assert from "node:assert/strict";
import { test } from "node:test";
import { retryWhileFull } from "#apps/server/consensus/level-state-port.ts";

const noSpace = () => new Error("IO error: 000005.log: No space left on device");

test("a write that finds the disk full is made once there is room again", async () => {
  let hasRoom = false;
  let tries = 0;
  await retryWhileFull(
    async () => {
      tries++;
      if (tries === 3) hasRoom = true;
      if (tries < 4) throw noSpace();
    },
    { hasRoom: async () => hasRoom },
  );
  assert.equal(tries, 4);
});

test("any other failure is told at once", async () => {
  const failing = retryWhileFull(() => Promise.reject(new Error("IO error: bad sector")), {
    hasRoom: async () => false,
  });
  await assert.rejects(failing, /bad sector/);
});
