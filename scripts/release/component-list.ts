// All packages of a release in CycloneDX's form: those that lie beside the program, and those that are built into it.
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { NODE_VERSION } from "../build/bundled-node.ts";
import { DEBIAN_PACKAGES } from "./debian-packages.ts";

const ROOT = join(import.meta.dirname, "../..");

interface Component {
  readonly "bom-ref": string;
  readonly name: string;
  readonly version: string;
  readonly [field: string]: unknown;
}

const OF_DEBIAN: readonly Component[] = DEBIAN_PACKAGES.map(({ name, version, license }) => ({
  "bom-ref": `${name}@${version}`,
  type: "library",
  name,
  version,
  purl: `pkg:deb/debian/${name}@${encodeURIComponent(version)}`,
  licenses: [{ expression: license }],
}));

const NODE: Component = {
  "bom-ref": `node@${NODE_VERSION}`,
  type: "platform",
  name: "node",
  version: NODE_VERSION,
  purl: `pkg:generic/node@${NODE_VERSION}`,
  licenses: [{ expression: "MIT" }],
};

interface Bill {
  serialNumber?: string;
  readonly metadata: { timestamp: string; readonly component: { name: string; readonly "bom-ref": string } };
  components: readonly Component[];
  dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/** @returns the packages that lie in a tree, such as `level@10.0.0` */
export function packagesIn(program: string): string[] {
  const manifests = globSync("node_modules/**/package.json", { cwd: program });
  return manifests.flatMap((path) => {
    const { name, version } = JSON.parse(readFileSync(join(program, path), "utf8"));
    return name && version ? [`${name}@${version}`] : [];
  });
}

/** @param beside the packages that lie beside the program */
export function componentList(beside: Iterable<string>, seconds: number): string {
  const licenses = readFileSync(join(ROOT, "dist/LICENSES"), "utf8");
  const builtIn = Array.from(
    licenses.matchAll(/^=== (\S+) (\S+)$/gm),
    ([, name, version]) => `${name}@${version}`,
  );
  const shipped = new Set([...beside, ...builtIn]);

  const words = ["sbom", "--sbom-format=cyclonedx", "--package-lock-only"];
  const bill = JSON.parse(
    execFileSync("npm", words, { cwd: ROOT, encoding: "utf8", maxBuffer: 1 << 28 }),
  ) as Bill;
  const components = bill.components.filter(({ name, version }) => shipped.has(`${name}@${version}`));
  const missing = shipped.size - new Set(components.map(({ name, version }) => `${name}@${version}`)).size;
  if (missing !== 0) throw new Error(`npm sbom names ${missing} packages fewer than the release has`);
  const references = new Set([
    bill.metadata.component["bom-ref"],
    ...components.map((one) => one["bom-ref"]),
  ]);
  // npm takes the name from the folder, and numbers each list at random.
  bill.metadata.component.name = "coffer";
  bill.metadata.timestamp = new Date(seconds * 1000).toISOString();
  delete bill.serialNumber;
  bill.components = [...components, NODE, ...OF_DEBIAN];
  bill.dependencies = bill.dependencies
    .filter(({ ref }) => references.has(ref))
    .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((one) => references.has(one)) }));
  return `${JSON.stringify(bill, undefined, 2)}\n`;
}
