// Imports the data of plugins from Vault. Records are copied unchanged, since the same plugins read them.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { ImportedMount, VaultImport, VaultLease, VaultLogin } from "#sdk/logical/vault-import.ts";
import { PLUGIN_DATA } from "./plugin-port.ts";
import { PLUGIN_SECRET, type StoredSecret } from "./plugin-response.ts";

/** Limits of one write, so that it fits into a log entry. */
const MAX_RECORDS = 200;
const MAX_BYTES = 256 * 1024;

export const pluginImport: VaultImport = {
  async fill(mount) {
    let batch: [string, Uint8Array][] = [];
    let bytes = 0;
    for await (const name of mount.data.names("")) {
      const value = mount.data.bytes(name);
      if (!value) continue;
      batch.push([name, value]);
      bytes += value.length;
      if (batch.length < MAX_RECORDS && bytes < MAX_BYTES) continue;
      await write(mount, batch);
      [batch, bytes] = [[], 0];
    }
    await write(mount, batch);
  },
  lease(_type, _internal, { path, id, data, internalData, issuedAtMs, ...terms }: VaultLease) {
    const internal: StoredSecret = {
      ...terms,
      path,
      data: JSON.stringify(data ?? {}),
      internalData: JSON.stringify(internalData ?? {}),
      issuedAtWallMs: issuedAtMs,
    };
    return { secret: PLUGIN_SECRET, internal, server: { connection: PLUGIN_SECRET, account: id } };
  },
  login: ({ path, stored, issuedAtMs }: VaultLogin) => ({
    path,
    issuedAtWallMs: issuedAtMs,
    auth: authOf(stored),
  }),
};

async function write(mount: ImportedMount, batch: readonly (readonly [string, Uint8Array])[]): Promise<void> {
  if (batch.length === 0) return;
  await mount.change(({ storage }) => {
    for (const [name, value] of batch) storage.put(PLUGIN_DATA + name, value);
  });
  mount.imported("plugin records", batch.length);
}

/** Converts field names of Vault's records to those of the plugin protocol. */
function authOf(stored: VaultLogin["stored"]): JsonObject {
  const { alias, group_aliases: groups } = stored;
  const aliasOf = (one: VaultLogin["stored"]): JsonObject => ({
    name: one.name ?? "",
    mountType: one.mount_type ?? "",
    mountAccessor: one.mount_accessor ?? "",
    metadata: one.metadata ?? {},
  });
  return {
    internalData: JSON.stringify(stored.internal_data ?? {}),
    displayName: stored.display_name ?? "",
    policies: stored.policies ?? [],
    tokenPolicies: stored.token_policies ?? [],
    metadata: stored.metadata ?? {},
    period: Number(stored.period ?? 0),
    explicitMaxTtl: Number(stored.explicit_max_ttl ?? 0),
    noDefaultPolicy: stored.no_default_policy === true,
    ...(alias && { alias: aliasOf(alias) }),
    groupAliases: (groups ?? []).map(aliasOf),
    leaseOptions: {
      TTL: Number(stored.lease ?? 0),
      MaxTTL: Number(stored.max_ttl ?? 0),
      renewable: stored.renewable === true,
    },
  };
}
