// Selects LevelDB's native library: Coffer's patched build, which verifies checksums, or else the one that
// classic-level ships (docs/decisions/leveldb.md). The bundle contains classic-level's JavaScript, and Coffer
// relies on undocumented behavior of both parts (docs/decisions/dependencies.md).
import { existsSync, globSync } from "node:fs";
import { createRequire, findPackageJSON } from "node:module";
import { dirname, join } from "node:path";

const REQUIRED = "3.0.0";
/** The start of the patches' SHA-256. It names the binding, so that one from other patches is not used. */
export const PATCHES_DIGEST = "d410370a";
const load = createRequire(import.meta.url);

/** @throws Error if the installation has overridden the pinned version */
export function requireBindingVersion(): void {
  const { version } = load("classic-level/package.json") as { version: string };
  if (version === REQUIRED) return;
  throw new Error(
    `classic-level ${version} is installed, which could corrupt the state: reinstall Coffer with classic-level ${REQUIRED}`,
  );
}

export function patchedBindingPath(root: string, architecture: string): string {
  return join(root, "native", `classic-level-${REQUIRED}-${PATCHES_DIGEST}-${architecture}.node`);
}

export function whyMissing(path: string): string {
  return globSync(`*-${process.arch}.node`, { cwd: dirname(path) }).length > 0
    ? "the patched LevelDB binding was built for another version of Coffer"
    : "the patched LevelDB binding is not installed";
}

/**
 * Must run before `level` is loaded in this thread.
 * @returns why reads are not verified, or `undefined` if they are
 */
export function selectBinding(): string | undefined {
  const loader = load.resolve("classic-level/binding.js");
  const path = patchedBindingPath(dirname(findPackageJSON(import.meta.url) ?? "."), process.arch);
  if (!existsSync(path)) return whyMissing(path);
  try {
    load(path);
  } catch (error) {
    // Coffer also runs on systems whose C library is older than that of the build.
    return `the patched LevelDB binding cannot be loaded (${(error as Error).message})`;
  }
  // The cache knows a module by its real path.
  const patched = load.cache[load.resolve(path)];
  load.cache[loader] ??= patched;
  return load(loader).verifiesTables === true ? undefined : "another LevelDB binding is loaded";
}
