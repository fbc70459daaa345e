// Builds the web page (src/apps/ui) into a few files that the server keeps in memory.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";

interface PageBuild {
  readonly files: { readonly path: string; readonly contents: Uint8Array }[];
  /** Relative to the root, for the licences. */
  readonly inputs: readonly string[];
}

/** English is in the script. Others are loaded by the browsers that want them. */
const TEXTS = /^(?!en\.)\w+\.json$/;

export async function buildPage(root: string, folder: string): Promise<PageBuild> {
  const sources = join(root, "src/apps/ui");
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: {
      page: "src/apps/ui/page.tsx",
      style: "src/apps/ui/styles/style.css",
      // Loaded by the page when a user imports a file, runs a command or initializes a cluster.
      "read-secret-file": "src/lib/secret-files/read-secret-file.ts",
      "typed-command": "src/apps/ui/screens/tools/typed-command.ts",
      "pgp-keys": "src/apps/ui/screens/start/pgp-keys.ts",
      // Only the screen with the charts loads them: they would be a seventh of the page.
      uplot: "uplot",
    },
    outdir: folder,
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
  });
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
  return { files: [...outputFiles, ...plain, ...texts, ...labels], inputs: Object.keys(metafile.inputs) };
}
