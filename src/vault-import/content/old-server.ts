// Determines the product and version of the old server from the version history that it stores.
import {
  hasChange,
  parseServerVersion,
  type ServerVersion,
  UNRECORDED_VERSION,
} from "#sdk/logical/server-version.ts";
import { timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson, StoredVault } from "#vault-import/reader/stored-vault.ts";

const HISTORY = "core/versions/";

export interface OldServer {
  readonly version: ServerVersion;
  /** At the last import; without one, the same. */
  readonly formerVersion: ServerVersion;
  /** Vault's `deny_slash_in_templated_paths`. Absent: the import was not given the configuration. */
  readonly deniesSlashes?: boolean | undefined;
}

/** @param vault the root namespace */
export async function oldServerOf(vault: StoredVault): Promise<OldServer> {
  const version = await versionOf(vault);
  return { version, formerVersion: vault.before ? await versionOf(vault.before) : version };
}

/** Whether the release is newer than those whose restrictions the import knows. */
export function isUnknownRelease(version: ServerVersion): boolean {
  return hasChange(version, { vault: ["2.3.0"], openbao: ["2.8.0"] });
}

async function versionOf(vault: StoredVault): Promise<ServerVersion> {
  const history = await Array.fromAsync(vault.names(HISTORY), (name) => vault.json(HISTORY + name));
  const last = history.sort((a, b) => timeMsOf(a.TimestampInstalled) - timeMsOf(b.TimestampInstalled)).at(-1);
  const numbers = /\d+\.\d+\.\d+/.exec(last?.Version)?.[0];
  const name = numbers && `${isVault(vault, numbers, last.BuildDate) ? "vault" : "openbao"}-${numbers}`;
  return parseServerVersion(name ?? "") ?? UNRECORDED_VERSION;
}

/** Both products have versions from 2.0 on, and neither stores its name. */
function isVault(vault: StoredVault, numbers: string, buildDate: unknown): boolean {
  if (numbers.startsWith("1.")) return true;
  // OpenBao 2.0 was built in 2024.
  if (numbers.startsWith("2.0.") && timeMsOf(buildDate) >= Date.UTC(2026, 0)) return true;
  const mounts: readonly StoredJson[] = vault.json("core/mounts")?.entries ?? [];
  return mounts.some(({ type }) => type === "agent_registry");
}
