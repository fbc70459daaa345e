// Loads an engine on demand and synchronously, so that routing a request needs no promise.
import { createRequire } from "node:module";
import { extname } from "node:path";
import type { ListedEngine } from "#core/model/engine-catalog.ts";
import type * as PluginModule from "#plugins/mount/plugin-engine.ts";
import type { PluginPort } from "#plugins/mount/plugin-port.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";

/** The bundle (scripts/build/bundle.ts) keeps the source directories, but renames the engine files. */
function load<Module>(file: string): Module {
  return createRequire(import.meta.url)(`../../../${file}${extname(import.meta.url)}`);
}

/** @param file relative to `src`, without extension */
export function listed(file: string, known: Omit<ListedEngine, "load">): ListedEngine {
  return { ...known, load: () => loadEngine(file, known) };
}

/** The engines of the mounts that external plugins serve. */
export function pluginEngines(port: PluginPort): ListedEngine[] {
  return (["secret", "auth"] as const).map((kind) => ({
    kind,
    type: "plugin",
    isBuiltIn: true,
    load: () => load<typeof PluginModule>("plugins/mount/plugin-engine").pluginEngine(kind, port),
  }));
}

function loadEngine(file: string, { kind, type }: Omit<ListedEngine, "load">): AnyEngine {
  const module = load<Record<string, Partial<AnyEngine>>>(file);
  const engine = Object.values(module).find((one) => one.kind === kind && one.type === type);
  if (engine === undefined) throw new TypeError(`${file} has no engine ${type}`);
  return engine as AnyEngine;
}
