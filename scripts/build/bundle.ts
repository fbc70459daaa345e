// Puts the program together in few files: in .cache/program for a checkout, where bin/coffer asks for it when a source
// is newer; with `--package` in dist, for the archive that npm makes, since Node runs no TypeScript below node_modules.
//
// Loading hundreds of modules in each of five threads took half of a start's CPU time and 17 MiB of a node's
// memory. Names stay: a stack shows `parts/X.js:line`, and a comment above that line names the source. Source maps
// would cost 3 MiB and 5 % of a start. Of other packages only those are built in that built-in-packages.ts names, since some
// look for files beside their own.
import { createHash } from "node:crypto";
import { globSync, mkdirSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { versionLine } from "#lib/base/version.ts";
import { buildPage } from "./build-ui.ts";
import { builtInPackages, isBuiltIn } from "./built-in-packages.ts";
import { bundledLicenses } from "./bundled-licenses.ts";
import { commonChunk } from "./common-chunk.ts";
import { currentCommit } from "./current-commit.ts";
import { optionalAtStartup } from "./server-core.ts";

const isPackage = process.argv.includes("--package");
const root = join(import.meta.dirname, "../..");
const folder = join(root, isPackage ? "dist" : ".cache/program");
const program = join(folder, "main.js");
const utf8 = new TextEncoder();
const utf8Text = new TextDecoder();
/** Nodes that still run may load parts of the program that they were started from. */
const KEPT_MS = isPackage ? 0 : 24 * 60 * 60 * 1000;

/** By entry point. None may import node:tls, which a client without TLS does not need. */
const COMMON_MODULES: Readonly<Record<string, readonly string[]>> = {
  "src/main.ts": [
    ...["cli", "open-client", "token-helper"].map((name) => `src/apps/cli/${name}.ts`),
    ...["input/data-arguments", "input/paths", "output/print"].map((name) => `src/apps/cli/${name}.ts`),
    ...["print-secret", "secret-path"].map((name) => `src/apps/cli/commands/kv/${name}.ts`),
    ...["reject-code-from-strings", "shell-word", "trust-anchors"].map((name) => `src/lib/base/${name}.ts`),
  ],
  "src/apps/agent/agent-command.ts": ["src/apps/agent/agent-command.ts"],
};

const packages: Plugin = {
  name: "packages",
  setup({ onResolve }) {
    onResolve({ filter: /^[^.#/]/ }, ({ path, kind, importer }) =>
      kind === "entry-point" || isBuiltIn(path, importer) ? undefined : { path, external: true },
    );
  },
};

/**
 * The server and the agent share no files with the commands: esbuild makes one of all modules that the same programs need, and with a hundred commands
 * beside them the threads would load twice as many files, each for a third of a millisecond.
 */
const serverApart: Plugin = {
  name: "server apart",
  setup({ onResolve }) {
    onResolve({ filter: /^#apps\/(server\/server|agent\/agent)-command\.ts$/ }, ({ path }) => ({
      path: `./${path.slice(1, -".ts".length)}.js`,
      external: true,
    }));
    // It loads the server's engines, and must share their classes. The path is relative to `chunkNames`.
    onResolve({ filter: /^#apps\/policy-test\/policy-test\.ts$/ }, () => ({
      path: "../../policy-test/policy-test.js",
      external: true,
    }));
  },
};

/**
 * An `import` of one of Node's modules evaluates all its lazy exports, such as the root certificates and Web Crypto. Each importer gets
 * its own stand-in, since a shared one would become another file.
 */
const lazyNodeExports: Plugin = {
  name: "lazy exports of Node",
  setup({ onLoad, onResolve }) {
    const filter = /^(node:)?(buffer|crypto|fs|module|net|stream|tls|url|util|v8)$/;
    onResolve({ filter }, ({ path, kind, importer }) =>
      kind === "import-statement"
        ? { path, namespace: "lazy", suffix: `?${relative(root, importer)}`, sideEffects: false }
        : undefined,
    );
    onLoad({ filter: /./, namespace: "lazy" }, ({ path }) => ({
      contents: [
        `export default /* @__PURE__ */ process.getBuiltinModule("${path}");`,
        ...Object.keys(process.getBuiltinModule(path) ?? {}).map(
          (name) =>
            `export const ${name} = /* @__PURE__ */ Reflect.get(/* @__PURE__ */ process.getBuiltinModule("${path}"), "${name}");`,
        ),
      ].join("\n"),
    }));
  },
};

/**
 * Each thread keeps its source, in two bytes a letter as soon as one of them is not ASCII. esbuild leaves such letters in comments and in
 * regular expressions, where an escape means the same.
 */
function inAscii({ path, contents }: { path: string; contents: Uint8Array }) {
  if (!path.endsWith(".js")) return { path, contents };
  const escaped = utf8Text
    .decode(contents)
    .replace(/[^\0-\x7f]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);
  return { path, contents: utf8.encode(escaped) };
}

/**
 * Anyone who replaces the program's files before the server starts again must not give it engines of another version: the name of an
 * engine's file says what is in it.
 */
function withNamedEngines(outputs: readonly { path: string; contents: Uint8Array }[]) {
  const names = new Map<string, string>();
  for (const { path, contents } of outputs) {
    const [, engine] =
      /\b((?:auth|engines|plugins)\/[^/]+\/[^/]+-engine)\.js$/.exec(relative(folder, path)) ?? [];
    if (engine)
      names.set(engine, `${engine}-${createHash("sha256").update(contents).digest("hex").slice(0, 8)}`);
  }
  const rename = (text: string, pattern: RegExp): string =>
    text.replace(pattern, (name) => names.get(name) ?? name);
  return outputs.map(({ path, contents }) => ({
    path: rename(path, /(?:auth|engines|plugins)\/[^/]+\/[^/]+-engine(?=\.js$)/),
    contents: utf8.encode(
      rename(utf8Text.decode(contents), /(?<=["'`])(?:auth|engines|plugins)\/[^/]+\/[^/]+-engine(?=["'`])/g),
    ),
  }));
}

const startedAt = new Date();
const commit = currentCommit();
const page = buildPage(root, join(folder, "apps/ui/built"));
const options = {
  absWorkingDir: root,
  outbase: "src",
  outdir: folder,
  // Beside the threads, which the parts look for where their sources do.
  chunkNames: "apps/server/parts/[hash]",
  bundle: true,
  splitting: true,
  mainFields: ["module", "main"],
  format: "esm",
  platform: "node",
  target: "esnext",
  define: { BUILT_FROM_COMMIT: JSON.stringify(commit) },
  // The archive stays small. Lines are short enough for a stack to say where it is; full names are those of a checkout.
  minifyWhitespace: isPackage,
  minifySyntax: isPackage,
  minifyIdentifiers: isPackage,
  ...(isPackage && { lineLimit: 1000 }),
  metafile: true,
  write: false,
} satisfies BuildOptions;
const built = await Promise.all([
  ...Object.entries(COMMON_MODULES).map(([entry, modules]) =>
    build({
      ...options,
      entryPoints: [entry],
      plugins: [serverApart, commonChunk(root, modules), builtInPackages, lazyNodeExports, packages],
    }),
  ),
  build({
    ...options,
    entryPoints: [
      "src/apps/server/server-command.ts",
      "src/apps/policy-test/policy-test.ts",
      "src/apps/server/threads/*-thread.ts",
      "src/apps/server/threads/*-process.ts",
      // Loaded by those who need them (src/apps/server/engines/load-engine.ts).
      ...globSync("src/{auth,engines,plugins}/*/*-engine.ts", { cwd: root }),
    ],
    plugins: [builtInPackages, packages],
  }),
]);

if (process.argv.includes("--check")) {
  const loaded = optionalAtStartup(Object.assign({}, ...built.map(({ metafile }) => metafile.outputs)));
  for (const file of loaded) console.error(`every server loads ${file}: import it on first use`);
  process.exit(loaded.length === 0 ? 0 : 1);
}

// Several may do this at once, and nodes may start meanwhile: whole files appear, and last the one that is asked for
// first.
const { files: pageFiles, inputs: pageInputs } = await page;
const files: { path: string; contents: Uint8Array }[] = [
  ...withNamedEngines(built.flatMap(({ outputFiles }) => outputFiles.map(inAscii))),
  ...pageFiles,
];
files.sort((a, b) => Number(a.path === program) - Number(b.path === program));
for (const { path, contents } of files) {
  const draft = `${path}.${process.pid}`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(draft, contents);
  // Files that are edited from now on are newer.
  utimesSync(draft, startedAt, startedAt);
  renameSync(draft, path);
}
for (const file of globSync("**/*.js*", { cwd: folder, exclude: ["release/**"] })) {
  const path = join(folder, file);
  // Drafts of others get their names meanwhile.
  const found = statSync(path, { throwIfNoEntry: false });
  if (found && startedAt.getTime() - found.mtimeMs > KEPT_MS) rmSync(path, { force: true });
}
if (isPackage) {
  const sources = built
    .flatMap(({ metafile }) => Object.keys(metafile.inputs))
    // The stand-ins of `lazyNodeExports` are named after their importers, and are no files.
    .filter((input) => !input.startsWith("lazy:"));
  writeFileSync(join(folder, "LICENSES"), bundledLicenses(root, [...sources, ...pageInputs]));
  // bin/coffer answers with them.
  mkdirSync(join(folder, "version"), { recursive: true });
  for (const name of ["coffer", "vault"])
    writeFileSync(join(folder, "version", name), `${versionLine(name, commit)}\n`);
}
