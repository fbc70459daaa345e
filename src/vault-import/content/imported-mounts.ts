// The mounts of a Vault. They keep their IDs, which policies, aliases and quotas refer to.
import { pathAndAbove } from "#core/mounts/mount-names.ts";
import { bumpMountsGeneration, writeMountAccessor } from "#core/mounts/write-mount.ts";
import {
  DEFAULT_MOUNT_CONFIG,
  type MountConfig,
  type MountEntry,
  mountKey,
  mountRecord,
  storedAt,
} from "#core/state/mount-entry.ts";
import { type NamespaceRecord, namespaceKey } from "#core/state/namespace-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { tokenType } from "#sdk/framework/token-settings.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson, StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { CallerLogin } from "../caller-login.ts";
import type { ImportPart } from "./import-part.ts";
import { mountedPluginOf } from "./imported-plugins.ts";
import { MOUNT_FIELDS, TUNING_FIELDS } from "./known-system-data.ts";
import { unknownFields, wordsOf } from "./unknown-data.ts";

export interface VaultMount {
  readonly entry: MountEntry;
  readonly backendUuid: string;
  /** Prefix of its data in the old storage. */
  readonly prefix: string;
  /** Fields of its entry and tuning that the import does not know. */
  readonly unknownFields: readonly string[];
  /** OpenBao's `case_sensitive_alias`. */
  readonly hasCaseSensitiveAliases?: boolean;
}

const TABLES = ["core/mounts", "core/local-mounts", "core/auth", "core/local-auth"];
/** Prefix of built-in mount types inside namespaces. */
const OF_NAMESPACES = /^ns_/;
/** 20 years, the longest time that a mount can set. */
const MAX_TTL_SECONDS = 175_680 * 3600;
const VISIBILITIES = ["unauth", "hidden"] as const;

export async function vaultMounts(vault: StoredVault, namespace?: NamespaceRecord): Promise<VaultMount[]> {
  const place = namespace && { namespace: namespace.id, namespacePath: namespace.path };
  const mounts: VaultMount[] = [];
  for await (const [stored, isAuth] of storedMounts(vault)) {
    if (stored.tainted) continue;
    const { entry, ...others } = mountOf(stored, isAuth);
    mounts.push({ ...others, entry: { ...place, ...entry } });
  }
  return mounts;
}

/** A failed move leaves a mount tainted: the old server keeps its data, but does not serve it. */
export async function listTaintedMounts({
  vault,
  report,
}: Pick<ImportPart, "vault" | "report">): Promise<void> {
  for await (const [{ tainted, path }, isAuth] of storedMounts(vault))
    if (tainted)
      report.skipped(
        isAuth ? `the auth method auth/${path}` : `the secrets engine ${path}`,
        "the old server has not finished moving or disabling it: to import it, complete the move first",
      );
}

/** Vault stores a mount table in one record, OpenBao one record per mount. */
async function* storedMounts(vault: StoredVault): AsyncGenerator<[stored: StoredJson, isAuth: boolean]> {
  for (const table of TABLES) {
    const entries: StoredJson[] = vault.json(table)?.entries ?? [];
    for await (const name of vault.names(`${table}/`)) {
      const entry = vault.json(`${table}/${name}`);
      if (entry?.uuid) entries.push(entry);
    }
    for (const stored of entries) yield [stored, table.endsWith("auth")];
  }
}

function mountOf(stored: StoredJson, isAuth: boolean): VaultMount {
  const { uuid, accessor, type, description = "", options = null } = stored;
  const plugin = mountedPluginOf(stored);
  return {
    backendUuid: stored.backend_aware_uuid ?? "",
    prefix: `${isAuth ? "auth" : "logical"}/${uuid}/`,
    unknownFields: [
      ...unknownFields(stored, wordsOf(MOUNT_FIELDS)),
      ...unknownFields(stored.config, wordsOf(TUNING_FIELDS)),
    ],
    hasCaseSensitiveAliases: stored.config?.case_sensitive_alias === true,
    entry: {
      path: isAuth ? `auth/${stored.path}` : stored.path,
      kind: isAuth ? "auth" : "secret",
      type: type === "generic" ? "kv" : type.replace(OF_NAMESPACES, ""),
      uuid,
      accessor,
      description,
      options,
      local: stored.local === true,
      sealWrap: stored.seal_wrap === true,
      externalEntropyAccess: false,
      config: configOf(stored.config ?? {}),
      ...(plugin && { plugin }),
    },
  };
}

function configOf(config: StoredJson): MountConfig {
  const lockout = config.user_lockout_config;
  const type = tokenType(config.token_type);
  return {
    defaultTtlSeconds: Math.min(secondsOf(config.default_lease_ttl), MAX_TTL_SECONDS),
    maxTtlSeconds: Math.min(secondsOf(config.max_lease_ttl), MAX_TTL_SECONDS),
    forceNoCache: config.force_no_cache === true,
    auditNonHmacRequestKeys: listOf(config.audit_non_hmac_request_keys),
    auditNonHmacResponseKeys: listOf(config.audit_non_hmac_response_keys),
    listingVisibility: VISIBILITIES.find((one) => one === config.listing_visibility) ?? "",
    passthroughRequestHeaders: listOf(config.passthrough_request_headers),
    allowedResponseHeaders: listOf(config.allowed_response_headers),
    tokenType: type === "default" ? DEFAULT_MOUNT_CONFIG.tokenType : (type as MountConfig["tokenType"]),
    userLockout: lockout && {
      threshold: Number(lockout.lockout_threshold ?? 0),
      durationSeconds: secondsOf(lockout.lockout_duration),
      counterResetSeconds: secondsOf(lockout.lockout_counter_reset),
      disabled: lockout.disable_lockout === true,
    },
    ...(config.identity_token_key && { identityTokenKey: config.identity_token_key }),
  };
}

/** Why a mount's path is taken; `undefined`: it is free, or an earlier import added this mount. */
export async function pathConflict(
  transaction: Transaction,
  entry: MountEntry,
  login: CallerLogin,
): Promise<string | undefined> {
  const { path, uuid, namespacePath = "" } = entry;
  const { namespace } = storedAt(entry);
  const advice = namespacePath === "" ? "give it a new path with -rename" : "move one of them";
  const paths = pathAndAbove(path);
  if (paths.some((one) => transaction.has(namespaceKey(namespacePath + one))))
    return "a namespace is at its path";
  const [below] = await transaction.keys(mountKey(namespace, path), 1);
  // This mount would receive the requests for one below its path.
  const taken =
    paths.find((one) => transaction.has(mountKey(namespace, one))) ??
    below?.slice(mountKey(namespace, "").length);
  if (taken === undefined) return undefined;
  const present = transaction.read(mountRecord, mountKey(namespace, taken));
  if (present?.uuid === uuid) return undefined;
  const removal = `${advice}, or disable this cluster's mount if it is unused`;
  return `another mount is at ${taken}: ${login.adviceOnMount(namespacePath + taken, removal)}`;
}

export function writeImportedMount(transaction: Transaction, entry: MountEntry): void {
  const { namespace } = storedAt(entry);
  transaction.write(mountRecord, mountKey(namespace, entry.path), entry);
  writeMountAccessor(transaction, namespace, entry);
  bumpMountsGeneration(transaction);
}

/** Built-in mounts are kept and get the old accessor, which aliases may refer to. */
export function adoptAccessor(transaction: Transaction, old: MountEntry): MountEntry | undefined {
  const { path, accessor, config } = old;
  const present = transaction.read(mountRecord, mountKey(storedAt(old).namespace, path));
  const adopted = present && { ...present, accessor, config };
  if (adopted) writeImportedMount(transaction, adopted);
  return adopted;
}
