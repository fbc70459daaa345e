// Compiles LevelDB's binding from the installed classic-level's sources and our patches. It needs
// `patch` and g++, and downloads nothing.
import { execFile, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, cpSync, existsSync, globSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { availableParallelism, homedir, tmpdir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";
import { promisify } from "node:util";
import { PATCHES_DIGEST, patchedBindingPath, requireBindingVersion } from "#storage/level/native-binding.ts";
import type { Architecture } from "../runtime-packages.ts";

const run = promisify(execFile);
const MODULES = join(import.meta.dirname, "../../../node_modules");
const PATCHES = ["verify-tables.patch", "wait-for-space.patch", "keep-cache.patch"].map((name) =>
  join(import.meta.dirname, name),
);
const LEVELDB = "deps/leveldb/leveldb-1.20";
const CRC_SOURCE = `${LEVELDB}/port/port_posix_sse.cc`;

const FLAGS = [
  ...[
    "-std=gnu++23",
    "-O2",
    "-fPIC",
    "-pthread",
    "-fno-exceptions",
    "-fno-rtti",
    "-fvisibility=hidden",
    "-w",
  ],
  ...["-fstack-protector-strong", "-DNODE_GYP_MODULE_NAME=classic_level", "-DLEVELDB_PLATFORM_POSIX"],
  ...["-DOS_LINUX", "-DSNAPPY", "-DHAVE_CONFIG_H", "-Ideps/snappy/linux", "-Ideps/snappy/snappy"],
  ...[`-I${LEVELDB}`, `-I${LEVELDB}/include`, `-I${MODULES}/napi-macros`],
  `-I${MODULES}/node-api-headers/include`,
];
/** Only for the file that checks at run time whether the processor has the CRC instruction. */
const SSE_FLAGS = ["-msse4.2", "-DLEVELDB_PLATFORM_POSIX_SSE"];
/**
 * The host or image that runs the binding may have an older C++ library than the compiler. Its symbols stay
 * private, since Node loads another one.
 */
const STATIC_FLAGS = ["-static-libstdc++", "-static-libgcc", "-Wl,--exclude-libs,ALL"];

export interface Toolchain {
  /** The architecture that it compiles for. */
  readonly architecture: Architecture;
  readonly compiler: string;
}

export const HOST_TOOLCHAIN: Toolchain = {
  architecture: process.arch as Architecture,
  compiler: "g++",
};

/** Shared by all checkouts of a user. */
export const BUILD_CACHE = join(homedir(), ".cache/coffer-build");

/**
 * Puts the binding where the program in `root` looks for it.
 * @throws Error if the compiler is missing or fails
 */
export async function installBinding(root: string, toolchain: Toolchain): Promise<void> {
  if (process.platform !== "linux") throw new Error("it requires Linux");
  requireBindingVersion();
  const patches = PATCHES.map((patch) => readFileSync(patch));
  const digest = hashOf(patches).slice(0, PATCHES_DIGEST.length);
  if (digest !== PATCHES_DIGEST)
    throw new Error(`the patches have changed: set PATCHES_DIGEST in native-binding.ts to ${digest}`);
  const { error, stdout: version } = spawnSync(toolchain.compiler, ["--version"]);
  if (error) throw new Error(`${toolchain.compiler} is not installed`);
  const linkFlags = await linkFlagsOf(toolchain);
  const flags = [...FLAGS, ...SSE_FLAGS, ...linkFlags].join(" ").replaceAll(MODULES, "");
  const inputs = [JSON.stringify(toolchain), version, ...patches, flags];
  const cached = join(BUILD_CACHE, `${hashOf(inputs).slice(0, 32)}.node`);
  if (!existsSync(cached)) await compile(toolchain, linkFlags, cached);
  publish(cached, patchedBindingPath(root, toolchain.architecture));
}

function hashOf(inputs: readonly (string | Uint8Array)[]): string {
  return inputs.reduce((all, input) => all.update(input), createHash("sha256")).digest("hex");
}

/** Some distributions package the static library separately. */
async function linkFlagsOf({ compiler }: Toolchain): Promise<string[]> {
  const { stdout: library } = await run(compiler, ["-print-file-name=libstdc++.a"]);
  return isAbsolute(library) ? STATIC_FLAGS : [];
}

async function compile(toolchain: Toolchain, linkFlags: readonly string[], target: string): Promise<void> {
  const { compiler, architecture } = toolchain;
  await using work = await mkdtempDisposable(join(tmpdir(), "coffer-binding-"));
  const cwd = work.path;
  for (const part of ["binding.cc", "deps"])
    cpSync(join(MODULES, "classic-level", part), join(cwd, part), { recursive: true });
  for (const patch of PATCHES)
    await run("patch", ["--strip=1", "--fuzz=0", "--forward", `--input=${patch}`], { cwd });
  const sources = sourcesIn(cwd);
  const waiting = sources.values();
  const compileWaiting = async (): Promise<void> => {
    for (const source of waiting) {
      const extra = source === CRC_SOURCE && architecture === "x64" ? SSE_FLAGS : [];
      await run(compiler, [...FLAGS, ...extra, "-c", source, "-o", `${source}.o`], { cwd });
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, compileWaiting));
  const objects = sources.map((source) => `${source}.o`);
  await run(compiler, ["-shared", "-pthread", "-s", ...linkFlags, ...objects, "-o", "binding.node"], { cwd });
  publish(join(cwd, "binding.node"), target);
}

/** Sorted, so that builds are reproducible. */
function sourcesIn(cwd: string): string[] {
  const patterns = [
    "binding.cc",
    `${LEVELDB}/{db,table,util}/*.cc`,
    `${LEVELDB}/port/port_posix*.cc`,
    "deps/snappy/snappy/snappy{,-sinksource,-stubs-internal}.cc",
  ];
  const unused = /(_test|\/(c|db_bench|dumpfile|histogram|leveldbutil|testharness|testutil))\.cc$/;
  return globSync(patterns, { cwd })
    .filter((source) => !unused.test(source))
    .sort();
}

/** Renames a copy into place, because a running node may have the previous file mapped. */
function publish(from: string, to: string): void {
  const draft = `${to}.${process.pid}`;
  mkdirSync(dirname(to), { recursive: true });
  copyFileSync(from, draft);
  renameSync(draft, to);
}
