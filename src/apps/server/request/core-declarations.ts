// The declared paths of the core's own mounts, without a running node.

import { loadedPaths } from "#backup/loaded/loaded-paths.ts";
import { schedulePaths } from "#backup/schedule/schedule-paths.ts";
import { snapshotFilePaths } from "#backup/schedule/snapshot-file-paths.ts";
import { snapshotPaths } from "#cluster/membership/paths/snapshot-paths.ts";
import { identityEngine } from "#core/identity/identity-engine.ts";
import { activityPaths } from "#core/telemetry/activity-paths.ts";
import { counterPaths } from "#core/telemetry/counter-paths.ts";
import { nodeTelemetryPaths } from "#core/telemetry/node-telemetry-paths.ts";
import { versionHistoryPath } from "#core/telemetry/version-history.ts";
import { tokenPaths } from "#core/tokens/token-paths.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { importPaths } from "#vault-import/import-paths.ts";
import { assemble } from "./assemble.ts";

interface CoreMount {
  readonly path: string;
  readonly type: string;
  readonly paths: readonly AnyPath<unknown>[];
}

/** Stands in for every dependency: only declarations are read, and no handler runs. */
const anything: never = new Proxy(function nothing() {}, {
  get: (_, key) => (key === Symbol.toPrimitive ? () => "" : anything),
  apply: () => anything,
  construct: () => anything,
}) as never;

export function coreDeclarations(): CoreMount[] {
  return [
    { path: "sys/", type: "system", paths: systemPaths() },
    { path: "auth/token/", type: "token", paths: tokenPaths(anything) },
    { path: "identity/", type: "identity", paths: identityEngine(anything).paths },
  ];
}

/** Includes the paths that a request thread passes to `assemble`. */
function systemPaths(): CoreMount["paths"] {
  const given = {
    archivePaths: [
      ...snapshotPaths(anything),
      ...schedulePaths(anything, anything),
      ...snapshotFilePaths(anything, anything),
      ...loadedPaths(anything),
      ...importPaths(anything),
    ],
    telemetry: {
      instruments: anything,
      systemPaths: [
        ...nodeTelemetryPaths(anything),
        versionHistoryPath(anything),
        ...counterPaths(),
        ...activityPaths(),
      ],
    },
  };
  const options = new Proxy(given, { get: (known, key) => Reflect.get(known, key) ?? anything });
  return assemble(options as never).paths.system;
}
