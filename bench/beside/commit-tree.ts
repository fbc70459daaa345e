// A commit of this repository, checked out into a folder with the packages that it names.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "../..");
const INSTALL = ["ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund", "--loglevel=error"];

/** A shallow clone has only the newest commits. */
export function hasCommit(commit: string): boolean {
  const { status } = spawnSync("git", ["-C", ROOT, "cat-file", "-e", `${commit}^{commit}`], {
    stdio: "ignore",
  });
  return status === 0;
}

/** @param folder is made, and stays. @returns the program @throws Error when there is no such commit */
export function checkOut(commit: string, folder: string): string {
  console.error(`${commit} is being installed`);
  mkdirSync(folder);
  const archive = execFileSync("git", ["-C", ROOT, "archive", commit], {
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  execFileSync("tar", ["-x", "-C", folder], { input: archive });
  if (isCovered(packagesOf(folder), packagesOf(ROOT)))
    symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  else execFileSync("npm", INSTALL, { cwd: folder, stdio: ["ignore", "ignore", "inherit"] });
  return join(folder, "bin/coffer");
}

type Versions = Readonly<Record<string, string>>;

function packagesOf(folder: string): Versions {
  const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Record<string, Versions>;
  const { dependencies, devDependencies } = manifest;
  return { ...dependencies, ...devDependencies };
}

/** The packages of this checkout serve an earlier one that names the same versions: an installation takes a minute. */
function isCovered(wanted: Versions, present: Versions): boolean {
  return Object.entries(wanted).every(([name, version]) => present[name] === version);
}
