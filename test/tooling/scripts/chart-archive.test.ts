import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { makeChartArchive } from "../../../scripts/release/chart-archive.ts";

const skip = process.platform !== "linux" && "releases need GNU tar";

test("a release's chart is named apart from the npm package, and uses the release's image", { skip }, (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-chart-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const name = makeChartArchive(folder, { version: "1.2.3", seconds: 0 });
  assert.equal(name, "coffer-chart-1.2.3.tgz");
  const chart = execFileSync("tar", ["-xOf", join(folder, name), "coffer/Chart.yaml"], { encoding: "utf8" });
  assert.match(chart, /^appVersion: 1\.2\.3-minimal$/m);
});
