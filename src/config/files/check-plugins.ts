// Checks that the plugin user exists and cannot read the configuration files.
import { dirname } from "node:path";
import { utf8Text } from "#lib/base/bytes.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import type { PluginOptions } from "../plugins.ts";
import type { FileProblems } from "./check-files.ts";
import type { FileAccess } from "./file-access.ts";

const LISTED_USERS = "/etc/passwd";
const MAX_BYTES = 4 * 1024 * 1024;
const OTHERS_READ = 0o004;
const OTHERS_ENTER = 0o001;

/** @param sources the files of the configuration */
export function checkPlugins(
  { user }: PluginOptions,
  sources: readonly string[],
  verdicts: FileProblems,
): void {
  const { files } = verdicts;
  if (typeof user === "string" && !isListed(user, files)) {
    verdicts.error(
      "plugin_user",
      `names a user that is not in ${LISTED_USERS}: create it, or use a numeric user ID`,
    );
  }
  const open = sources.filter((source) => isOpenToAll(source, files));
  if (open.length > 0) {
    const who = "all users of this machine, including plugins, can read the configuration";
    verdicts.warn("plugin_directory", `is set, but ${who}: run ${commandLine("chmod o-rwx", {}, ...open)}`);
  }
}

function isListed(name: string, files: FileAccess): boolean {
  const list = files.read(LISTED_USERS, MAX_BYTES);
  return (
    typeof list !== "string" &&
    utf8Text(list)
      .split("\n")
      .some((line) => line.startsWith(`${name}:`))
  );
}

/** Kubernetes volumes are not reported: their files are always readable, and a pod has no other users. */
function isOpenToAll(path: string, files: FileAccess): boolean {
  const facts = files.facts(path);
  if (!facts || (facts.mode & OTHERS_READ) === 0 || facts.realPath.includes("/..")) return false;
  for (let folder = dirname(facts.realPath); folder !== dirname(folder); folder = dirname(folder)) {
    if (((files.facts(folder)?.mode ?? 0) & OTHERS_ENTER) === 0) return false;
  }
  return true;
}
