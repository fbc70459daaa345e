// sys/plugins/pins: the versions of plugins for all mounts that do not specify one.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemReadCall, systemPath, systemReads, systemWrites } from "../../model/system-path.ts";
import type { PluginRegistry } from "./plugin-registry.ts";
import { pluginType, pluginVersion } from "./registration.ts";

const PIN = {
  type: text("auth, database or secret."),
  name: text("Name of the plugin."),
  version: text('A registered version. Example: "v1.2.3"'),
};

export function pinPaths(registry: PluginRegistry): AnyPath<unknown>[] {
  const named = ({ fields }: { fields: SystemReadCall<typeof PIN>["fields"] }) => ({
    type: pluginType(fields.type ?? ""),
    name: fields.name ?? "",
  });
  return [
    systemPath({
      pattern: "plugins/pins",
      access: "sudo",
      summary: "List the plugins that are pinned to a version.",
      operations: {
        read: systemReads(async ({ transaction }) => ({
          data: { pinned_versions: (await registry.pins(transaction)).map((pin) => ({ ...pin })) },
        })),
      },
    }),
    systemPath(PIN, {
      pattern: "plugins/pins/:type/:name",
      access: "sudo",
      summary: "The version that a plugin is pinned to.",
      operations: {
        read: systemReads((call) => {
          const plugin = named(call);
          const version = registry.pinOf(plugin);
          if (version === undefined) throw new VaultError("not_found", "no pinned version for this plugin");
          return { data: { ...plugin, version } };
        }),
        update: systemWrites((call) => {
          const version = pluginVersion(call.fields.version ?? "");
          if (version === "") throwInvalid("missing plugin version");
          registry.pin(call.transaction, { ...named(call), version });
          return {};
        }),
        delete: systemWrites((call) => {
          registry.unpin(call.transaction, named(call));
          return {};
        }),
      },
    }),
  ];
}
