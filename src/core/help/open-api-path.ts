// sys/internal/specs/openapi: all paths that the caller may reach, as one document for API explorers and
// client generators.
import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { MemberEncoder } from "#sdk/framework/encoded-members.ts";
import { boolean } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { OpenMount } from "../model/route.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { openApiOf, type PathGroup, pathItemsOf, pathParameter } from "./open-api.ts";

const FIELDS = { generic_mount_paths: boolean("Use a parameter for the mount path.") };

/** @param mountsFor the open mounts that the caller may reach */
export function openApiPaths(
  mountsFor: (call: SystemReadCall) => Promise<readonly OpenMount[]>,
): AnyPath<unknown>[] {
  const read = systemReads(async (call: SystemReadCall<typeof FIELDS>) => {
    const mounts = await mountsFor(call);
    const isGeneric = call.fields.generic_mount_paths === true;
    const groups = await Promise.all(mounts.map((mount) => describedGroup(mount, isGeneric)));
    const paths = await encodedPaths(groups);
    return { data: openApiOf(groups, call.request.redaction?.version, paths), bare: true };
  });
  return [
    systemPath(FIELDS, {
      pattern: "internal/specs/openapi",
      access: "none",
      optionalAuth: true,
      summary: "All paths that the caller can access, as an OpenAPI document.",
      operations: { read, update: read },
    }),
  ];
}

/** Mounts of one type share the bytes of their items, unless these name the mount. */
async function encodedPaths(groups: readonly PathGroup[]): Promise<JsonObject> {
  const paths: Record<string, RawJson> = {};
  const encoder = new MemberEncoder("descriptions of API paths");
  const known = new Map<unknown, [string, JsonObject | RawJson][]>();
  for (const group of groups) {
    const key = group.document || group.parameters.length > 0 ? group : group.paths;
    const encoded: [string, RawJson][] = [];
    for (const [path, item] of known.get(key) ?? pathItemsOf({ ...group, base: "" })) {
      const json = await encoder.encode(item);
      paths[group.base + path] = json;
      encoded.push([path, json]);
    }
    known.set(key, encoded);
  }
  return paths;
}

/** A plugin describes its own paths. If it does not respond, the declared ones are shown. */
async function describedGroup(mount: OpenMount, isGeneric: boolean): Promise<PathGroup> {
  const group = pathGroupOf(mount, isGeneric);
  const help = await mount.engine.help?.(mount.instance, "").catch(() => undefined);
  return help === undefined ? group : { ...group, document: help.openapi as JsonObject };
}

/** Built-in mounts have the same path on every server. */
function pathGroupOf({ entry, engine }: OpenMount, isGeneric: boolean): PathGroup {
  const { paths } = engine;
  if (!isGeneric || engine.isBuiltIn) return { base: `/${entry.path}`, parameters: [], paths };
  const [folder, path] =
    entry.kind === "auth" ? ["/auth/", entry.path.slice("auth/".length)] : ["/", entry.path];
  const mount = path.slice(0, -1);
  const name = `${mount.replace(/\W/g, "_")}_mount_path`;
  const parameter = pathParameter(name, "Path of the mount.", { default: mount });
  return { base: `${folder}{${name}}/`, parameters: [parameter], paths };
}
