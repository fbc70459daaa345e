// sys/plugins/reload: reopens mounts, which clears their caches and restarts plugin processes. Terraform
// calls it after changing the size of transit's cache.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemWriteCall, systemPath, systemWrites } from "../../model/system-path.ts";
import type { MountEntry } from "../../state/mount-entry.ts";
import { mountPath } from "../mount-names.ts";
import type { Mounts } from "../mounts.ts";

const SCOPE = text("Optional: global. Mounts are always reloaded on all nodes.");
const BY_NAME = {
  type: text("auth, database, secret or unknown."),
  name: text("Name of the plugin."),
  scope: SCOPE,
};
const BACKEND = {
  plugin: text("Reload all mounts of this plugin."),
  mounts: textList("Reload these mounts. Example: transit/,auth/userpass/"),
  scope: SCOPE,
};
type BackendCall = SystemWriteCall<typeof BACKEND>;

export function pluginReloadPaths(mounts: Mounts): AnyPath<unknown>[] {
  return [
    systemPath(BACKEND, {
      pattern: "plugins/reload/backend",
      inNamespaces: true,
      summary: "Reload mounts, or all mounts of a plugin.",
      operations: { update: systemWrites((call) => reloadBackend(mounts, call)) },
    }),
    systemPath(BY_NAME, {
      pattern: "plugins/reload/:type/:name",
      inNamespaces: true,
      summary: "Reload all mounts of a plugin.",
      operations: {
        update: systemWrites(async (call) => {
          const { type, name = "", scope } = call.fields;
          const kind = type === "unknown" ? undefined : type;
          return reload(mounts, call, { entries: await mountsOf(mounts, call, { name, kind }), scope });
        }),
      },
    }),
  ];
}

async function reloadBackend(mounts: Mounts, call: BackendCall): Promise<Response> {
  const { plugin = "", mounts: paths = [], scope } = call.fields;
  if (plugin !== "" && paths.length > 0) throwInvalid("plugin and mounts cannot be set at the same time");
  if (plugin === "" && paths.length === 0) throwInvalid("plugin or mounts must be provided");
  const entries =
    plugin === ""
      ? paths.map((path) => mountAt(mounts, call, path))
      : await mountsOf(mounts, call, { name: plugin });
  return reload(mounts, call, { entries, scope });
}

function mountAt(mounts: Mounts, { request }: SystemWriteCall, path: string): MountEntry {
  const entry = mounts.at(request.namespace, mountPath(path));
  if (entry !== undefined) return entry;
  throwInvalid(`cannot fetch mount entry on ${JSON.stringify(path)}`);
}

async function mountsOf(
  mounts: Mounts,
  { transaction, request }: SystemWriteCall,
  { name, kind }: { readonly name: string; readonly kind?: string | undefined },
): Promise<MountEntry[]> {
  const kinds = (["secret", "auth"] as const).filter((one) => kind === undefined || one === kind);
  const entries = await Promise.all(kinds.map((one) => mounts.list(transaction, request.namespace, one)));
  return entries.flat().filter(({ type }) => type === name);
}

/** Rewrites the mount's record: every thread of every node reopens a mount whose record has a new version. */
function reload(
  mounts: Mounts,
  { transaction, request }: SystemWriteCall,
  { entries, scope = "" }: { readonly entries: readonly MountEntry[]; readonly scope: string | undefined },
): Response {
  if (scope !== "" && scope !== "global") throwInvalid("reload scope must be omitted or 'global'");
  for (const entry of entries) {
    const { plugin } = entry;
    const renewed = plugin ? { ...entry, plugin: { ...plugin, reloadId: request.id } } : entry;
    mounts.change(transaction, request.namespace, renewed);
  }
  return {
    data: { reload_id: request.id },
    ...(entries.length === 0 && { warnings: ["no plugins were reloaded"] }),
    ...(scope === "global" && { status: 202 }),
  };
}
