// Builds the web page (src/apps/ui) into a few files that the server keeps in memory.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type BuildOptions, build } from "esbuild";

interface PageBuild {
  readonly files: { readonly path: string; readonly contents: Uint8Array }[];
  /** Relative to the root, for the licences. */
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
  jsx: "automatic",
  jsxImportSource: "preact",
  legalComments: "none",
  metafile: true,
  write: false,
} satisfies BuildOptions;

const MORE_SCREENS = "more-screens-VERSION";

/** page.js, and the screens that it loads later. They import from page.js, so their name has its hash. */
async function buildScripts(root: string, folder: string): Promise<PageBuild> {
  const { outputFiles, metafile } = await build({
    ...OPTIONS,
    absWorkingDir: root,
    outdir: folder,
    // The second entry point imports the first, so the shared chunk is the whole page and `stub` is not needed.
    entryPoints: { stub: "src/apps/ui/page.tsx", [MORE_SCREENS]: "src/apps/ui/more-screens.ts" },
    splitting: true,
    chunkNames: "page",
  });
  const scripts = outputFiles.filter(({ path }) => basename(path) !== "stub.js");
  const hash = createHash("sha256");
  for (const { contents } of scripts) hash.update(contents);
  const name = `more-screens-${hash.digest("hex").slice(0, 8)}`;
  const files = scripts.map(({ path, text }) => ({
    path: path.replace(MORE_SCREENS, name),
    contents: Buffer.from(text.replace(MORE_SCREENS, name)),
  }));
  return { files, inputs: Object.keys(metafile.inputs) };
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
  const textsOf = (name: string): object => JSON.parse(readFileSync(join(sources, "texts", name), "utf8"));
  const labels = readdirSync(join(sources, "texts/labels")).map((name) => ({
    path: join(folder, `labels-${name}`),
    contents: Buffer.from(JSON.stringify(textsOf(`labels/${name}`))),
  }));
  const texts = readdirSync(join(sources, "texts"))
    .filter((name) => TEXTS.test(name))
    .map((name) => ({
      path: join(folder, `texts-${name}`),
      contents: Buffer.from(JSON.stringify({ ...textsOf(name), ...textsOf(`catalog/${name}`) })),
    }));
  return {
    files: [...scripts.files, ...outputFiles, ...plain, ...texts, ...labels],
    inputs: [...scripts.inputs, ...Object.keys(metafile.inputs)],
  };
}
