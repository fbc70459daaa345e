// Preloaded where a test's process runs the sources themselves: finds our own modules by their names alone. Node would look
// for a package.json in every folder above each of them, which takes a third of the time that loading takes.
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";

const root = new URL("../..", import.meta.url);
const { imports } = JSON.parse(readFileSync(new URL("package.json", root), "utf8")) as {
  imports: Readonly<Record<string, string>>;
};
/** `#lib/` → its folder. */
const folders = new Map(
  Object.entries(imports).map(([name, path]) => [name.slice(0, -1), new URL(path.slice(0, -1), root).href]),
);

registerHooks({
  resolve(specifier, context, nextResolve) {
    if (specifier.startsWith("node:")) return { url: specifier, format: "builtin", shortCircuit: true };
    const url = specifier.endsWith(".ts") ? urlOf(specifier, context.parentURL) : undefined;
    return url === undefined
      ? nextResolve(specifier, context)
      : { url, format: "module-typescript", shortCircuit: true };
  },
});

/** Manually: a URL for each of some thousand imports takes a fifth of a start. */
function urlOf(specifier: string, parent = ""): string | undefined {
  if (specifier.startsWith(".")) return besides(specifier, parent);
  const end = specifier.indexOf("/") + 1;
  const folder = folders.get(specifier.slice(0, end));
  return folder && folder + specifier.slice(end);
}

/** `./a.ts` or `../../a.ts`, seen from `parent`. */
function besides(specifier: string, parent: string): string {
  let folderEnd = parent.lastIndexOf("/");
  let from = specifier.startsWith("./") ? 2 : 0;
  for (; specifier.startsWith("../", from); from += 3) folderEnd = parent.lastIndexOf("/", folderEnd - 1);
  return parent.slice(0, folderEnd + 1) + specifier.slice(from);
}
