// Lays out what the image holds: `layout.ts <folder>`. Its packages are exactly those that were tested.
import { join } from "node:path";
import { bundleNode } from "../../scripts/build/bundled-node.ts";
import { type Architecture, copyRuntimePackages, copyTree } from "../../scripts/build/runtime-packages.ts";

const root = join(import.meta.dirname, "../..");
const PARTS = [
  ...["bin", "src", "proto/generated", "deploy/docker", "package.json", "LICENSE"],
  ".cache/program",
];

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("usage: layout.ts <folder>");
for (const part of PARTS) copyTree(join(root, part), join(folder, part));
copyRuntimePackages(folder, process.arch as Architecture);
bundleNode(folder, process.arch as Architecture);
