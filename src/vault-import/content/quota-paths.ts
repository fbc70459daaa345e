// When Vault moves a mount, its quotas follow in memory, but their stored records keep the old path.
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { vaultMounts } from "./imported-mounts.ts";

/** @returns maps a stored path of the root namespace to the current one; `undefined`: it names no mount */
export async function quotaPaths(vault: StoredVault): Promise<(stored: string) => string | undefined> {
  const mounts = await vaultMounts(vault);
  const former = vault.before ? await vaultMounts(vault.before) : [];
  return (stored) => {
    if (stored === "" || mounts.some(({ entry }) => stored.startsWith(entry.path))) return stored;
    const last = former.find(({ entry }) => stored.startsWith(entry.path))?.entry;
    const moved = mounts.find(({ entry }) => entry.uuid === last?.uuid)?.entry;
    return last && moved && moved.path + stored.slice(last.path.length);
  };
}
