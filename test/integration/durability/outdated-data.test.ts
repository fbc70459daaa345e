// Data directories recorded from servers of the time before nodes had members, by commits 19e5228 and 3ae04b6: rejected
// with a way out, and left whole for the version that made them.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";
import { ServerProcess } from "#test/server/server-process.ts";

const RECORDED = join(import.meta.dirname, "testdata");

/** The last entry that is there, and its term. */
function endOfLog(folder: string): [number, number | undefined] {
  const directory = join(folder, "data/log");
  const log = SegmentedLog.open({ disk: new NodeDisk(), directory, whenAbsent: "refuse" });
  const { lastIndex } = log.state;
  const term = log.state.term(lastIndex);
  log.close();
  return [lastIndex, term];
}

for (const [name, why] of [
  ["first-sole-voter", "the log contains no members"],
  ["last-sole-voter", "node.json names no cluster"],
]) {
  test(`data of the ${name?.replaceAll("-", " ")} is rejected: ${why}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-outdated-"));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    execFileSync("tar", ["-xzf", join(RECORDED, `${name}.tar.gz`), "-C", folder]);
    const before = endOfLog(folder);
    await assert.rejects(
      ServerProcess.start({ tls: false, folder }),
      new RegExp(
        `the server ended:[\\s\\S]*${why}: the data directory was written by a version before 0.1.*Start that version`,
      ),
    );
    assert.deepEqual(endOfLog(folder), before);
    assert.ok(existsSync(join(folder, "data/state/CURRENT")));
  });
}
