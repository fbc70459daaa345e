// Renders docs/reference/http-api.md, and a page of endpoints for each mount, from the path declarations.

import { listFields } from "#sdk/framework/list-names.ts";
import { ROTATION_FIELDS } from "#sdk/framework/rotation-schedule.ts";
import { TOKEN_FIELDS } from "#sdk/framework/token-settings.ts";
import type { Field, Fields } from "#sdk/logical/fields/field.ts";
import { type DeclaredMount, declaredMounts, type Paths } from "#test/declared-paths.ts";
import { madeTable } from "#test/security/made-tables.ts";
import { DescribedOnce } from "./described-once.ts";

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
/** Groups that many mounts have. Only http-api.md describes them. */
const SHARED_GROUPS: Readonly<Record<string, Fields>> = {
  Pagination: listFields,
  Token: TOKEN_FIELDS,
  Rotation: ROTATION_FIELDS,
};
const HEAD = ["Parameter", "Type", "Description"];

interface Parameter {
  readonly name: string;
  readonly field: Field<unknown>;
  /** Its cells in a table. */
  readonly row: readonly [name: string, type: string, description: string];
}

/** Routes whose declarations differ only in their pattern. */
interface Endpoint {
  readonly routes: [string, ...string[]];
  readonly text: string;
  readonly methods: string;
  readonly parameters: Parameter[];
  /** Those that the first route takes in its body or query string. */
  readonly sent: readonly Parameter[];
}

export function apiReference(): string {
  const mounts = declaredMounts().toSorted((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1));
  const linksTo = (kind: string): string =>
    mounts
      .filter((mount) => kindOf(mount) === kind)
      .map((mount) => `[${titleOf(mount)}](api/${fileOf(mount)})`)
      .join(", ");
  return [
    "## Endpoints",
    madeTable(
      ["Kind", "Mounts"],
      ["System", "Auth methods", "Secrets engines"].map((kind) => [kind, linksTo(kind)]),
    ),
    ...Object.entries(SHARED_GROUPS).flatMap(([title, fields]) => [
      `## ${title} parameters`,
      madeTable(HEAD, rowsOf(parametersOf({ fields }))),
    ]),
  ].join("\n\n");
}

/** By file name. */
export function endpointPages(): Map<string, string> {
  return new Map(declaredMounts().map((mount) => [fileOf(mount), pageOf(mount)]));
}

function kindOf({ path }: DeclaredMount): string {
  if (path.startsWith("auth/")) return "Auth methods";
  return ["sys/", "identity/"].includes(path) ? "System" : "Secrets engines";
}

function titleOf({ path, version }: DeclaredMount): string {
  return `\`${path}\`${version ? ` version ${version}` : ""}`;
}

function fileOf({ path, version }: DeclaredMount): string {
  return `${path.slice(0, -1).replace("/", "-")}${version ? `-v${version}` : ""}.md`;
}

function pageOf(mount: DeclaredMount): string {
  const described = new DescribedOnce(HEAD, 2);
  const sections = endpointsOf(mount)
    .map((endpoint) => ({ route: endpoint.routes[0], blocks: sectionOf(endpoint, described) }))
    .sort((a, b) => (a.route < b.route ? -1 : 1));
  return `${[
    `# API: ${titleOf(mount)}`,
    "<!-- Generated from the path declarations; `npm run generate` updates it. -->",
    "The [HTTP API reference](../http-api.md) explains the notation and how to send parameters.",
    ...sections.flatMap(({ blocks }) => blocks),
  ].join("\n\n")}\n`;
}

/** Shortest route first, so that the plainest one describes the parameters. */
function endpointsOf(mount: DeclaredMount): Endpoint[] {
  const endpoints: Endpoint[] = [];
  for (const path of mount.paths.toSorted((a, b) => a.pattern.length - b.pattern.length)) {
    const [route, parameters] = [mount.path + path.pattern, parametersOf(path)];
    const endpoint: Endpoint = {
      routes: [route],
      text: escaped([...new Set([path.summary, path.description ?? path.summary])].join(" ")),
      methods: methodsOf(path),
      parameters,
      sent: parameters.filter(({ name }) => !new RegExp(`:${name}\\b`).test(route)),
    };
    const same = endpoints.find((other) => areAlike(other, endpoint));
    if (same) {
      same.routes.push(...endpoint.routes);
      same.parameters.push(...endpoint.parameters.filter(({ name }) => !takes(same, name)));
    } else endpoints.push(endpoint);
  }
  return endpoints;
}

/** Apart from a parameter that only one of them has, in its path. */
function areAlike(a: Endpoint, b: Endpoint): boolean {
  const keyOf = (one: Endpoint, other: Endpoint): string => {
    const compared = one.parameters.filter((each) => takes(other, each.name) || one.sent.includes(each));
    return JSON.stringify([one.text, one.methods, compared.map(({ row }) => row).sort()]);
  };
  return keyOf(a, b) === keyOf(b, a);
}

function takes({ parameters }: Endpoint, name: string): boolean {
  return parameters.some((one) => one.name === name);
}

function sectionOf(
  { routes, text, methods, parameters, sent }: Endpoint,
  described: DescribedOnce,
): string[] {
  const { own, links } = withoutShared(sent);
  const inPath = parameters.filter((one) => !sent.includes(one) && !isObvious(one));
  return [
    routes.map((route) => `## \`${route}\``).join("\n"),
    text,
    `Methods: ${methods}`,
    inPath.map(({ name, row }) => `- \`:${name}\`: ${row[2]}`).join("\n"),
    ...described.describe(`\`${routes[0]}\``, rowsOf(own), links),
  ].filter(Boolean);
}

function isObvious({ name, field }: Parameter): boolean {
  return ["Name.", `Name of the ${name}.`].includes(field.description);
}

/** Replaces the shared groups, and the token parameters' old names, with a phrase each. */
function withoutShared(sent: readonly Parameter[]): { own: readonly Parameter[]; links: string[] } {
  let own = sent;
  const links: string[] = [];
  for (const [title, fields] of Object.entries(SHARED_GROUPS)) {
    const found = own.filter(({ name, field }) => fields[name]?.description === field.description);
    if (found.length < Object.keys(fields).length) continue;
    own = own.filter((one) => !found.includes(one));
    const name = title.toLowerCase();
    links.push(`the [${name} parameters](../http-api.md#${name}-parameters)`);
  }
  const aliases = own.filter(({ name, field }) => field.description === `Deprecated alias of token_${name}.`);
  if (aliases.length < 2) return { own, links };
  links.push(
    `${aliases.map(({ row }) => row[0]).join(", ")}, as deprecated aliases of their \`token_\` forms`,
  );
  return { own: own.filter((one) => !aliases.includes(one)), links };
}

/** Parameters that are ignored for the same reason share a row. */
function rowsOf(parameters: readonly Parameter[]): string[][] {
  const groups = Map.groupBy(parameters, ({ name, field, row }) =>
    field.isIgnored ? String(row.slice(1)) : name,
  );
  return Array.from(groups.values(), (group) => [
    group.map(({ row }) => row[0]).join(", "),
    ...(group[0]?.row.slice(1) ?? []),
  ]);
}

function parametersOf({ fields, defaults = {} }: Pick<Paths[number], "fields" | "defaults">): Parameter[] {
  return Object.entries(fields as Fields).map(([name, field]) => ({
    name,
    field,
    row: [`\`${name}\``, field.type, descriptionOf(field, defaults[name] ?? field.byDefault)],
  }));
}

function descriptionOf({ description, form }: Field<unknown>, byDefault: unknown): string {
  const choices = form?.choices?.filter(Boolean) ?? [];
  const sentences = [escaped(description)];
  if (choices.some((one) => !description.includes(one)))
    sentences.push(`Values: \`${choices.join("`, `")}\`.`);
  const value = JSON.stringify(byDefault ?? "");
  if (!['""', "[]", "{}"].includes(value) && !/\bdefault(:| true| false)/i.test(description))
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
