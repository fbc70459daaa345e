// `npm run release [-- --arch=x64] [--key=ID]`: makes what users install without npm, in dist/release: for each architecture an archive,
// packages of Debian and of Red Hat and a container image, besides Helm's chart, the list of all components, and checksums, which the key
// of GnuPG signs. The same commit gives the same bytes.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { currentCommit } from "../build/current-commit.ts";
import type { Architecture } from "../build/runtime-packages.ts";
import { makeChartArchive } from "./chart-archive.ts";
import { componentList, packagesIn } from "./component-list.ts";
import { makeDebianPackage } from "./debian-package.ts";
import { extractDebianPackages } from "./debian-packages.ts";
import { makeImageArchive } from "./image-archive.ts";
import { layOutImageProgram, layOutSystem } from "./image-root.ts";
import { layOutInstalled } from "./installed-tree.ts";
import { layOutProgram, packForNpm } from "./program-tree.ts";
import { currentVersion, REPRODUCIBLE, ROOT_OWNS, sourceSeconds } from "./release.ts";
import { makeRpmPackage } from "./rpm-package.ts";
import { settle } from "./tree.ts";

const ARCHITECTURES: readonly Architecture[] = ["x64", "arm64"];

const { values } = parseArgs({
  options: { arch: { type: "string", multiple: true }, key: { type: "string" } },
});
const architectures = ARCHITECTURES.filter((one) => values.arch?.includes(one) ?? true);
if (architectures.length !== (values.arch?.length ?? ARCHITECTURES.length))
  throw new Error(`--arch is one of ${ARCHITECTURES.join(", ")}`);

const version = currentVersion();
const seconds = sourceSeconds();
const commit = currentCommit();
const build = `${version}-${commit}`;
const output = join(import.meta.dirname, "../../dist/release");
const hasRpmbuild = spawnSync("rpmbuild", ["--version"]).status === 0;
if (!hasRpmbuild) console.warn("no .rpm: rpmbuild is not here (Debian's package rpm)");

const work = mkdtempSync(join(tmpdir(), "coffer-release-"));
try {
  const npmArchive = packForNpm(work);
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output, { recursive: true });
  const beside = new Set<string>();
  for (const architecture of architectures)
    for (const name of await makeFiles(architecture, npmArchive)) beside.add(name);
  makeChartArchive(output, { version, seconds });
  writeFileSync(join(output, `coffer-${version}.cdx.json`), componentList(beside, seconds));
  writeChecksums();
} finally {
  rmSync(work, { recursive: true, force: true });
}
for (const name of readdirSync(output)) console.log(`dist/release/${name}`);

/** @returns the packages beside the program, such as `level@10.0.0` */
async function makeFiles(architecture: Architecture, npmArchive: string): Promise<string[]> {
  const release = { version, seconds, architecture };
  const name = `coffer-${version}-linux-${architecture}`;
  const program = join(work, name);
  const debian = join(work, "debian");
  extractDebianPackages(debian, architecture);
  await layOutProgram({ npmArchive, debian }, program, architecture);
  const beside = packagesIn(program);
  settle(program, seconds);
  const archive = join(output, `${name}.tar.xz`);
  execFileSync("tar", [
    ...["-C", work, ...REPRODUCIBLE, ...ROOT_OWNS, "--use-compress-program=xz --threads=2"],
    ...["-cf", archive, name],
  ]);

  const root = join(work, `root-${architecture}`);
  layOutInstalled(program, root, build);
  settle(root, seconds);
  makeDebianPackage(root, output, release);
  if (hasRpmbuild) makeRpmPackage(root, output, release);

  const layers = { system: join(work, "system"), node: join(work, "node"), program: join(work, "program") };
  layOutSystem(debian, layers.system);
  layOutImageProgram(join(root, "usr/lib/coffer", build), layers);
  makeImageArchive(output, { ...release, commit, layers: Object.values(layers) });
  for (const folder of [root, debian, ...Object.values(layers)]) rmSync(folder, { recursive: true });
  return beside;
}

function writeChecksums(): void {
  const lines = readdirSync(output)
    .sort()
    .map(
      (name) =>
        `${createHash("sha256")
          .update(readFileSync(join(output, name)))
          .digest("hex")}  ${name}\n`,
    );
  writeFileSync(join(output, "SHA256SUMS"), lines.join(""));
  if (values.key === undefined) return;
  const words = ["--batch", "--armor", "--detach-sign", `--local-user=${values.key}`];
  execFileSync("gpg", [...words, join(output, "SHA256SUMS")], { stdio: "inherit" });
}
