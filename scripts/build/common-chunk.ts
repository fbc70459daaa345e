// Keeps the modules that most runs of a program need in one file. esbuild makes a file for each set of modules
// that the same `import()` targets need, and Node takes about a millisecond to find and load each.
import { relative } from "node:path";
import type { Plugin } from "esbuild";

const NAMESPACE = "with-common";

/**
 * Makes every `import()` target of the sources depend on all of `modules`.
 * @param modules relative to `root`. They and their imports are evaluated before any such target
 */
export function commonChunk(root: string, modules: readonly string[]): Plugin {
  return {
    name: "common chunk",
    setup({ onLoad, onResolve, resolve }) {
      onResolve({ filter: /^[.#].*\.ts$/ }, async ({ path, kind, resolveDir }) => {
        if (kind !== "dynamic-import") return undefined;
        const { errors, path: target } = await resolve(path, { kind: "import-statement", resolveDir });
        return errors.length > 0 ? { errors } : { path: relative(root, target), namespace: NAMESPACE };
      });
      onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({
        contents: [...modules.map((one) => `import "./${one}";`), `export * from "./${path}";`].join("\n"),
        resolveDir: root,
      }));
    },
  };
}
