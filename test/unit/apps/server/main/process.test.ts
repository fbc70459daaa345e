import assert from "node:assert/strict";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { constants, getPriority } from "node:os";
import { test } from "node:test";
import { assertPortsFree, lowerPriority } from "#apps/server/main/process.ts";

test("a process that makes way does so with all its threads", { skip: process.platform !== "linux" }, () => {
  lowerPriority();
  const priorities = readdirSync("/proc/self/task").map((thread) => getPriority(Number(thread)));
  assert.ok(priorities.length > 1);
  assert.deepEqual(new Set(priorities), new Set([constants.priority.PRIORITY_BELOW_NORMAL]));
});

test("a host name and its address cannot share a port, and the check releases it", async () => {
  const { address: host } = await lookup("localhost");
  const probe = createServer().listen(0, host);
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  await assert.rejects(
    assertPortsFree([
      { host: "localhost", port },
      { host, port },
    ]),
    /address already in use \(this node also uses localhost:/,
  );
  await assertPortsFree([{ host, port }]);
});
