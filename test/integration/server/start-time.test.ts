// How long users wait for one process.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { checkTime } from "#test/check-time.ts";
import { median } from "#test/median.ts";
import { ServerProcess } from "#test/server/server-process.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/vault");
const START_MS = 1000;
const STATUS_MS = 300;

test("server -dev is ready within a second", async (t) => {
  const times: number[] = [];
  // The first fills the cache of compiled code.
  for (let turn = 0; turn < 6; turn++) {
    const startedMs = performance.now();
    await using server = await ServerProcess.start({ dev: ["-dev-root-token-id=root"] });
    times.push(performance.now() - startedMs);
    await server.end("SIGTERM");
  }
  await checkTime(t, {
    what: "the quickest start",
    tookMs: Math.min(...times.slice(1)),
    limitMs: START_MS,
  });
});

test("vault status takes at most 0.3 seconds, the whole process, in the median of ten", async (t) => {
  await using server = await ServerProcess.start({ dev: ["-dev-root-token-id=root"] });
  const env = { ...process.env, VAULT_ADDR: server.address };
  const times = Array.from({ length: 10 }, () => timeOf(LAUNCHER, ["status"], env));
  await checkTime(t, { what: "vault status", tookMs: median(times), limitMs: STATUS_MS });
});

function timeOf(program: string, args: readonly string[], env: NodeJS.ProcessEnv): number {
  const startedMs = performance.now();
  const { status, stderr } = spawnSync(program, args, { env, encoding: "utf8" });
  assert.equal(status, 0, stderr);
  return performance.now() - startedMs;
}
