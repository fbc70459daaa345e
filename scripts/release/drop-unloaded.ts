// Leaves of the packages beside the program what it can load: npm also brings sources, types, maps and builds for browsers.
import { existsSync, globSync, rmdirSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { build, type Plugin } from "esbuild";
import { entriesBelow } from "./tree.ts";

/** Of a package of which something is loaded: what is read as a file, and the terms under which it may be passed on. */
const NOT_IMPORTED = "**/{package.json,*.node,*.wasm,{LICEN[CS]E,license,NOTICE,COPYING,AUTHORS}*}";
/**
 * Loaded in ways that esbuild does not see: LevelDB's compiled part by a path
 * (scripts/build/built-in-packages.ts), and the Brainpool support of OpenPGP.js by its own `require`.
 */
const LOADED_UNSEEN = ["level", "eckey-utils"];
const PACKAGE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;

/** Optional modules that packages try to load, such as native parts of drivers. */
const missingPackages: Plugin = {
  name: "missing packages",
  setup({ onResolve }) {
    onResolve({ filter: /^[^./#]/ }, ({ path, resolveDir }) =>
      isInstalled(path, resolveDir) ? undefined : { path, external: true },
    );
  },
};

function isInstalled(specifier: string, folder: string): boolean {
  const [name = ""] = /^(@[^/]+\/)?[^/]+/.exec(specifier) ?? [];
  // With a slash it is a package also where Node has a module of that name.
  const folders = createRequire(join(folder, "any.js")).resolve.paths(`${name}/`) ?? [];
  return folders.some((one) => existsSync(join(one, name)));
}

export async function dropUnloaded(program: string): Promise<void> {
  const entryPoints = [
    ...globSync("dist/**/*.js", { cwd: program, exclude: ["dist/apps/ui/**"] }).map((path) => `./${path}`),
    ...LOADED_UNSEEN.map((name) => createRequire(join(program, "dist/main.js")).resolve(name)),
  ];
  const { metafile } = await build({
    absWorkingDir: program,
    // esbuild would bundle most of the program again for each of hundreds of entry points.
    stdin: {
      contents: entryPoints.map((path) => `import(${JSON.stringify(path)});`).join("\n"),
      resolveDir: program,
    },
    bundle: true,
    write: false,
    metafile: true,
    logLevel: "error",
    format: "esm",
    platform: "node",
    // As Node itself chooses among the builds of a package.
    mainFields: ["main"],
    conditions: ["module-sync", "node-addons"],
    plugins: [missingPackages],
  });
  const loaded = Object.keys(metafile.inputs).filter((path) => PACKAGE.test(path));
  const packages = new Set(loaded.map((path) => PACKAGE.exec(path)?.[1] ?? ""));
  const kept = new Set([
    ...loaded,
    ...[...packages].flatMap((folder) => globSync(`${folder}/${NOT_IMPORTED}`, { cwd: program })),
  ]);
  const entries = entriesBelow(join(program, "node_modules"));
  for (const { path, entry } of entries)
    if (!entry.isDirectory() && !kept.has(relative(program, path))) rmSync(path);
  // Inner ones first.
  for (const { path, entry } of entries.reverse())
    if (entry.isDirectory() && entriesBelow(path).length === 0) rmdirSync(path);
}
