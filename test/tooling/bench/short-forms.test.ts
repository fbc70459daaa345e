// Every bench runs, in its shortest form, so that none rots between two measurements. What so short runs find decides nothing.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { describe, test } from "node:test";
import { withoutOwnNetworks } from "#test/sites/own-network.ts";

const SHORTEST: Readonly<Record<string, readonly string[]>> = {
  features: ["--standby"],
  "lost-leader": ["--only=kill"],
  "agent-start": [],
  start: [],
  everyday: ["floor", "--rows=mixed"],
  bodies: ["--count=2"],
  revocation: ["--certificates=200"],
  bulk: ["floor", "--client"],
  scale: [],
  overload: [],
  queues: ["--only=password_hash,outbound"],
  memory: ["--nodes=1", "--limit=0"],
  sites: ["--writes=10"],
};
/** Other test files run these. `beside` is a step of the gate; `degraded` needs programs that not every machine has. */
const ELSEWHERE = ["failover", "fleet", "beside", "degraded"];

function bench(...options: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, ["--no-warnings", "bench/main.ts", ...options], { encoding: "utf8" });
}

describe("the shortest form of each bench", () => {
  for (const [name, options] of Object.entries(SHORTEST)) {
    const skip = name === "sites" && withoutOwnNetworks();
    test(name, { skip }, () => {
      const { status, stdout, stderr } = bench(name, "--quick", ...options);
      assert.equal(status, 0, stdout + stderr);
    });
  }

  test("no bench is left out", () => {
    const listed = [...bench("--help").stdout.matchAll(/^ {2}(\S+) /gm)].map(([, name]) => name);
    assert.deepEqual(listed.sort(), [...Object.keys(SHORTEST), ...ELSEWHERE].sort());
  });
});
