// The records of the plugin catalog, and the interface that checks plugin binaries.

import { jsonRecord } from "#sdk/logical/record.ts";
import type { SpecialPaths } from "#sdk/logical/special-paths.ts";
import { clusterKey } from "#storage/key-areas.ts";

export type PluginType = "auth" | "database" | "secret";

export interface RegisteredPlugin {
  readonly type: PluginType;
  readonly name: string;
  /** As `v1.2.3`; "": without a version. */
  readonly version: string;
  /** The name of a file in the plugin directory. */
  readonly command: string;
  readonly args: readonly string[];
  /** `NAME=value`. They may contain secrets, so they are never returned. */
  readonly env: readonly string[];
  /** SHA-256 of the file, in hexadecimal. */
  readonly sha256: string;
}

export type PluginId = Pick<RegisteredPlugin, "type" | "name" | "version">;

export const pluginRecord = jsonRecord<RegisteredPlugin>("plugin", 1);
/** The version for mounts that do not specify one. */
export const pinRecord = jsonRecord<{ version: string }>("plugin-pin", 1);

export const PLUGINS_PREFIX = clusterKey("plugin", "registered/");
export const PINS_PREFIX = clusterKey("plugin", "pinned/");

export function pluginKey({ type, name, version }: PluginId): string {
  return `${PLUGINS_PREFIX}${type}/${encodeURIComponent(name)}/${version === "" ? "-" : version}`;
}

export function pinKey({ type, name }: Pick<PluginId, "type" | "name">): string {
  return `${PINS_PREFIX}${type}/${encodeURIComponent(name)}`;
}

/** The plugin binaries on this node. */
export interface PluginPrograms {
  /** Whether the configuration names a plugin directory. */
  readonly isEnabled: boolean;
  /**
   * Starts the binary briefly, to check that it exists, has the registered SHA-256 and is a plugin of this
   * type. @throws VaultError with the reason
   */
  check(plugin: RegisteredPlugin): Promise<PluginFacts>;
}

export interface PluginFacts {
  /** "": unknown. */
  readonly version: string;
  readonly paths: SpecialPaths;
}

const NO_FACTS: PluginFacts = { version: "", paths: { open: [], sudo: [] } };

export const NO_PROGRAMS: PluginPrograms = { isEnabled: false, check: async () => NO_FACTS };
