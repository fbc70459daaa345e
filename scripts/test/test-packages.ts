// `npm test -- --packages [filter ...]`: installs what a release has as its users do: packages on fresh systems without a network, and the
// container image. Needs root, mmdebstrap, Debian's packages, rpm and docker.io.
import { spawnSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Architecture } from "../build/runtime-packages.ts";
import { extractDebianPackages } from "../release/debian-packages.ts";
import { layOutProgram, packForNpm } from "../release/program-tree.ts";
import { REPORTER } from "./results.ts";

const filters = process.argv.slice(2);
const files = globSync("test/packaging/installing/*.installed.ts").filter(
  (file) => filters.length === 0 || filters.some((word) => file.includes(word)),
);
if (files.length === 0) throw new Error(`no file of these tests matches ${filters.join(" ")}`);

const work = mkdtempSync(join(tmpdir(), "coffer-packages-"));
try {
  const [debian, program] = [join(work, "debian"), join(work, "program")];
  extractDebianPackages(debian, process.arch as Architecture);
  await layOutProgram({ npmArchive: packForNpm(work), debian }, program, process.arch as Architecture);
  const flags = [
    "--no-warnings",
    "--test",
    `--test-reporter=${REPORTER}`,
    "--test-timeout=600000",
    "--test-concurrency=1",
  ];
  const { status } = spawnSync(process.execPath, [...flags, ...files], {
    stdio: "inherit",
    env: { ...process.env, COFFER_RELEASE: work },
  });
  process.exitCode = status ?? 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
