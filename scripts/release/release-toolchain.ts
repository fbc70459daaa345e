// The compilers for a release's LevelDB binding. They come from conda-forge, because Debian's would make it
// require a newer glibc than Node does.
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { BUILD_CACHE, type Toolchain } from "../build/leveldb/compile-binding.ts";
import type { Architecture } from "../build/runtime-packages.ts";

const GCC = "15.2.0";
const GLIBC = "2.28";
const TARGETS = {
  x64: { platform: "linux-64", processor: "x86_64" },
  arm64: { platform: "linux-aarch64", processor: "aarch64" },
} as const;

/** Installs the compilers on first use. @throws Error if micromamba is missing */
export function releaseToolchain(architecture: Architecture): Toolchain {
  const prefix = join(BUILD_CACHE, `compilers-${GCC}`);
  const compiler = join(prefix, "bin", `${TARGETS[architecture].processor}-conda-linux-gnu-g++`);
  if (!existsSync(compiler)) {
    const packages = Object.values(TARGETS).flatMap(({ platform }) => [
      `gxx_impl_${platform}=${GCC}`,
      `sysroot_${platform}=${GLIBC}`,
    ]);
    const words = ["create", "--quiet", "--yes", "--prefix", prefix, "--channel", "conda-forge"];
    execFileSync("micromamba", [...words, ...packages], { stdio: "inherit" });
  }
  return { architecture, compiler };
}
