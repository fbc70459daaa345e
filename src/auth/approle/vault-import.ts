// Imports a Vault's AppRoles with their secret IDs. Vault stores only keyed hashes of the IDs, so a role
// keeps that key, and a login is found by either hash. A repeated import applies only the old server's
// changes:
// the secret IDs that this cluster has issued depend on the mount's salt and on each role's folder.
import { encodeHex, utf8, utf8Text } from "#lib/base/bytes.ts";
import { hmacSha256, sha256 } from "#lib/crypto/sha256.ts";
import { isSet } from "#sdk/framework/setting.ts";
import { tokenParameters } from "#sdk/framework/token-settings.ts";
import type { ImportedMount, VaultChange, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { deleteRole, type Role, readRole, writeRole } from "./role.ts";
import { findByAccessor, putSecretId, removeSecretId, type SecretId, type Views } from "./secret-id.ts";

const ROLES = "role/";
const LOCAL_SECRET_IDS = "secret_id_local/";

export const vaultImport: VaultImport = {
  takesChanges: true,
  editsInPlace: true,
  async fill(mount) {
    if (!(await mount.data.hasChanged(""))) return;
    const before = await removeChangedRoles(mount);
    const created = new Set<string>();
    for await (const [stored, record] of mount.data.records(ROLES, new Set(before.keys()))) {
      const present = before.get(stored);
      // A role that was recreated in Vault has a new key, and none of its former secret IDs.
      const isSame = present?.importedKey === keyOf(record);
      await fillRole(mount, stored, record, isSame ? present?.folder : undefined);
      if (!isSame) created.add(stored);
      if (!isSame && present) mount.removed(`earlier AppRole ${stored} with its secret IDs`);
    }
    for await (const stored of mount.data.names(ROLES))
      await fillSecretIds(mount, stored, created.has(stored));
  },
  login: ({ internal }) => ({ role_name: internal.role_name ?? "" }),
};

const keyOf = (record: VaultRecord): string => String(record.hmac_key ?? "");
const nameOf = (stored: string, record: VaultRecord): string => String(record.name || stored).toLowerCase();
const recordOf = ({ value }: VaultChange): VaultRecord => JSON.parse(utf8Text(value));

/**
 * Runs before any write, because roles may have swapped their role IDs.
 * @returns this cluster's version of each role to be written, by its name in Vault
 */
async function removeChangedRoles(mount: ImportedMount): Promise<Map<string, Role | undefined>> {
  const before = new Map<string, Role | undefined>();
  for await (const change of mount.data.changes(ROLES)) {
    const name = nameOf(change.name, recordOf(change));
    const present = await mount.change(({ cachedStorage }) => {
      const role = readRole(cachedStorage, name);
      deleteRole(cachedStorage, name);
      return role;
    }, ROLES + name);
    if (!change.isGone) before.set(change.name, present);
    else if (present) mount.removed("AppRoles");
  }
  return before;
}

/** @param folder of the role's present secret IDs, if they stay valid */
async function fillRole(
  mount: ImportedMount,
  stored: string,
  record: VaultRecord,
  folder: string | undefined,
): Promise<void> {
  const name = nameOf(stored, record);
  await mount.write(ROLES + encodeURI(name), {
    ...tokenParameters(record),
    role_id: record.role_id,
    local_secret_ids: record.secret_id_prefix === LOCAL_SECRET_IDS,
    bind_secret_id: record.bind_secret_id,
    secret_id_num_uses: record.secret_id_num_uses ?? 0,
    secret_id_ttl: secondsOf(record.secret_id_ttl),
    secret_id_bound_cidrs:
      // As in Vault, the legacy fields take precedence.
      [record.bound_cidr_list_list, record.bound_cidr_list, record.secret_id_bound_cidrs].find(isSet) ?? [],
  });
  const isWritten = await mount.change(({ cachedStorage }) => {
    const role = readRole(cachedStorage, name);
    if (role)
      writeRole(cachedStorage, name, {
        ...role,
        folder: folder ?? role.folder,
        importedKey: keyOf(record),
        obeysServerTtl: true,
      });
    return role !== undefined;
  }, ROLES + name);
  if (isWritten) mount.imported("AppRoles");
}

/** @param isCreated this import has created the role, so it has no secret IDs yet */
async function fillSecretIds(mount: ImportedMount, stored: string, isCreated: boolean): Promise<void> {
  const { data } = mount;
  const record = data.json(ROLES + stored);
  const name = nameOf(stored, record);
  const role = await mount.change(({ cachedStorage }) => readRole(cachedStorage, name));
  // Otherwise the role was rejected, or this cluster has deleted or replaced it.
  if (role?.importedKey !== keyOf(record)) return;
  const folder = encodeHex(hmacSha256(utf8(keyOf(record)), utf8(stored)));
  const prefix = `${record.secret_id_prefix || "secret_id/"}${folder}/`;
  const path = `${ROLES}${name}/secret-id`;
  const add = async (hash: string, secretId: VaultRecord): Promise<void> => {
    if (!hasAccessor(mount, record, secretId))
      return mount.skipped(
        `a secret ID of ${name}`,
        "the old server rejects it, because its accessor was deleted",
      );
    await mount.change((views) => putSecretId(views, role, secretIdOf(secretId, hash, name)), path);
    mount.imported("secret IDs");
  };
  if (isCreated) {
    for await (const [hash, secretId] of data.records(prefix)) await add(hash, secretId);
    return;
  }
  for await (const change of data.changes(prefix)) {
    const [now, former] = [
      change.isGone ? undefined : recordOf(change),
      data.formerJson(prefix + change.name),
    ];
    // Vault may have destroyed a custom secret ID and registered it again.
    const isSame = former?.secret_id_accessor === now?.secret_id_accessor;
    const uses = isSame ? usesOf(former) - usesOf(now) : Infinity;
    if (former && uses > 0 && (await mount.change((views) => spend(views, role, former, uses), path)))
      mount.removed("secret IDs");
    if (now && !isSame) await add(change.name, now);
  }
}

/** An interrupted deletion can leave a secret ID without its accessor. */
function hasAccessor({ data }: ImportedMount, role: VaultRecord, secretId: VaultRecord): boolean {
  const salt = data.bytes("salt");
  if (!salt) return true;
  const folder = role.secret_id_prefix === LOCAL_SECRET_IDS ? "accessor_local/" : "accessor/";
  const hash = sha256(utf8(utf8Text(salt) + secretId.secret_id_accessor));
  return data.bytes(folder + encodeHex(hash)) !== undefined;
}

/** Early versions stored the limit under another name. The lower one applies; 0: no limit. */
function usesOf({ secret_id_num_uses: uses, SecretIDNumUses: legacy }: VaultRecord): number {
  return Math.min(uses || legacy || 0, legacy || uses || 0);
}

/** Deducts the old server's logins from what is left in this cluster. @returns whether that removes it */
function spend(views: Views, role: Role, former: VaultRecord, uses: number): boolean {
  // Time 0 also finds an expired secret ID.
  const found = findByAccessor(views, role, { accessor: former.secret_id_accessor, nowMs: 0 });
  if (!found) return false;
  const numUses = found.secretId.numUses - uses;
  if (numUses > 0) putSecretId(views, role, { ...found.secretId, numUses });
  else removeSecretId(views, found);
  return numUses <= 0;
}

function secretIdOf(record: VaultRecord, hash: string, role: string): SecretId {
  return {
    accessor: record.secret_id_accessor,
    hash,
    role,
    numUses: usesOf(record),
    ttlSeconds: secondsOf(record.secret_id_ttl),
    createdAtMs: timeMsOf(record.creation_time),
    expiresAtMs: timeMsOf(record.expiration_time),
    lastUpdatedAtMs: timeMsOf(record.last_updated_time),
    metadata: record.metadata ?? {},
    cidrs: listOf(record.cidr_list),
    ...(listOf(record.cidr_list).length > 0 && { needsCidrsWithinRole: true }),
    tokenBoundCidrs: listOf(record.token_cidr_list),
  };
}
