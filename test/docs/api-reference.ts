// Renders the tables of docs/reference/http-api.md from the path declarations.

import { declaredMounts, type Paths } from "#test/declared-paths.ts";
import { madeTable } from "#test/security/made-tables.ts";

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

export function apiReference(): string {
  return declaredMounts()
    .map(({ path, version, paths }) => [`\`${path}\`${version ? ` version ${version}` : ""}`, paths] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([heading, paths]) => `## ${heading}\n\n${tableOf(paths)}`)
    .join("\n\n");
}

function tableOf(paths: Paths): string {
  const rows = paths
    .toSorted((a, b) => (a.pattern < b.pattern ? -1 : 1))
    .map((path) => [`\`${path.pattern || "/"}\``, methodsOf(path), path.summary]);
  return madeTable(["Path", "Methods", "Description"], rows);
}

function methodsOf({ operations, access = "token" }: Paths[number]): string {
  return METHODS.flatMap(([name, method]) => {
    const operation = operations[name];
    return operation ? [method + ACCESS_NOTES[operation.access ?? access]] : [];
  }).join(", ");
}
