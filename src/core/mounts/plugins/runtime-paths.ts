// sys/plugins/runtimes: Vault's clients ask about container runtimes for plugins. There are none.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { systemPath, systemReads } from "../../model/system-path.ts";

const RUNTIME = {
  type: text('"container".'),
  name: text("Name of the runtime."),
  oci_runtime: apiOnly(text("Not supported: plugins do not run in containers.")),
  cgroup_parent: apiOnly(text("Not supported: plugins do not run in containers.")),
  cpu_nanos: apiOnly(integer("Not supported: plugins do not run in containers.")),
  memory_bytes: apiOnly(integer("Not supported: plugins do not run in containers.")),
  rootless: apiOnly(boolean("Not supported: plugins do not run in containers.")),
};

const noRuntimes = systemReads((): Response => ({ data: { runtimes: [] } }));

export function pluginRuntimePaths(): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "plugins/runtimes/catalog",
      access: "sudo",
      summary: "Container runtimes for plugins. Always empty.",
      operations: { read: noRuntimes, list: noRuntimes },
    }),
    systemPath(RUNTIME, {
      pattern: "plugins/runtimes/catalog/:type/:name",
      access: "sudo",
      summary: "A container runtime for plugins.",
      operations: {
        read: systemReads(() => undefined),
        update: systemReads(() =>
          throwInvalid("plugins run as child processes of the server and use no container runtime"),
        ),
        delete: systemReads(() => undefined),
      },
    }),
  ];
}
