// `npm run build:leveldb`: builds the binding that verifies checksums for this checkout. `npm ci` passes
// `--optional`, because Coffer also runs without it.
import { join } from "node:path";
import { HOST_TOOLCHAIN, installBinding } from "./compile-binding.ts";

try {
  await installBinding(join(import.meta.dirname, "../../.."), HOST_TOOLCHAIN);
} catch (error) {
  console.error(`cannot build the LevelDB binding that verifies checksums: ${(error as Error).message}`);
  if (!process.argv.includes("--optional")) process.exitCode = 1;
}
