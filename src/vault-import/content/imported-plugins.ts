// Imports Vault's plugin catalog. The unchanged binaries must be in each node's plugin directory.
import { isDeepStrictEqual } from "node:util";
import type { MountedPlugin } from "#core/state/mounted-plugin.ts";
import {
  type PluginType,
  pluginKey,
  pluginRecord,
  type RegisteredPlugin,
} from "#core/state/plugin-registration.ts";
import { decodeBase64 } from "#lib/base/bytes.ts";
import { listOf } from "#sdk/vault-format/values.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";

const CATALOGUE = "core/plugin-catalog/";
const TYPES: readonly PluginType[] = ["auth", "database", "secret"];

export async function importPlugins({ core, vault, report }: ImportPart): Promise<void> {
  for await (const { name, isGone } of vault.changes(CATALOGUE)) {
    const [last, next] = [vault.before, vault].map((one) => registeredOf(name, one?.json(CATALOGUE + name)));
    const plugin = next ?? last;
    if (!plugin) continue;
    await core.run((transaction) => {
      const key = pluginKey(plugin);
      const present = transaction.read(pluginRecord, key);
      if (!isDeepStrictEqual(present, last) && !isDeepStrictEqual(present, next))
        report.overwritten(`the plugin ${name}`);
      if (next) transaction.write(pluginRecord, key, next);
      else transaction.delete(key);
    });
    if (isGone) report.removed("registered plugins");
    else report.imported("registered plugins");
  }
}

/** @param name `<type>/<name>`, followed by a version if it has one */
function registeredOf(name: string, stored: StoredJson | undefined): RegisteredPlugin | undefined {
  const type = TYPES.find((one) => name.startsWith(`${one}/`));
  const sha256 = decodeBase64(String(stored?.sha256 ?? ""));
  if (!type || !stored || !sha256 || sha256.length === 0 || stored.builtin === true) return undefined;
  return {
    type,
    name: stored.name,
    version: stored.version ?? "",
    command: String(stored.command).split("/").at(-1) ?? "",
    args: listOf(stored.args).map(String),
    env: listOf(stored.env).map(String),
    sha256: sha256.toHex(),
  };
}

/** `undefined`: a built-in engine served the mount. */
export function mountedPluginOf(stored: StoredJson): MountedPlugin | undefined {
  if (!stored.running_sha256) return undefined;
  return {
    version: stored.plugin_version ?? "",
    running: { version: stored.running_plugin_version ?? "", sha256: stored.running_sha256 },
    // The plugin reports them when it first starts.
    paths: { open: [], sudo: [] },
    backendUuid: stored.backend_aware_uuid ?? "",
  };
}
