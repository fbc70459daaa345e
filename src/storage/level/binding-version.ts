// The bundle contains classic-level's JavaScript, but loads the native library from the installed package.
// Coffer relies on undocumented behavior of both (docs/decisions/dependencies.md).
import { createRequire } from "node:module";

const REQUIRED = "3.0.0";

/** @throws Error if the installation has overridden the pinned version */
export function requireBindingVersion(): void {
  const { version } = createRequire(import.meta.url)("classic-level/package.json") as { version: string };
  if (version === REQUIRED) return;
  throw new Error(
    `classic-level ${version} is installed, which could corrupt the state: reinstall Coffer with classic-level ${REQUIRED}`,
  );
}
