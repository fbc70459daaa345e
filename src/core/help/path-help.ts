// `?help=1`: describes a path or a mount, as text and as OpenAPI.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Engine } from "#sdk/logical/engine.ts";
import type { Field, Fields } from "#sdk/logical/fields/field.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Route } from "../model/route.ts";
import { openApiOf } from "./open-api.ts";

function pathText(path: AnyPath<unknown>, relative: string): string {
  const fields = Object.entries(path.fields as Fields);
  const parameters = fields.sort(byName).map(parameterText);
  return [
    `Request:        ${relative}\nMatching Route: ${path.pattern}\n\n${path.summary}`,
    ...(parameters.length > 0 ? [`## PARAMETERS\n\n${parameters.join("\n\n")}`] : []),
    `## DESCRIPTION\n\n${path.description ?? path.summary}\n\n${operationsText(path)}`,
  ].join("\n\n");
}

function mountText({ type, kind, paths }: Pick<Engine, "type" | "kind" | "paths">): string {
  const what = kind === "auth" ? "auth method" : "backend";
  const lines = [...paths]
    .sort((a, b) => (a.pattern < b.pattern ? -1 : 1))
    .map(({ pattern, summary }) => `    ${pattern === "" ? "/" : pattern}\n        ${summary}`);
  return [
    `## DESCRIPTION\n\nThe ${type} ${what}.`,
    "## PATHS\n\nRequest help on any path that matches one of these patterns. Your token's policies " +
      `determine which you can access.\n\n${lines.join("\n\n")}`,
  ].join("\n\n");
}

function byName([a]: [string, unknown], [b]: [string, unknown]): number {
  return a < b ? -1 : 1;
}

function parameterText([name, field]: [string, Field<unknown>]): string {
  return `    ${name} (${field.type})\n\n        ${field.description}`;
}

function operationsText({ operations, summary }: AnyPath<unknown>): string {
  const lines = Object.entries(operations).map(
    ([name, operation]) => `    ${name}\n        ${operation?.summary ?? summary}`,
  );
  return `Supported operations:\n\n${lines.join("\n\n")}`;
}

/** Every declared path has help, and so has every mount as a whole. */
export function hasHelp(route: Route | undefined): route is Route {
  return route !== undefined && (route.match !== undefined || route.relative === "");
}

/** Help text with Vault's sections: the request, its parameters, a description. */
export function helpOf({ match, mount, relative }: Route): MaybePromise<JsonObject> {
  const { engine } = mount;
  if (engine.help) return engine.help(mount.instance, relative).then(marked);
  const isWhole = relative === "" || match === undefined;
  return marked({
    help: isWhole ? mountText(engine) : pathText(match.path, relative),
    openapi: openApiOf([{ base: "/", parameters: [], paths: isWhole ? engine.paths : [match.path] }]),
    see_also: null,
  });
}

/** Without this mark, the web UI of a 0.7.0 standby warns before each write. */
function marked(help: JsonObject): JsonObject {
  return { ...help, openapi: { ...(help.openapi as JsonObject), "x-coffer-partialUpdates": true } };
}
