// The packages that the program needs beside its own files, for images and releases: those that package-lock.json names. They are taken
// from the installed ones, so that what was tested is what goes out. Only a package for another platform comes from the registry.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { npmPack } from "./npm-pack.ts";

export type Architecture = "x64" | "arm64";

interface LockedPackage {
  readonly version: string;
  readonly integrity?: string;
  readonly dev?: boolean;
  readonly os?: string | readonly string[];
  readonly cpu?: string | readonly string[];
}

interface RuntimePackage {
  /** Where npm puts it, such as `node_modules/level`. */
  readonly path: string;
  readonly name: string;
  readonly version: string;
  readonly integrity: string | undefined;
}

const ROOT = join(import.meta.dirname, "../..");
const MODULES = "node_modules/";

/** Those that Linux on this architecture needs. */
function runtimePackages(architecture: Architecture): RuntimePackage[] {
  const { packages } = JSON.parse(readFileSync(join(ROOT, "package-lock.json"), "utf8")) as {
    packages: Readonly<Record<string, LockedPackage>>;
  };
  return Object.entries(packages)
    .filter(([path, { dev, os, cpu }]) => path !== "" && !dev && fits(os, "linux") && fits(cpu, architecture))
    .map(([path, { version, integrity }]) => ({
      path,
      name: path.slice(path.lastIndexOf(MODULES) + MODULES.length),
      version,
      integrity,
    }));
}

function fits(allowed: string | readonly string[] | undefined, wanted: string): boolean {
  return allowed === undefined || [allowed].flat().includes(wanted);
}

/** Puts them below `folder`, as npm would. @throws Error when one is neither installed nor in the registry */
export function copyRuntimePackages(folder: string, architecture: Architecture): void {
  // Sources of binaries, what only builds of other programs read, and binaries of other platforms.
  const leftOut = new RegExp(
    `/(deps|src/.*\\.(cc|h)|prebuilds/(?!linux-${architecture}(/|$)).*|include|share)(/|$)`,
  );
  for (const wanted of runtimePackages(architecture)) copyPackage(wanted, folder, leftOut);
}

/** @param leftOut is compared with paths inside the package */
function copyPackage(wanted: RuntimePackage, folder: string, leftOut: RegExp): void {
  const copy = (from: string): void => copyTree(from, join(folder, wanted.path), leftOut);
  if (existsSync(join(ROOT, wanted.path))) copy(join(ROOT, wanted.path));
  else fetchPackage(wanted, copy);
}

/** @param leftOut is compared with paths below `from` */
export function copyTree(from: string, to: string, leftOut?: RegExp): void {
  const source = realpathSync(from);
  mkdirSync(dirname(to), { recursive: true });
  cpSync(source, to, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !leftOut?.test(path.slice(source.length)),
  });
}

export function fetchPackage(
  { name, version, integrity }: Omit<RuntimePackage, "path">,
  use: (folder: string) => void,
): void {
  const folder = mkdtempSync(join(tmpdir(), "coffer-fetched-"));
  try {
    const packed = npmPack(folder, `${name}@${version}`, "--prefer-offline");
    if (packed.integrity !== integrity)
      throw new Error(`${name}@${version} does not have the pinned checksum: ${packed.integrity}`);
    execFileSync("tar", ["-xzf", packed.filename, "--no-same-owner"], { cwd: folder });
    use(join(folder, "package"));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
