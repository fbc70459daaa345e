import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

// Any use of the pool before the server sets its size would leave the default of four.
test("libuv's pool has more threads than hanging snapshot directories can block", {
  skip: !existsSync("/proc/self/task"),
}, async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const tasks = `/proc/${server.process.pid}/task`;
  const names = readdirSync(tasks).map((id) => readFileSync(`${tasks}/${id}/comm`, "utf8").trim());
  // LevelDB's compaction thread inherits the name.
  assert.ok(names.filter((name) => name === "libuv-worker").length >= 8, names.join());
});
