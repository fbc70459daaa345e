// One short, seeded run of `coffer chaos -local` with the most severe faults. `npm run nightly` has the long runs.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { freePort } from "#test/server/free-port.ts";
import { checkOut, hasCommit } from "../../../../bench/beside/commit-tree.ts";
import { RELEASED } from "../../../../scripts/release/previous-release.ts";

const COFFER = join(import.meta.dirname, "../../../../bin/coffer");
const FAULTS = ["kill", "one-way-partition", "pause", "disk-full", "restart-without-quorum"];
/** Draws short faults. */
const SEED = 289;

test("three local nodes lose nothing under faults", { skip: process.platform !== "linux" }, async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-short-run-"));
  const page = join(folder.path, "report.html");
  const faults = [...FAULTS];
  const flags = [
    `-seed=${SEED}`,
    `-port=${await freePort(24)}`,
    "-rate=300",
    `-report=${page}`,
    "-format=json",
  ];
  if (hasCommit(RELEASED)) {
    faults.push("previous-release");
    flags.push(`-previous-release=${checkOut(RELEASED, join(folder.path, RELEASED))}`);
  } else t.diagnostic(`this clone lacks the release ${RELEASED}`);
  const { status, stdout, stderr } = spawnSync(COFFER, ["chaos", "-local", `-fault=${faults}`, ...flags], {
    encoding: "utf8",
    // The nodes must ignore the settings of a real server on this machine.
    env: {
      ...process.env,
      VAULT_RAFT_PATH: join(folder.path, "real"),
      BAO_RAFT_NODE_ID: "real",
      VAULT_STATIC_SEAL_CURRENT_KEY: "real",
    },
  });
  t.diagnostic(stderr);
  assert.equal(status, 0, stdout + stderr);
  const report = JSON.parse(stdout);
  assert.deepEqual(report.faults.map(({ name }: { name: string }) => name).sort(), faults.sort());
  // Whether any write gets a 503 depends on timing.
  for (const { name, cases } of report.checks) assert.ok(cases > 0 || name === "not-executed", name);
  assert.ok(report.outages.some(({ fault }: { fault: string }) => fault === "restart-without-quorum"));
  assert.match(readFileSync(page, "utf8"), /<rect class="outage"/);
});
