// Every node checks that it has the files of all registered plugins. Otherwise a missing file would be
// noticed only when the node becomes the leader.
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { PluginDir } from "../program/plugin-dir.ts";
import { openPluginFile, type PluginFile } from "../program/plugin-file.ts";

export interface FileWatchOptions {
  readonly plugins: PluginDir;
  readonly logger: Logger;
  readonly pause: Pause;
  /** `undefined`: the node is sealed, or nothing has changed since the last call. */
  changedPlugins(): Promise<readonly PluginFile[] | undefined>;
}

const POLL_MS = 5000;

/** Checks the files after each change of the plugin catalog, until the signal. Never rejects. */
export async function watchFiles(options: FileWatchOptions, signal: AbortSignal): Promise<void> {
  const { plugins, logger, pause, changedPlugins } = options;
  while (!signal.aborted) {
    try {
      for (const plugin of (await changedPlugins()) ?? []) {
        const problem = await problemOf(plugins, plugin);
        if (problem === undefined) continue;
        logger.warn("a registered plugin cannot run on this node", { problem });
      }
    } catch (error) {
      if (!signal.aborted) logger.debug("cannot read the plugin catalog", { error: String(error) });
    }
    await pause(POLL_MS, signal);
  }
}

async function problemOf(plugins: PluginDir, plugin: PluginFile): Promise<string | undefined> {
  try {
    const file = await openPluginFile(plugins, plugin);
    await file.close();
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
