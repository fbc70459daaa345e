// The last work of a plugin for a mount that is being disabled.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { type MountEntry, pathFromRoot, storedAt } from "#core/state/mount-entry.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import type { PluginPort } from "#plugins/mount/plugin-port.ts";
import { mountCode } from "../mount-code.ts";

/** Other jobs wait meanwhile. */
const TIMEOUT_MS = 10_000;

/**
 * Lets the plugin remove accounts whose leases were never recorded, since its notes about them are deleted
 * with the mount. Never rejects: a plugin that no longer works must not keep its mount.
 */
export function lastCleanup(
  { logger, pause }: Pick<CoreResources, "logger" | "pause">,
  port: PluginPort,
): (entry: MountEntry) => Promise<void> {
  return async (entry) => {
    if (!entry.plugin) return;
    const mount = { namespace: storedAt(entry).namespace, accessor: entry.accessor };
    const asked = mountCode
      .plugin()
      .then(({ requireRolledBack, rollbackRequest }) =>
        port.handle({ mount, request: rollbackRequest(true), timeoutMs: TIMEOUT_MS }).then(requireRolledBack),
      )
      .catch((error: Error) => {
        const what =
          "a plugin could not clean up before its mount was removed, so unused accounts may remain";
        logger.warn(what, { mount: pathFromRoot(entry), error: error.message });
      });
    const done = new AbortController();
    await Promise.race([asked, pause(TIMEOUT_MS, done.signal)]);
    done.abort(PAUSE_ABORTED);
  };
}
