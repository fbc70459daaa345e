// Lays out the input of the Dockerfile's `binding` stage: `binding-layout.ts <folder>`. It omits the rest of
// the program, so that Docker's cache of that stage survives other changes.
import { join } from "node:path";
import { HOST_TOOLCHAIN, installBinding } from "../../scripts/build/leveldb/compile-binding.ts";
import { copyTree } from "../../scripts/build/runtime-packages.ts";

const ROOT = join(import.meta.dirname, "../..");
const PARTS = [
  "package.json",
  "deploy/docker/require-binding.ts",
  "scripts/build/leveldb",
  "src/storage/level/native-binding.ts",
];
const PACKAGES = ["classic-level", "napi-macros", "node-api-headers"];

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("usage: binding-layout.ts <folder>");
for (const part of PARTS) copyTree(join(ROOT, part), join(folder, part));
for (const name of PACKAGES)
  copyTree(join(ROOT, "node_modules", name), join(folder, "node_modules", name), /^\/prebuilds$/);
await installBinding(folder, HOST_TOOLCHAIN).catch((error: Error) =>
  process.stderr.write(
    `Docker compiles the LevelDB binding, because this machine cannot: ${error.message}\n`,
  ),
);
