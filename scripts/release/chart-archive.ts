// Helm's chart as `helm package` would make it, with the same bytes each time.
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { imageTagOf, REPRODUCIBLE, type Release, ROOT_OWNS } from "./release.ts";
import { settle } from "./tree.ts";

const CHART = join(import.meta.dirname, "../../deploy/helm/coffer");

/** @returns the name of the archive, which lies in `folder` then */
export function makeChartArchive(
  folder: string,
  { version, seconds }: Omit<Release, "architecture">,
): string {
  // `coffer-VERSION.tgz` is the npm package.
  const name = `coffer-chart-${version}.tgz`;
  const work = mkdtempSync(join(folder, "chart-"));
  try {
    cpSync(CHART, join(work, "coffer"), { recursive: true });
    // The default image tag is the appVersion, and must name the image of the same release.
    const metadata = join(work, "coffer/Chart.yaml");
    const appVersion = `appVersion: ${imageTagOf(version)}`;
    writeFileSync(metadata, readFileSync(metadata, "utf8").replace(/^appVersion: .*$/m, appVersion));
    settle(work, seconds);
    const words = ["-C", work, ...REPRODUCIBLE, ...ROOT_OWNS, "--use-compress-program=gzip -n"];
    execFileSync("tar", [...words, "-cf", join(folder, name), "coffer"]);
  } finally {
    rmSync(work, { recursive: true });
  }
  return name;
}
