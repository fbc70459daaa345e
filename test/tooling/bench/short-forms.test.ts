// Every bench runs, in its shortest form, so that none rots between two measurements. What so short runs find decides nothing.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { describe, test } from "node:test";
import { postgresqlMissing } from "#test/databases/postgresql.ts";
import { withoutOwnNetworks } from "#test/sites/own-network.ts";

const SHORTEST: Readonly<Record<string, readonly string[]>> = {
  transit: ["--only=encrypt", "--connections=32"],
  cluster: ["--connections=32"],
  "lost-leader": ["--only=kill"],
  idle: [],
  "agent-start": [],
  everyday: ["floor", "--rows=mixed"],
  "kv-handlers": [],
  "http-front": ["--only=http1,GET"],
  log: ["--seconds=1"],
  bodies: ["--count=2"],
  revocation: ["--certificates=200"],
  bulk: ["floor", "--client"],
  scale: [],
  overload: [],
  queues: ["--only=password_hash,outbound"],
  memory: ["--nodes=1", "--limit=0"],
  accounts: [],
  sites: ["--writes=10"],
};
/** Other test files run these. `beside` is a step of the gate; `openbao` and `degraded` need programs that not every machine has. */
const ELSEWHERE = ["kv", "raft", "consensus", "failover", "fleet", "beside", "openbao", "degraded"];

function bench(...options: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, ["--no-warnings", "bench/main.ts", ...options], { encoding: "utf8" });
}

describe("the shortest form of each bench", () => {
  for (const [name, options] of Object.entries(SHORTEST)) {
    const skip = (name === "accounts" && postgresqlMissing()) || (name === "sites" && withoutOwnNetworks());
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
