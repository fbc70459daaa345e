// Parts of the settings as comparable strings, from which a reload decides what to replace.
import { resolve } from "node:path";
import { withoutSlashes } from "#lib/base/slashes.ts";
import type { AgentSettings } from "./agent-settings.ts";

/** The `method` block without its retry settings, which do not affect the token. */
export function methodPart({ autoAuth }: AgentSettings): string {
  if (autoAuth === undefined) return "";
  const { minBackoffMs, maxBackoffMs, exitsOnError, config, ...method } = autoAuth.method;
  return JSON.stringify([method, [...config]]);
}

export function loginRetryPart({ autoAuth }: AgentSettings): string {
  const { minBackoffMs, maxBackoffMs, exitsOnError } = autoAuth?.method ?? {};
  return JSON.stringify([minBackoffMs, maxBackoffMs, exitsOnError]);
}

/** The `vault` block without `retry`. */
export function connectionPart({ vault }: AgentSettings): string {
  const { retries, ...connection } = vault;
  return JSON.stringify(connection);
}

/** Equal for all spellings of a namespace. @returns undefined for the root namespace */
export function namespacePart(namespace = ""): string | undefined {
  const path = withoutSlashes(namespace);
  return path === "" || path === "root" ? undefined : path;
}

export function sinkPart({ autoAuth }: AgentSettings, absolutePath: string): string {
  return JSON.stringify(autoAuth?.sinks.filter(({ path }) => resolve(path) === absolutePath) ?? []);
}
