// The short form of `npm run chaos -- sites`, which this test runs as people do: it needs a network of its own.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { withoutOwnNetworks } from "#test/sites/own-network.ts";

const SCRIPT = join(import.meta.dirname, "../../../../scripts/test/chaos-sites.ts");

test("of two sites 80 ms from each other one is killed, later one is cut off: what clients were told is true on each side", {
  skip: withoutOwnNetworks(),
}, (t) => {
  // All but autopilot's cleanup, which takes more than a minute.
  const incidents = "rotate,restore,rotate-root,rekey,remove-peer,restart";
  const args = ["--no-warnings", SCRIPT, "--seconds", "2", "--seed", "1", "--incidents", incidents];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  for (const line of stdout.trim().split("\n")) t.diagnostic(line);
  assert.equal(status, 0, stdout + stderr);
});
