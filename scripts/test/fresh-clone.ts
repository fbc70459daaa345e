// `npm test -- --fresh-clone`: clones what is committed, installs, starts, takes the tour there, and stops; then installs the
// same commit by its git URL. Needs the package registry.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, NEIGHBOURS_OF_LOCAL_CLUSTER } from "#test/server/free-port.ts";
import { assertTour, runInShell, startLocal, tourCommands } from "#test/tour/run-tour.ts";

const repository = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "coffer-clone-"));
const clone = join(folder, "coffer");

function run(program: string, ...args: string[]): void {
  console.log(`$ ${program} ${args.join(" ")}`);
  const { status } = spawnSync(program, args, { cwd: folder, stdio: "inherit" });
  assert.equal(status, 0, `${program} ended with ${status}`);
}

try {
  run("git", "clone", "-q", repository, clone);
  run("npm", "--prefix", clone, "ci");
  const port = await freePort(NEIGHBOURS_OF_LOCAL_CLUSTER);
  const cluster = await startLocal(["npm", "start", "--", `-port=${port}`], clone);
  try {
    assertTour(runInShell(tourCommands(clone, port), clone));
  } finally {
    await cluster.stop();
  }
  console.log("a fresh clone installs, starts, does what the tour shows, and stops");
  const place = join(folder, "elsewhere");
  mkdirSync(place);
  run("npm", "--prefix", place, "install", `git+file://${clone}`);
  run(join(place, "node_modules/.bin/coffer"), "version");
  console.log("its git URL installs, too");
} finally {
  rmSync(folder, { recursive: true, force: true });
}
