// Loads an engine at the moment when a mount needs it, without a promise: requests find their mounts at once.
import { createRequire } from "node:module";
import { extname } from "node:path";
import type { ListedEngine } from "#core/model/engine-catalog.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";

const load = createRequire(import.meta.url);

/** @param file below `src`, without its ending */
export function listed(file: string, known: Omit<ListedEngine, "load">): ListedEngine {
  return { ...known, load: () => loadEngine(file, known) };
}

/**
 * In the bundle (scripts/build/bundle.ts) this module lies as deep as its source, and engines lie where theirs do,
 * under names of their own.
 */
function loadEngine(file: string, { kind, type }: Omit<ListedEngine, "load">): AnyEngine {
  const module: Record<string, Partial<AnyEngine>> = load(`../../../${file}${extname(import.meta.url)}`);
  const engine = Object.values(module).find((one) => one.kind === kind && one.type === type);
  if (engine === undefined) throw new TypeError(`${file} has no engine ${type}`);
  return engine as AnyEngine;
}
