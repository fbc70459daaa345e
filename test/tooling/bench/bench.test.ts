// The benches' own machinery: a short run of a whole one, verdicts, and what a comparison says.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gatesOf as besideGatesOf } from "../../../bench/beside/beside-gates.ts";
import { gatesOf as failoverGatesOf } from "../../../bench/failover/failover-gates.ts";
import { newReport, type Report } from "../../../bench/report/report.ts";
import { RELEASED } from "../../../scripts/release/previous-release.ts";

function bench(...options: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, ["--no-warnings", "bench/main.ts", ...options], { encoding: "utf8" });
}

test("a quick benchmark writes a report that can be compared", () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-bench-test-"));
  try {
    const file = join(folder, "report.json");
    const run = bench("features", "--quick", "--cli", "--only=^kv2 read$", `--json=${file}`);
    assert.equal(run.status, 0, run.stderr);
    const report = JSON.parse(readFileSync(file, "utf8")) as Report;
    const [row] = report.rows;
    assert.ok(row?.name === "kv2 read" && row.figures.ms);
    row.figures.ms *= 2;
    const after = join(folder, "after.json");
    writeFileSync(after, JSON.stringify(report));
    assert.match(bench("--compare", file, after).stdout, /ms .* 100\.0 %/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("beside the last release a third more CPU time or much more memory is a fault, beside other programs nothing", () => {
  const name = `kv2 write, 32 conn, beside ${RELEASED}`;
  const ofCluster = `kv2 write, 3 nodes, 32 conn, beside ${RELEASED}`;
  const memory = `memory after it, 3 nodes, beside ${RELEASED}`;
  const rows = [
    { name, figures: { cpu: 1.34, allocated: 1.1 } },
    { name: ofCluster, figures: { cpu: 1.34, allocated: 1.41 } },
    { name: memory, figures: { memory: 1.41 } },
    { name: "kv2 write, 32 conn, beside /usr/bin/vault", figures: { cpu: 9 } },
  ];
  assert.deepEqual(
    besideGatesOf({ rows }).map((gate) => [gate.name, gate.pass]),
    [
      [`${name}: bytes allocated`, true],
      [`${name}: processor time`, false],
      [`${ofCluster}: bytes allocated`, false],
      [`${ofCluster}: processor time`, true],
      [`${memory}: memory`, false],
    ],
  );
});

test("an unknown bench is rejected with the list of those there are", () => {
  const { status, stdout, stderr } = bench("feature");
  assert.equal(status, 1);
  assert.match(stderr, /no bench feature/);
  assert.match(stdout, /features +every feature/);
});

test("a quick failover bench takes the leader away from writers, whom the other nodes never fail", () => {
  const run = bench("failover", "--quick", "--only=step-down", "--json=-");
  assert.equal(run.status, 0, run.stderr);
  const { rows, gates } = JSON.parse(run.stdout) as Report;
  const outage = rows.find(({ name }) => name === "after step-down")?.figures;
  assert.ok((outage?.gapMaxMs ?? 0) > 0 && (outage?.electionTimeoutMaxMs ?? 0) >= 500);
  assert.ok(gates.find(({ name }) => name === "step-down: failedElsewhere")?.pass, run.stderr);
});

test("a silent leader may cost what its followers' timeout says, a killed one less", () => {
  const report = newReport("failover", {});
  report.rows.push({ name: "after kill -9", figures: { gapP50Ms: 401, gapMaxMs: 1200 } });
  report.rows.push({ name: "after SIGSTOP", figures: { gapMaxMs: 9000, gapOfLongLimit: 1 } });
  assert.deepEqual(
    failoverGatesOf(report).map(({ name, pass }) => [name, pass]),
    [
      ["kill -9: gapP50Ms", false],
      ["kill -9: gapMaxMs", true],
      ["SIGSTOP: gapOfLongLimit", true],
    ],
  );
});
