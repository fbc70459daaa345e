// The program with everything it needs on one architecture: what npm packs, its dependencies, and Node.js.
import { execFileSync } from "node:child_process";
import { copyFileSync, globSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { bundleNode, RUNTIME } from "../build/bundled-node.ts";
import { installBinding } from "../build/leveldb/compile-binding.ts";
import { npmPack } from "../build/npm-pack.ts";
import { type Architecture, copyRuntimePackages } from "../build/runtime-packages.ts";
import { dropUnloaded } from "./drop-unloaded.ts";
import { releaseToolchain } from "./release-toolchain.ts";
import { stripBinary } from "./strip-binary.ts";

const ROOT = join(import.meta.dirname, "../..");

/** @returns the archive that npm makes, in `folder` */
export function packForNpm(folder: string): string {
  return join(folder, npmPack(ROOT, `--pack-destination=${folder}`).filename);
}

export interface ProgramSource {
  readonly npmArchive: string;
  /** Where Debian's packages were extracted. */
  readonly debian: string;
}

export async function layOutProgram(
  source: ProgramSource,
  folder: string,
  architecture: Architecture,
): Promise<void> {
  mkdirSync(join(folder, "lib"), { recursive: true });
  execFileSync("tar", ["-xzf", source.npmArchive, "-C", folder, "--strip-components=1", "--no-same-owner"]);
  copyRuntimePackages(folder, architecture);
  await dropUnloaded(folder);
  // The archive has the build for this machine, if there is one.
  rmSync(join(folder, "native"), { recursive: true, force: true });
  await installBinding(folder, releaseToolchain(architecture));
  bundleNode(folder, architecture);
  stripBinary(join(folder, RUNTIME, "bin/node"));
  // The one library that Node needs and bare systems lack: bin/coffer looks for it there.
  const library = globSync("usr/lib/*/libatomic.so.1", { cwd: source.debian })[0] ?? "";
  copyFileSync(join(source.debian, library), join(folder, "lib/libatomic.so.1"));
  copyFileSync(
    join(source.debian, "usr/share/doc/libatomic1/copyright"),
    join(folder, "lib/libatomic.copyright"),
  );
}
