// The architecture as tests: a wrong import is really rejected, and files stay findable.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";

const CRUISER = "node_modules/dependency-cruiser/bin/dependency-cruiser.mjs";
const LAYERS = JSON.parse(readFileSync("layers.json", "utf8")) as Record<string, string[]>;
const FOLDERS =
  "lib raft storage sdk integrations physical seals plugins engines auth config core cluster http-api backup vault-import migrations apps".split(
    " ",
  );

function violationsIn(root: string): { rule: string; from: string; to: string }[] {
  const args = [
    join(process.cwd(), CRUISER),
    "src",
    "--config",
    ".dependency-cruiser.cjs",
    "--output-type",
    "json",
  ];
  const run = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: "utf8",
    maxBuffer: 256 * 1024 * 1024,
  });
  const { summary } = JSON.parse(run.stdout) as {
    summary: { violations: { rule: { name: string }; from: string; to: string }[] };
  };
  return summary.violations.map(({ rule, from, to }) => ({ rule: rule.name, from, to }));
}

test("the layers that `npm run check` looks at are those of all modules", () => {
  const { options } = createRequire(import.meta.url)("../../.dependency-cruiser.cjs") as { options: object };
  const narrowing = ["exclude", "includeOnly", "focus", "reaches", "highlight", "maxDepth"];
  assert.deepEqual(
    narrowing.filter((name) => name in options),
    [],
  );
});

test("a wrong import is rejected: the core may not know of HTTP, engines not of each other, base not of Node", () => {
  const planted: [file: string, imported: string, rule: string][] = [
    ["src/core/pipeline/a.ts", "#lib/http/limits.ts", "layer core/pipeline"],
    ["src/engines/kv/b.ts", "#engines/cubbyhole/cubbyhole.ts", "modules of engines"],
    ["src/lib/base/c.ts", "node:fs", "pure layers"],
    ["src/core/tokens/d.ts", "node:crypto", "importers of node:crypto"],
    ["src/http-api/e.ts", "#core/model/acl.ts", "http-api imports only the response type of core"],
    ["src/lib/http/i.ts", "#core/pipeline/pipeline.ts", "layer lib/http"],
    ["src/cluster/membership/g.ts", "#core/sealing/seal-keeper.ts", "layer cluster/membership"],
    ["src/core/tokens/j.ts", "#core/leases/leases.ts", "modules of core"],
    ["src/core/tokens/k.ts", "#core/pipeline/pipeline.ts", "layer core/*"],
    ["src/core/loose.ts", "#lib/base/clock.ts", "a row for every folder"],
    ["src/apps/cli/l.ts", "#vault-import/import-service.ts", "layer apps/cli"],
    ["src/unnamed/h.ts", "#lib/base/clock.ts", "a row for every folder"],
    ["src/engines/kv/f.ts", "level", "importers of level"],
  ];
  const root = mkdtempSync(join(tmpdir(), "coffer-layers-"));
  try {
    for (const file of ["package.json", "tsconfig.json", "layers.json", ".dependency-cruiser.cjs"]) {
      cpSync(file, join(root, file));
    }
    symlinkSync(join(process.cwd(), "node_modules"), join(root, "node_modules"));
    const write = (file: string, text: string): void => {
      mkdirSync(dirname(join(root, file)), { recursive: true });
      writeFileSync(join(root, file), text);
    };
    for (const [file, imported] of planted) {
      write(file, `import "${imported}";\n`);
      if (imported.startsWith("#")) write(imported.replace("#", "src/"), "export const stub = 1;\n");
    }
    const violations = violationsIn(root);
    for (const [file, , rule] of planted) {
      assert.ok(
        violations.some((violation) => violation.from === file && violation.rule === rule),
        `${file} was not refused by "${rule}": ${JSON.stringify(violations)}`,
      );
    }
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
});

test("no folder or file has a name that says nothing", () => {
  const empty = /(^|\/)(utils?|helpers?|common|misc|managers?|types)(\.ts|\/)/;
  assert.deepEqual(
    globSync("{src,test,bench,scripts}/**/*.ts").filter((file) => empty.test(file)),
    [],
  );
});

test("modules of another folder of src are imported by name, not by a path that leaves the folder", () => {
  const folderOf = (file: string): string | undefined =>
    /^src\/((lib|sdk|integrations)\/)?[^/]+/.exec(file)?.[0];
  const strays = globSync("src/**/*.ts").flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/(?:from|import) "(\.[^"]+)"/g)]
      .filter(([, path = ""]) => folderOf(join(dirname(file), path)) !== folderOf(file))
      .map(([, path]) => `${file}: ${path}`),
  );
  assert.deepEqual(strays, []);
});

test("tests, measurements and scripts import only packages that are declared", () => {
  const { dependencies, devDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  const undeclared = globSync("{test,bench,scripts}/**/*.ts").flatMap((file) =>
    [
      ...readFileSync(file, "utf8").matchAll(
        /(?:from|^import) "((?:@[\w.-]+\/)?[a-z][\w.-]*)(?:\/[^"]*)?";$/gm,
      ),
    ]
      .filter(([, name = ""]) => !(name in { ...dependencies, ...devDependencies }))
      .map(([, name]) => `${file}: ${name}`),
  );
  assert.deepEqual(undeclared, []);
});

test("unit tests mirror the source tree", () => {
  const strays = globSync("test/unit/**/*.test.ts").filter((file) => {
    const source = file.replace("test/unit/", "src/").replace(/\.test\.ts$/, ".ts");
    const folder = source.slice(0, source.lastIndexOf("/"));
    return !existsSync(source) && !existsSync(folder) && !existsSync(source.replace(/\.ts$/, ""));
  });
  assert.deepEqual(strays, []);
});

test("each of the 18 source folders imports only the folders before it", () => {
  // Decoders of earlier formats are pure, so that any layer that stores a record can import them.
  const rank = (layer: string): number =>
    layer === "migrations/records" ? 0 : FOLDERS.indexOf(layer.split("/")[0] ?? "");
  const upward = Object.entries(LAYERS).flatMap(([layer, allowed]) =>
    allowed.filter((other) => rank(other) > rank(layer)).map((other) => `${layer} imports ${other}`),
  );
  assert.deepEqual(upward, []);
  assert.deepEqual(readdirSync("src").toSorted(), [...FOLDERS, "main.ts"].toSorted());
});

test("layers.json has a row for every folder of src, and for no other", () => {
  const named = Object.keys(LAYERS).map((layer) => layer.replace("/*", ""));
  for (const layer of named) assert.ok(existsSync(`src/${layer}`), `src/${layer} does not exist`);
  const covered = (folder: string): boolean =>
    named.some((layer) => layer === folder || folder.startsWith(`${layer}/`));
  const folders = globSync("src/**/*.ts")
    .map((file) => dirname(file).replace(/^src\/?/, ""))
    .filter((folder) => folder !== "" && !covered(folder));
  assert.deepEqual([...new Set(folders)], [], "these folders have no row in layers.json");
});

test("every engine and auth method of the catalog runs the contract of all engines", () => {
  const list = readFileSync("src/apps/server/engines/engine-list.ts", "utf8");
  const engines = [...list.matchAll(/listed\("[^"]+\/([\w-]+)"/g)].map(([, name = ""]) =>
    name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase()),
  );
  assert.ok(engines.length > 0);
  const contracts = globSync("test/unit/{engines,auth}/**/*.test.ts")
    .map((file) => readFileSync(file, "utf8"))
    .filter((text) => text.includes("runEngineContract("))
    .join();
  assert.deepEqual(
    engines.filter((engine) => !new RegExp(`engine: (\\{ \\.\\.\\.)?${engine}\\b`).test(contracts)),
    [],
  );
});

test("only the platform module asks which operating system this is", () => {
  const asking = globSync("src/**/*.ts").filter((file) =>
    readFileSync(file, "utf8").includes("process.platform"),
  );
  assert.deepEqual(asking, ["src/lib/process/platform.ts"]);
});
