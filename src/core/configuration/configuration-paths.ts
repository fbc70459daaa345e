import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads } from "../model/system-path.ts";
import { corsPaths } from "./cors-paths.ts";
import { uiHeaderPaths } from "./ui-header-paths.ts";

/** SIGHUP reloads the configuration (docs/reference/configuration.md). */
export function reloadPaths(): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "config/reload/license",
      summary: "Has no effect: there is no license. Send SIGHUP to reload the configuration.",
      operations: { update: systemReads(() => undefined) },
    }),
  ];
}

export function configurationPaths(): AnyPath<unknown>[] {
  return [...corsPaths(), ...uiHeaderPaths(), ...reloadPaths()];
}
