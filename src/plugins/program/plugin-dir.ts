// The plugin directory, the users that run plugins, and the checks of a file before it is executed.
import type { Stats } from "node:fs";
import type { PluginUsers } from "./plugin-users.ts";

export interface PluginDir {
  readonly directory: string;
  /** `undefined`: the server's own user. */
  readonly users?: PluginUsers | undefined;
  /** `undefined`: owner and permissions are not checked. */
  readonly files?: FileRules | undefined;
}

/** For the directory and for each file in it. */
export interface FileRules {
  /** `undefined`: the server's own user. */
  readonly owner: number | undefined;
  /** `undefined`: any that let only the owner write. */
  readonly permissions: number | undefined;
}

type Facts = Pick<Stats, "mode" | "uid" | "gid">;

const ANYBODY_EXECUTES = 0o111;
const OTHERS_WRITE = 0o002;
const GROUP_OR_OTHERS_WRITE = 0o022;
const PERMISSIONS = 0o777;

/** @returns the reason why the file must not run, with a fix */
export function faultOfFile(facts: Facts, { users, files }: PluginDir): string | undefined {
  if ((facts.mode & ANYBODY_EXECUTES) === 0) return "it is not executable: run chmod 755";
  if ((facts.mode & OTHERS_WRITE) !== 0) return "all users can write to it: run chmod 755";
  if (users && !users.mayExecute(facts)) return "the user that runs plugins cannot execute it: run chmod 755";
  return files && faultOfOwner(facts, files);
}

export function faultOfOwner({ uid, mode }: Facts, rules: FileRules): string | undefined {
  const { owner = process.getuid?.(), permissions } = rules;
  const found = mode & PERMISSIONS;
  if (uid !== owner) return `its owner is user ${uid}, but must be ${owner} (plugin_file_uid)`;
  if (permissions === undefined && (found & GROUP_OR_OTHERS_WRITE) !== 0)
    return "other users can write to it: run chmod go-w";
  if (permissions === undefined || found === permissions) return undefined;
  return `its permissions are ${octal(found)}, but must be ${octal(permissions)} (plugin_file_permissions)`;
}

function octal(permissions: number): string {
  return permissions.toString(8).padStart(4, "0");
}
