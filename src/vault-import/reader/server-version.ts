// Determines the product and version of the old server from the version history that it stores.
import { timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson, StoredVault } from "./stored-vault.ts";

const HISTORY = "core/versions/";
/** Vault has recorded its versions since 1.9. */
const WITHOUT_HISTORY = "vault-1.8";

export interface OldServer {
  /** Such as `vault-2.0.1` or `openbao-2.6.2`. */
  readonly version: string;
  /** At the last import; without one, the same. */
  readonly formerVersion: string;
}

/** @param vault the root namespace */
export async function oldServerOf(vault: StoredVault): Promise<OldServer> {
  const version = await versionOf(vault);
  return { version, formerVersion: vault.before ? await versionOf(vault.before) : version };
}

async function versionOf(vault: StoredVault): Promise<string> {
  const history = await Array.fromAsync(vault.names(HISTORY), (name) => vault.json(HISTORY + name));
  const last = history.sort((a, b) => timeMsOf(a.TimestampInstalled) - timeMsOf(b.TimestampInstalled)).at(-1);
  const numbers = /\d+\.\d+\.\d+/.exec(last?.Version)?.[0];
  if (!numbers) return WITHOUT_HISTORY;
  return `${isVault(vault, numbers, last.BuildDate) ? "vault" : "openbao"}-${numbers}`;
}

/** Both products have versions from 2.0 on, and neither stores its name. */
function isVault(vault: StoredVault, numbers: string, buildDate: unknown): boolean {
  if (numbers.startsWith("1.")) return true;
  // OpenBao 2.0 was built in 2024.
  if (numbers.startsWith("2.0.") && timeMsOf(buildDate) >= Date.UTC(2026, 0)) return true;
  const mounts: readonly StoredJson[] = vault.json("core/mounts")?.entries ?? [];
  return mounts.some(({ type }) => type === "agent_registry");
}
