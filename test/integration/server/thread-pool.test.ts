import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { threadMicros } from "../../../bench/process/usage.ts";

// Any use of the pool before the server sets its size would leave the default of four.
test("libuv's pool has more threads than hanging snapshot directories can block", {
  skip: !existsSync("/proc/self/task"),
}, async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const names = [...threadMicros(server.process.pid).keys()];
  // LevelDB's compaction thread inherits the name.
  assert.ok(names.filter((name) => name.startsWith("libuv-worker/")).length >= 8, names.join());
});
