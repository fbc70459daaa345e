// Every path that the server declares.
import { assemble } from "#apps/server/request/assemble.ts";
import { loadedPaths } from "#backup/loaded/loaded-paths.ts";
import { schedulePaths } from "#backup/schedule/schedule-paths.ts";
import { snapshotPaths } from "#cluster/membership/paths/snapshot-paths.ts";
import { identityEngine } from "#core/identity/identity-engine.ts";
import { activityPaths } from "#core/telemetry/activity-paths.ts";
import { counterPaths } from "#core/telemetry/counter-paths.ts";
import { nodeTelemetryPaths } from "#core/telemetry/node-telemetry-paths.ts";
import { versionHistoryPath } from "#core/telemetry/version-history.ts";
import { tokenPaths } from "#core/tokens/token-paths.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { importPaths } from "#vault-import/import-paths.ts";

export type Paths = readonly AnyPath<never>[];

export interface DeclaredMount {
  /** The default path, with a trailing slash. */
  readonly path: string;
  readonly type: string;
  readonly paths: Paths;
  /** Only for KV. */
  readonly version?: number;
}

/** Stands in for every dependency: only declarations are read, and no handler runs. */
const anything: never = new Proxy(function nothing() {}, {
  get: (_, key) => (key === Symbol.toPrimitive ? () => "" : anything),
  apply: () => anything,
  construct: () => anything,
}) as never;

export function declaredMounts(): readonly DeclaredMount[] {
  return [
    { path: "sys/", type: "system", paths: systemPaths() },
    { path: "auth/token/", type: "token", paths: tokenPaths(anything) },
    { path: "identity/", type: "identity", paths: identityEngine(anything).paths },
    ...ENGINES.map(({ kind, type, paths }) => ({
      path: kind === "auth" ? `auth/${type}/` : `${type}/`,
      type,
      paths,
      ...(type === "kv" && { version: 1 }),
    })),
    { path: "kv/", type: "kv", paths: kvEngine.forOptions?.({ version: "2" }).paths ?? [], version: 2 },
  ];
}

/** Includes the paths that a request thread passes to `assemble`. */
export function systemPaths(): Paths {
  const given = {
    archivePaths: [
      ...snapshotPaths(anything),
      ...schedulePaths(anything, anything),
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

/** A path that matches the pattern. */
export function examplePath(pattern: string): string {
  return pattern.replaceAll(/:\w+\*/g, "a/b").replaceAll(/:\w+/g, "a");
}
