// Renders docs/reference/http-api.md, and a page of parameters for each mount, from the path declarations.

import { isDeepStrictEqual } from "node:util";
import type { Field, Fields } from "#sdk/logical/fields/field.ts";
import { type DeclaredMount, declaredMounts, type Paths } from "#test/declared-paths.ts";
import { madeTable } from "#test/security/made-tables.ts";

const METHODS = [
  ["read", "GET"],
  ["list", "LIST"],
  ["scan", "SCAN"],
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
const IN_PATH = "in the path";
/** A link replaces a repeated table of this many rows, or a shorter one if both paths do the same. */
const [LONG_TABLE_ROWS, ALIAS_ROWS] = [8, 3];

interface DescribedPath {
  readonly pattern: string;
  readonly summary: string;
  readonly rows: string[][];
}

export function apiReference(): string {
  return declaredMounts()
    .toSorted((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1))
    .map(
      (mount) =>
        `## ${titleOf(mount)}\n\nSee the [parameters](api/${fileOf(mount)}).\n\n${tableOf(mount.paths)}`,
    )
    .join("\n\n");
}

/** By file name. */
export function parameterPages(): Map<string, string> {
  return new Map(declaredMounts().map((mount) => [fileOf(mount), pageOf(mount)]));
}

function titleOf({ path, version }: DeclaredMount): string {
  return `\`${path}\`${version ? ` version ${version}` : ""}`;
}

function fileOf({ path, version }: DeclaredMount): string {
  return `${path.slice(0, -1).replace("/", "-")}${version ? `-v${version}` : ""}.md`;
}

function sorted(paths: Paths): Paths {
  return paths.toSorted((a, b) => (a.pattern < b.pattern ? -1 : 1));
}

function tableOf(paths: Paths): string {
  const rows = sorted(paths).map((path) => [`\`${path.pattern || "/"}\``, methodsOf(path), path.summary]);
  return madeTable(["Path", "Methods", "Description"], rows);
}

function pageOf(mount: DeclaredMount): string {
  const paths = sorted(mount.paths).map((path) => ({ ...path, rows: parametersOf(path) }));
  const sections = paths.flatMap((path) => [
    `## \`${mount.path}${path.pattern}\``,
    escaped([...new Set([path.summary, path.description ?? path.summary])].join(" ")),
    `Methods: ${methodsOf(path)}`,
    ...describeParameters(path, paths, mount.path),
  ]);
  return `${[
    `# API parameters: ${titleOf(mount)}`,
    "<!-- Generated from the path declarations; `npm run generate` updates it. -->",
    "The [HTTP API reference](../http-api.md) explains the notation and how to send parameters.",
    ...sections,
  ].join("\n\n")}\n`;
}

function describeParameters(path: DescribedPath, paths: readonly DescribedPath[], mount: string): string[] {
  const sentBy = ({ rows }: DescribedPath): string[][] => rows.filter(([, type]) => type !== IN_PATH);
  const tableOfRows = (rows: string[][]): string[] =>
    rows.length > 0 ? [madeTable(["Parameter", "Type", "Description"], rows)] : [];
  const sent = sentBy(path);
  const isRelated = ({ summary }: DescribedPath): boolean =>
    sent.length >= (summary === path.summary ? ALIAS_ROWS : LONG_TABLE_ROWS);
  const first = paths.find((other) => isRelated(other) && isDeepStrictEqual(sentBy(other), sent)) ?? path;
  if (first === path) return tableOfRows(path.rows);
  const title = mount + first.pattern;
  const anchor = title.toLowerCase().replaceAll(/[^\w-]/g, "");
  return [
    `Send the same parameters as to [\`${title}\`](#${anchor}).`,
    ...tableOfRows(path.rows.filter((row) => !sent.includes(row))),
  ];
}

function parametersOf({ fields, pattern, defaults = {} }: Paths[number]): string[][] {
  const captured = Array.from(pattern.matchAll(/:(\w+)/g), ([, name]) => name);
  return Object.entries(fields as Fields).map(([name, field]) => [
    `\`${name}\``,
    captured.includes(name) ? IN_PATH : field.type,
    descriptionOf(field, defaults[name] ?? field.byDefault),
  ]);
}

function descriptionOf({ description, form }: Field<unknown>, byDefault: unknown): string {
  const choices = form?.choices?.filter(Boolean) ?? [];
  const sentences = [escaped(description)];
  if (choices.some((one) => !description.includes(one)))
    sentences.push(`Values: \`${choices.join("`, `")}\`.`);
  const value = JSON.stringify(byDefault ?? "");
  if (!['""', "[]", "{}"].includes(value) && !description.includes("Default:"))
    sentences.push(`Default: \`${value}\`.`);
  return sentences.join(" ");
}

/** Descriptions are plain text, apart from their code spans. */
function escaped(text: string): string {
  return text
    .replaceAll(/\s+/g, " ")
    .replaceAll(/`[^`]*`|[<*\\]/g, (found) => (found.length > 1 ? found : `\\${found}`));
}

function methodsOf({ operations, access = "token" }: Paths[number]): string {
  return METHODS.flatMap(([name, method]) => {
    const operation = operations[name];
    return operation ? [method + ACCESS_NOTES[operation.access ?? access]] : [];
  }).join(", ");
}
