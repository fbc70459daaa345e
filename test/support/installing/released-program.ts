// What `npm test -- --packages` has made for all of its tests.
import { cpSync } from "node:fs";
import { join } from "node:path";

const folder = process.env.COFFER_RELEASE;
if (folder === undefined) throw new Error("run `npm test -- --packages`");

/** Where Debian's packages were extracted. */
export const DEBIAN = join(folder, "debian");

/** A copy of the program with all it needs, as an archive has it. */
export function copyProgram(to: string): void {
  cpSync(join(folder ?? "", "program"), to, { recursive: true, verbatimSymlinks: true });
}
