// Loads an engine on demand and synchronously, so that routing a request needs no promise.
import { createRequire } from "node:module";
import { extname } from "node:path";
import type { ListedEngine } from "#core/model/engine-catalog.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";

const load = createRequire(import.meta.url);

/** @param file relative to `src`, without extension */
export function listed(file: string, known: Omit<ListedEngine, "load">): ListedEngine {
  return { ...known, load: () => loadEngine(file, known) };
}

/** The bundle (scripts/build/bundle.ts) keeps the source directories, but renames the engine files. */
function loadEngine(file: string, { kind, type }: Omit<ListedEngine, "load">): AnyEngine {
  const module: Record<string, Partial<AnyEngine>> = load(`../../../${file}${extname(import.meta.url)}`);
  const engine = Object.values(module).find((one) => one.kind === kind && one.type === type);
  if (engine === undefined) throw new TypeError(`${file} has no engine ${type}`);
  return engine as AnyEngine;
}
