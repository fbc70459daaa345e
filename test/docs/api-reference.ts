// Renders the tables of docs/reference/http-api.md from the path declarations.

import { assemble } from "#apps/server/request/assemble.ts";
import { loadedPaths } from "#backup/loaded/loaded-paths.ts";
import { schedulePaths } from "#backup/schedule/schedule-paths.ts";
import { snapshotPaths } from "#cluster/membership/paths/snapshot-paths.ts";
import { identityEngine } from "#core/identity/identity-engine.ts";
import { activityPaths } from "#core/telemetry/activity-paths.ts";
import { counterPaths } from "#core/telemetry/counter-paths.ts";
import { nodeTelemetryPaths } from "#core/telemetry/node-telemetry-paths.ts";
import { versionHistoryPath } from "#core/telemetry/version-history.ts";
import { tokenEngine } from "#core/tokens/tokens.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { madeTable } from "#test/security/made-tables.ts";
import { importPaths } from "#vault-import/import-paths.ts";

type Paths = readonly AnyPath<never>[];

const METHODS = [
  ["read", "GET"],
  ["list", "LIST"],
  ["update", "POST"],
  ["patch", "PATCH"],
  ["delete", "DELETE"],
] as const;
const ACCESS_NOTES = {
  token: "",
  sudo: " (sudo)",
  self: " (any token)",
  node: " (cluster members)",
  none: " (open)",
};

/** Stands in for every dependency: only declarations are read, and no handler runs. */
const anything: never = new Proxy(function nothing() {}, {
  get: (_, key) => (key === Symbol.toPrimitive ? () => "" : anything),
  apply: () => anything,
  construct: () => anything,
}) as never;

export function apiReference(): string {
  const mounts: (readonly [heading: string, paths: Paths])[] = [
    ["`sys/`", systemPaths()],
    ["`auth/token/`", tokenEngine(anything).paths],
    ["`identity/`", identityEngine(anything).paths],
    ...ENGINES.map(({ kind, type, paths }) => {
      const mount = kind === "auth" ? `auth/${type}` : type;
      return [`\`${mount}/\`${type === "kv" ? " version 1" : ""}`, paths] as const;
    }),
    ["`kv/` version 2", kvEngine.forOptions?.({ version: "2" }).paths ?? []],
  ];
  return mounts
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([heading, paths]) => `## ${heading}\n\n${tableOf(paths)}`)
    .join("\n\n");
}

/** Includes the paths that a request thread passes to `assemble`. */
function systemPaths(): Paths {
  const given = {
    archivePaths: [
      ...snapshotPaths(anything),
      ...schedulePaths(anything),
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

function tableOf(paths: Paths): string {
  const rows = paths
    .toSorted((a, b) => (a.pattern < b.pattern ? -1 : 1))
    .map((path) => [`\`${path.pattern || "/"}\``, methodsOf(path), path.summary]);
  return madeTable(["Path", "Methods", "Description"], rows);
}

function methodsOf({ operations, access = "token" }: AnyPath<never>): string {
  return METHODS.flatMap(([name, method]) => {
    const operation = operations[name];
    return operation ? [method + ACCESS_NOTES[operation.access ?? access]] : [];
  }).join(", ");
}
