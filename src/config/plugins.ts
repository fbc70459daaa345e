// Plugins: their directory, the required owner and permissions of their files, and the users that run them.
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { type KeyTable, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

export type PluginOptions = SettingsOf<typeof readPlugins>;

export interface UserRange {
  readonly first: number;
  readonly last: number;
}

/** Linux distributions do not assign these user IDs (https://systemd.io/UIDS-GIDS/). */
const DEFAULT_USERS = "60700-60999";

export const PLUGIN_KEYS = {
  plugin_directory: used("Directory that external plugins must be in."),
  plugin_user: used(
    "User that runs plugins, if the server can switch users: a name, a UID, or a UID range that gives each process its own.",
    { defaultValue: JSON.stringify(DEFAULT_USERS) },
  ),
  plugin_file_uid: used("Required owner UID of the plugin directory and files."),
  plugin_file_permissions: used('Required mode of the plugin directory and files, such as "0750".'),
} satisfies KeyTable;

export function readPlugins(root: Stanza<keyof typeof PLUGIN_KEYS>) {
  /** Plugins are started only from this directory. */
  const directory = root.word("plugin_directory");
  /** A user name, or a range of user IDs from which each process gets its own. */
  const user = root.value("plugin_user", toUsers) || DEFAULT_USERS;
  // As in Vault, 0 means not set.
  const owner = root.integer("plugin_file_uid", { min: 0, max: MAX_USER }) || undefined;
  const permissions = root.value("plugin_file_permissions", toPermissions) || undefined;
  const isChecked =
    owner !== undefined ||
    permissions !== undefined ||
    root.context.environment.find("ENABLE_FILE_PERMISSIONS_CHECK")?.value === "true";
  if (directory === undefined) return undefined;
  return { directory, user: rangeOf(user) ?? user, files: isChecked ? { owner, permissions } : undefined };
}

const MAX_USER = 2 ** 31 - 1;

function toUsers(value: HclValue): string {
  const text = toText(value).trim();
  if (!/^\d/.test(text)) return text;
  const range = rangeOf(text);
  if (!range || range.first < 1 || range.last < range.first || range.last > MAX_USER)
    throw unfit(value, 'must be a user name, a user ID, or a range such as "60700-60999"');
  return text;
}

function rangeOf(text: string): UserRange | undefined {
  const [, first, last = first] = /^(\d+)(?:\s*-\s*(\d+))?$/.exec(text) ?? [];
  return first === undefined ? undefined : { first: Number(first), last: Number(last) };
}

function toPermissions(value: HclValue): number {
  const text = toText(value).trim();
  if (!/^(?:0o?)?[0-7]{0,4}$/.test(text)) throw unfit(value, 'must be a file mode such as "0750"');
  return Number.parseInt(text.replace("o", "") || "0", 8);
}
