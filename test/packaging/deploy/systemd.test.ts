// The units that are shipped, by systemd's own judgement.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { packagedUnit } from "../../../scripts/release/installed-tree.ts";

const UNIT = readFileSync(join(import.meta.dirname, "../../../deploy/systemd/coffer.service"), "utf8");
const isHere = spawnSync("systemd-analyze", ["--version"]).status === 0;

test("systemd finds nothing to object to in the unit, nor in that of packages", {
  skip: isHere ? false : "systemd-analyze is not on this machine",
}, () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-unit-"));
  const path = join(folder, "coffer.service");
  const objections = (unit: string): string => {
    // The program and its user are this machine's: only a server that is installed has its own.
    writeFileSync(
      path,
      unit.replace(/\/usr\/(local\/)?bin\/coffer/, "/bin/true").replaceAll("=coffer\n", "=root\n"),
    );
    const { stderr } = spawnSync("systemd-analyze", ["verify", path], { encoding: "utf8" });
    // It also reads the units that packages have installed, and objects to some of them.
    return stderr.replace(/^\/(?:usr\/)?lib\/systemd\/.*\n/gm, "");
  };
  try {
    assert.equal(objections(UNIT), "");
    assert.equal(objections(packagedUnit()), "");
    assert.match(objections(UNIT.replace("Restart=", "Restrat=")), /Restrat/, "it does look");
  } finally {
    rmSync(folder, { recursive: true });
  }
});
