// A reporter for Node's test runner that fails the run when a test file does not exit. `--test-timeout` covers
// only single tests, so a leaked socket or child process would otherwise block the run without naming a file.
import { spawnSync } from "node:child_process";
import { writeSync } from "node:fs";
import { resolve } from "node:path";
import type { TestEvent } from "node:test/reporters";

export const DEADLINE_SECONDS = Number(process.env.COFFER_TEST_FILE_SECONDS ?? 600);

// biome-ignore lint/style/noDefaultExport: the runner takes a reporter as a default export
export default async function* fileDeadline(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const timers = new Map<string, NodeJS.Timeout>();
  for await (const { type, data } of events) {
    if (type !== "test:dequeue" && type !== "test:complete") continue;
    const { file, name } = data;
    // The runner represents each file as a test that is named after it.
    if (file !== resolve(name)) continue;
    clearTimeout(timers.get(file));
    if (type === "test:dequeue") timers.set(file, setTimeout(abort, DEADLINE_SECONDS * 1000, name).unref());
  }
  yield "";
}

function abort(file: string): void {
  const processes = spawnSync("ps", ["-eo", "pid,ppid,etime,comm"], { encoding: "utf8" }).stdout ?? "";
  writeSync(process.stderr.fd, `\n${processes}\n✖ ${file} did not exit within ${DEADLINE_SECONDS} seconds\n`);
  // The runner then stops its files and reports them as interrupted.
  process.kill(process.pid, "SIGTERM");
}
