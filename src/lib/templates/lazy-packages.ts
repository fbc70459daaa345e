// Loads the packages that few templates need on first use, which shortens every agent's start.
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import type * as Re2 from "re2js";
import type * as Yaml from "yaml";

export const re2 = lazy<typeof Re2>("re2js");
export const yaml = lazy<typeof Yaml>("yaml");

/** Resolves as `import` does, because a release contains only the files that some module imports. */
function lazy<Package>(name: string): () => Package {
  let loaded: Package | undefined;
  return () => {
    loaded ??= createRequire(import.meta.url)(fileURLToPath(import.meta.resolve(name))) as Package;
    return loaded;
  };
}
