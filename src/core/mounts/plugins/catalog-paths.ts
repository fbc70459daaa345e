// sys/plugins/catalog: the engines, auth methods and databases, both built-in and registered.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { EngineNames } from "../../model/engine-catalog.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import type { MountEntry } from "../../state/mount-entry.ts";
import type { RegisteredPlugin } from "../../state/plugin-registration.ts";
import type { PluginRegistry } from "./plugin-registry.ts";
import {
  PLUGIN_TYPES,
  pluginType,
  pluginVersion,
  REGISTRATION,
  registrationOf,
  withStoredEnv,
} from "./registration.ts";

/** The version that responses show for every built-in plugin, in Vault's format. */
export const BUILTIN_VERSION = "v1.21.0+builtin.vault";

/** Rejects other versions, so that no client assumes that one of them runs. @throws VaultError */
export function requireBuiltinVersion(
  { kind, type }: Pick<MountEntry, "kind" | "type">,
  requestedVersion?: JsonValue,
) {
  if (requestedVersion === undefined || requestedVersion === null || requestedVersion === "") return;
  if (requestedVersion === BUILTIN_VERSION || `v${requestedVersion}` === BUILTIN_VERSION) return;
  const what = kind === "auth" ? "auth" : "secrets";
  throwInvalid(`cannot select non-builtin version of ${what} plugin ${type}`);
}

type ReadCall = SystemReadCall<typeof REGISTRATION>;
type WriteCall = SystemWriteCall<typeof REGISTRATION>;

interface BuiltIn {
  readonly type: string;
  readonly name: string;
}

export function pluginCatalogPaths(
  catalog: readonly EngineNames[],
  registry: PluginRegistry,
): AnyPath<unknown>[] {
  const builtIn = builtInPlugins(catalog);
  const find = ({ fields }: ReadCall): Response | undefined => {
    const { name = "", version = "" } = fields;
    const types = fields.type === undefined ? PLUGIN_TYPES : [pluginType(fields.type)];
    const isOwn = version === "" || version === BUILTIN_VERSION;
    const requestedVersion = isOwn ? "" : pluginVersion(version);
    for (const type of types) {
      const registered = registry.find({ type, name, version: requestedVersion });
      if (registered)
        return { data: describe(registered), secretsSet: namesSet({ env: registered.env.length }) };
      const own = isOwn && builtIn.some((plugin) => plugin.name === name && plugin.type === type);
      if (own) return { data: describeBuiltIn(name) };
    }
    return undefined;
  };
  const writes = registrationWrites(registry);
  return [
    systemPath({
      pattern: "plugins/catalog",
      inNamespaces: true,
      summary: "List the available secrets engines, auth methods and databases.",
      operations: {
        read: systemReads(async ({ transaction }) => ({
          data: overview(builtIn, await registry.all(transaction)),
        })),
      },
    }),
    systemPath(REGISTRATION, {
      pattern: "plugins/catalog/:name",
      inNamespaces: true,
      access: "sudo",
      summary: "Read a plugin, or list the plugins of a type.",
      operations: {
        read: systemReads(find),
        list: systemReads(async ({ fields, transaction }) => {
          const type = pluginType(fields.name ?? "");
          const keys = namesOf(type, [...builtIn, ...(await registry.all(transaction))]);
          return keys.length > 0 ? { data: { keys } } : undefined;
        }),
        ...writes,
      },
    }),
    systemPath(REGISTRATION, {
      pattern: "plugins/catalog/:type/:name",
      inNamespaces: true,
      access: "sudo",
      summary: "A plugin.",
      operations: { read: systemReads(find), ...writes },
    }),
  ];
}

function registrationWrites(registry: PluginRegistry) {
  return {
    update: systemWrites(async (call: WriteCall) => {
      requireRoot(call);
      const given = registrationOf(call.fields);
      const keepsEnv = call.fields.env_set === true && call.fields.env === undefined;
      await registry.add(call.transaction, keepsEnv ? withStoredEnv(given, registry.find(given)) : given);
      return undefined;
    }),
    // Like Vault, removing an unknown plugin succeeds.
    delete: systemWrites((call: WriteCall) => {
      requireRoot(call);
      const { name = "", version = "", type: given } = call.fields;
      const types = given === undefined ? PLUGIN_TYPES : [pluginType(given)];
      for (const type of types)
        registry.remove(call.transaction, { type, name, version: pluginVersion(version) });
      return undefined;
    }),
  };
}

/** All namespaces share the catalog, so a namespace administrator must not change which binaries run. */
function requireRoot({ request, caller }: WriteCall): void {
  if (request.namespace === ROOT_NAMESPACE || caller?.isRoot) return;
  throwInvalid(
    "operation only available in the root namespace: its plugins can be mounted in all namespaces",
  );
}

function builtInPlugins(catalog: readonly EngineNames[]): BuiltIn[] {
  return catalog
    .filter(({ isBuiltIn }) => isBuiltIn !== true)
    .flatMap(({ kind, type, formerType, databases = [] }): BuiltIn[] => [
      { type: kind, name: type },
      // As in Vault, "oidc" is listed in addition to "jwt", but "generic" is not listed for "kv".
      ...(kind === "auth" && formerType !== undefined ? [{ type: kind, name: formerType }] : []),
      ...databases.map((name) => ({ type: "database", name })),
    ])
    .sort(byTypeAndName);
}

function byTypeAndName(a: BuiltIn, b: BuiltIn): number {
  return `${a.type}/${a.name}` < `${b.type}/${b.name}` ? -1 : 1;
}

/** Like Vault, leaves out types without plugins. */
function overview(builtIn: readonly BuiltIn[], registered: readonly RegisteredPlugin[]): JsonObject {
  const all = [...builtIn, ...registered];
  const byType = PLUGIN_TYPES.map((type) => [type, namesOf(type, all)] as const);
  const detailed = [
    ...builtIn.map(({ name, type }) => ({
      builtin: true,
      deprecation_status: "supported",
      name,
      type,
      version: BUILTIN_VERSION,
    })),
    ...registered.map(({ name, type, version, sha256 }) => ({ builtin: false, name, sha256, type, version })),
  ];
  // Versions of one name keep their order.
  const sorted = detailed.toSorted((a, b) =>
    a.type === b.type && a.name === b.name ? 0 : byTypeAndName(a, b),
  );
  return { ...Object.fromEntries(byType.filter(([, names]) => names.length > 0)), detailed: sorted };
}

function namesOf(type: string, plugins: readonly BuiltIn[]): string[] {
  const names = plugins.filter((plugin) => plugin.type === type).map(({ name }) => name);
  return [...new Set(names)].sort();
}

function describe({ args, command, name, sha256, version }: RegisteredPlugin): JsonObject {
  return { args, builtin: false, command, name, sha256, version };
}

function describeBuiltIn(name: string): JsonObject {
  return {
    args: [],
    builtin: true,
    command: "",
    deprecation_status: "supported",
    name,
    sha256: "",
    version: BUILTIN_VERSION,
  };
}
