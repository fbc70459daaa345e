// What releases take from Debian: the libraries that Node needs, and the few programs of the container image.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Architecture } from "../build/runtime-packages.ts";
import packages from "./debian-packages.json" with { type: "json" };

const SUITE = "trixie";
/** Debian's names of architectures. */
export const DEBIAN_NAMES: Readonly<Record<Architecture, string>> = { x64: "amd64", arm64: "arm64" };

interface DebianPackage {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly sha256: Readonly<Record<Architecture, string>>;
}

/** When Debian replaces one, `npm run release` says so: then version and checksums are raised in debian-packages.json. */
export const DEBIAN_PACKAGES: readonly DebianPackage[] = packages;

/**
 * Extracts them below `folder`, none is installed. What each is stands in `var/lib/dpkg/status.d`, where scanners for known holes look.
 * @throws Error when Debian has replaced one
 */
export function extractDebianPackages(folder: string, architecture: Architecture): void {
  const downloads = mkdtempSync(join(tmpdir(), "coffer-debian-packages-"));
  try {
    const include = DEBIAN_PACKAGES.map(({ name }) => name).join();
    const wanted = [`--architectures=${DEBIAN_NAMES[architecture]}`, `--include=${include}`];
    const hook = `--extract-hook=copy-out /var/cache/apt/archives ${downloads}`;
    const words = ["--quiet", "--variant=extract", "--format=null", ...wanted, hook, SUITE];
    execFileSync("mmdebstrap", words, { stdio: "pipe" });
    const archives = join(downloads, "archives");
    const files = readdirSync(archives);
    for (const { name, version, sha256 } of DEBIAN_PACKAGES) {
      const file = files.find((one) => one.startsWith(`${name}_`)) ?? "";
      const archive = join(archives, file);
      const found = createHash("sha256").update(readFileSync(archive)).digest("hex");
      if (found !== sha256[architecture])
        throw new Error(`Debian's ${name} is no longer ${version}: ${file} has the checksum ${found}`);
      execFileSync("dpkg-deb", ["--extract", archive, folder]);
      const status = join(folder, "var/lib/dpkg/status.d");
      mkdirSync(status, { recursive: true });
      writeFileSync(join(status, name), execFileSync("dpkg-deb", ["--field", archive]));
    }
  } finally {
    rmSync(downloads, { recursive: true, force: true });
  }
}
