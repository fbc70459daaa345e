// The licenses of the packages whose code is in the bundle: most demand that their text goes with every copy.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * @param inputs the bundled files, relative to `root`
 * @throws Error when a package has no license text
 */
export function bundledLicenses(root: string, inputs: readonly string[]): string {
  const folders = new Set(
    inputs.flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  );
  return [...folders]
    .sort()
    .map((folder) => licenseOf(join(root, folder)))
    .join("\n\n");
}

function licenseOf(folder: string): string {
  const { name, version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const files = globSync("{LICEN[CS]E,license,NOTICE,CopyrightNotice}*", { cwd: folder }).sort();
  if (files.length === 0) throw new Error(`${name} has no licence text: it cannot be bundled`);
  const texts = files.map((file) => readFileSync(join(folder, file), "utf8").trim());
  return [`=== ${name} ${version}`, ...texts].join("\n\n");
}
