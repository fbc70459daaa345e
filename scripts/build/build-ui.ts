// Builds the web UI (src/apps/ui) into a few files that the server keeps in memory.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type BuildOptions, build } from "esbuild";

interface PageBuild {
  readonly files: { readonly path: string; readonly contents: Uint8Array }[];
  /** Relative to the root, for the licenses. */
  readonly inputs: readonly string[];
}

/** English is in the script. Others are loaded by the browsers that want them. */
const TEXTS = /^(?!en\.)\w+\.json$/;

const OPTIONS = {
  bundle: true,
  minify: true,
  format: "esm",
  platform: "browser",
  target: ["chrome125", "firefox128", "safari18"],
  charset: "utf8",
  // Factory calls are shorter than those of the automatic runtime, which only the type check uses.
  tsconfigRaw: {
    compilerOptions: { jsxFactory: "h", jsxFragmentFactory: "Fragment", verbatimModuleSyntax: true },
  },
  legalComments: "none",
  metafile: true,
  write: false,
} satisfies BuildOptions;

/** In the names of files that work only with the page.js of the same build. Replaced by its hash. */
const VERSION = /-VERSION(?=\.js)/g;

/** page.js, and the screens that it loads later. */
async function buildScripts(root: string, folder: string): Promise<PageBuild & { version: string }> {
  const { outputFiles, metafile } = await build({
    ...OPTIONS,
    absWorkingDir: root,
    outdir: folder,
    // The second entry point imports the first, so the shared chunk is the whole page and `stub` is not needed.
    entryPoints: { stub: "src/apps/ui/page.tsx", "more-screens-VERSION": "src/apps/ui/more-screens.ts" },
    inject: ["src/apps/ui/jsx-factory.ts"],
    splitting: true,
    chunkNames: "page",
  });
  const scripts = outputFiles.filter(({ path }) => basename(path) !== "stub.js");
  const hash = createHash("sha256");
  for (const { contents } of scripts) hash.update(contents);
  const version = hash.digest("hex").slice(0, 8);
  const files = scripts.map(({ path, text }) => ({
    path: path.replace(VERSION, `-${version}`),
    contents: Buffer.from(text.replace(VERSION, `-${version}`)),
  }));
  return { files, version, inputs: Object.keys(metafile.inputs) };
}

export async function buildPage(root: string, folder: string): Promise<PageBuild> {
  const sources = join(root, "src/apps/ui");
  const { outputFiles, metafile } = await build({
    ...OPTIONS,
    absWorkingDir: root,
    outdir: folder,
    entryPoints: {
      style: "src/apps/ui/styles/style.css",
      // Loaded by the page when a user logs in or initializes a cluster.
      "read-secret-file": "src/lib/secret-files/read-secret-file.ts",
      "typed-command": "src/apps/ui/screens/tools/typed-command.ts",
      "pgp-keys": "src/apps/ui/screens/start/pgp-keys.ts",
      // Only the screen with the charts loads them: they would be a seventh of the page.
      uplot: "uplot",
    },
  });
  const scripts = await buildScripts(root, folder);
  const plain = ["index.html", "icon.svg"].map((name) => ({
    path: join(folder, name),
    contents: readFileSync(join(sources, name)),
  }));
  const textsOf = (name: string): Record<string, string> =>
    JSON.parse(readFileSync(join(sources, "texts", name), "utf8"));
  const labels = readdirSync(join(sources, "texts/labels")).map((name) => ({
    path: join(folder, `labels-${name}`),
    contents: Buffer.from(JSON.stringify(textsOf(`labels/${name}`))),
  }));
  const keys = Object.keys(textsOf("en.json"));
  const texts = readdirSync(join(sources, "texts"))
    .filter((name) => TEXTS.test(name))
    .map((name) => {
      const translated = textsOf(name);
      const file = { texts: keys.map((key) => translated[key]), catalog: textsOf(`catalog/${name}`) };
      return {
        path: join(folder, `texts-${basename(name, ".json")}-${scripts.version}.json`),
        contents: Buffer.from(JSON.stringify(file)),
      };
    });
  return {
    files: [...scripts.files, ...outputFiles, ...plain, ...texts, ...labels],
    inputs: [...scripts.inputs, ...Object.keys(metafile.inputs)],
  };
}
