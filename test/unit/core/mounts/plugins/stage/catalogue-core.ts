// A core with the catalogue of plugins. The test says which programs a node has.

import { pluginCatalogPaths } from "#core/mounts/plugins/catalog-paths.ts";
import { pinPaths } from "#core/mounts/plugins/pin-paths.ts";
import { PluginRegistry } from "#core/mounts/plugins/plugin-registry.ts";
import { NO_PROGRAMS, type PluginPrograms } from "#core/state/plugin-registration.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

/** Every program is there. */
export const ALL_PROGRAMS: PluginPrograms = { isEnabled: true, check: NO_PROGRAMS.check };

export async function catalogueCore(
  builtIn: readonly AnyEngine[],
  programs: PluginPrograms = NO_PROGRAMS,
): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({ engines: [system], mounts: [{ path: "sys/", type: "system" }] });
  const registry = new PluginRegistry({ cache: core.thread.cache, programs });
  paths.push(...pluginCatalogPaths(builtIn, registry), ...pinPaths(registry));
  return core;
}
