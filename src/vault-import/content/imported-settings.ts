// Policies, token roles and rate limits of the old server, set here through the API.
import { readForChange } from "#core/policies/policy-store.ts";
import { RATE_LIMITS_KEY, rateLimitsRecord } from "#core/quotas/rate-limits.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { tokenType } from "#sdk/framework/token-settings.ts";
import { secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson, StoredVault } from "#vault-import/reader/stored-vault.ts";
import { attemptRestriction, type ImportPart, setByRequest } from "./import-part.ts";
import { vaultMounts } from "./imported-mounts.ts";
import { isVaultPolicy } from "./vault-policies.ts";

/** A kind of setting that Vault stores as one record per item. */
interface SettingKind {
  readonly folder: string;
  /** Their API path. */
  readonly path: string;
  readonly one: string;
  /** For the report. Default: settings. */
  readonly all?: string;
  /** `undefined`: it has no effect anymore, and is not imported. */
  readonly parametersOf: (stored: StoredJson) => JsonObject | undefined;
  /** It may restrict access, so the import stops if it cannot be written. */
  readonly restricts?: true;
  /** A write keeps the fields that it omits, so an earlier import's version is deleted first. */
  readonly isMerged?: true;
  /** Whether this cluster has changed or deleted what the last import wrote with these parameters. */
  readonly isChangedHere?: (part: ImportPart, name: string, last: JsonObject) => boolean;
  /** Parameters that depend on what this cluster has under the name. */
  readonly presentParameters?: (part: ImportPart, name: string) => Promise<JsonObject>;
  /** Built-in items are not imported. */
  readonly isBuiltIn?: (name: string, stored: StoredJson | undefined) => boolean;
}

async function importKind(part: ImportPart, kind: SettingKind): Promise<void> {
  const { core, vault, report } = part;
  const { folder, one, all = "settings", parametersOf, isBuiltIn, restricts, isMerged } = kind;
  for await (const { name } of vault.changes(folder)) {
    const [stored, former] = [vault, vault.before]
      .map((source) => source?.json(folder + name))
      .map((record) => (isBuiltIn?.(name, record) ? undefined : record));
    const path = kind.path + name;
    const parameters = stored && parametersOf(stored);
    const last = former && parametersOf(former);
    if (last && kind.isChangedHere?.(part, name, last)) report.overwritten(`${one} ${name}`);
    if (former && (!parameters || isMerged))
      await attemptRestriction(report, `the deletion of ${path}`, async () => {
        await core.request("delete", path, {});
        if (!parameters) report.removed(all);
      });
    if (parameters)
      await setByRequest(part, {
        what: `${one} ${name}`,
        kind: all,
        path,
        parameters: { ...parameters, ...(await kind.presentParameters?.(part, name)) },
        restricts,
        wasImported: Boolean(last),
      });
    else if (core.takeOverwritten()) report.overwritten(path);
  }
}

export const POLICIES: Omit<SettingKind, "parametersOf"> = {
  folder: "sys/policy/",
  path: "sys/policies/acl/",
  one: "the policy",
  all: "policies",
  isBuiltIn: isVaultPolicy,
  // Even without a deny rule: a specific rule overrides a broader one of another policy.
  restricts: true,
  // Either server may have set `cas_required`.
  async presentParameters({ core }, name) {
    const { result } = await core.run((transaction) => readForChange(transaction, core.namespace, name));
    return { cas: result?.version ?? -1 };
  },
};

function policyParameters(stored: StoredJson, nowMs: number): JsonObject | undefined {
  const { Raw: policy, AllowSlashesInIdentityTemplates: allowsSlashes = true } = stored;
  const expiresAtMs = timeMsOf(stored.Expiration);
  if (expiresAtMs > 0 && expiresAtMs <= nowMs) return undefined;
  // Vault always allows slashes in template values (GitLab project shop/web); OpenBao has a setting.
  const isTemplated = typeof policy === "string" && policy.includes("{{");
  return {
    policy,
    cas_required: stored.CASRequired === true,
    allow_slashes_in_identity_templates: isTemplated && allowsSlashes === true,
    ...(expiresAtMs > 0 && { expiration: new Date(expiresAtMs).toISOString() }),
  };
}

/** Vault Enterprise's Sentinel policies, which can only restrict. */
const SENTINEL_POLICIES = ["sys/policy-rgp/", "sys/policy-egp/"];

const PASSWORD_POLICIES: SettingKind = {
  folder: "sys/password_policy/",
  path: "sys/policies/password/",
  one: "the password policy",
  all: "password policies",
  parametersOf: ({ policy }) => ({ policy }),
};

/** Replacing a policy that this cluster created would change the access of its holders. */
async function checkSameNames({ core, vault, report }: ImportPart): Promise<void> {
  for await (const { name, isGone } of vault.changes(POLICIES.folder)) {
    const key = POLICIES.folder + name;
    const former = vault.before?.json(key);
    if (isGone || isVaultPolicy(name, vault.json(key)) || (former && !isVaultPolicy(name, former))) continue;
    const { result: present } = await core.run((transaction) =>
      readForChange(transaction, core.namespace, name),
    );
    if (!present || present.text.trim() === String(vault.json(key)?.Raw).trim()) continue;
    if (name !== "default")
      report.obstacle(
        `the policy ${core.namespacePath}${name} differs between this cluster and the old server, and replacing it would change existing access. Make the rules identical, or unassign the policy here, revoke its tokens and delete it. Then import again`,
      );
    else if (present.version > 1) report.overwritten("the policy default");
  }
}

export async function importPolicies(part: ImportPart): Promise<void> {
  const { core, vault, report } = part;
  const nowMs = core.thread.clock.wallMs();
  await checkSameNames(part);
  await importKind(part, { ...POLICIES, parametersOf: (stored) => policyParameters(stored, nowMs) });
  for (const folder of SENTINEL_POLICIES)
    for await (const name of vault.names(folder))
      report.restrictionLost(`the Sentinel policy ${name}`, "Coffer does not support Sentinel");
  await importKind(part, PASSWORD_POLICIES);
}

export function importTokenRoles(part: ImportPart): Promise<void> {
  return importKind(part, {
    folder: "sys/token/roles/",
    path: "auth/token/roles/",
    one: "the token role",
    parametersOf: tokenRole,
    isMerged: true,
  });
}

/**
 * Imports the limits of all namespaces, which must already exist.
 * @param renamed maps an old path in a namespace to the new one; `undefined`: not imported
 */
export async function importRateLimits(
  part: ImportPart,
  renamed: (path: string, namespacePath: string) => string | undefined,
): Promise<void> {
  const { vault, report } = part;
  const currentPath = await quotaPaths(vault);
  const pathOf = (quota: StoredJson): string | undefined => {
    const path = namespaceOf(quota) === "" ? currentPath(storedPath(quota)) : storedPath(quota);
    return path === undefined ? undefined : renamed(path, namespaceOf(quota));
  };
  await checkQuotas(part, { currentPath, pathOf });
  await importKind(part, {
    restricts: true,
    folder: RATE_LIMITS,
    path: "sys/quotas/rate-limit/",
    one: "the rate limit",
    isMerged: true,
    isChangedHere({ core }, name, last) {
      // All limits share one record, so its version does not tell which of them has changed.
      if (!core.isChangedHere(RATE_LIMITS_KEY)) return false;
      const limits = core.thread.cache.read(rateLimitsRecord, RATE_LIMITS_KEY).value;
      const { mount, below, rate, intervalSeconds, blockSeconds } =
        limits?.find((one) => one.name === name) ?? {};
      const here = [`${mount}${below}`, rate, intervalSeconds, blockSeconds];
      return here.join() !== [last.path, last.rate, last.interval, last.block_interval].join();
    },
    parametersOf(quota) {
      const [namespace, path] = [namespaceOf(quota), pathOf(quota)];
      if (path === undefined) return undefined;
      return {
        path: namespace + path,
        rate: quota.rate,
        interval: secondsOf(quota.interval) || 1,
        block_interval: secondsOf(quota.block_interval),
        ...(quota.inheritable && namespace !== "" && { inheritable: true }),
        ...(quota.role && { role: quota.role }),
        ...(quota.group_by && { group_by: quota.group_by }),
        ...(quota.secondary_rate && { secondary_rate: quota.secondary_rate }),
      };
    },
  });
  for await (const name of vault.names(LEASE_QUOTAS))
    if (pathOf(vault.json(LEASE_QUOTAS + name) ?? {}) !== undefined)
      report.restrictionLost(`the lease count quota ${name}`, "Coffer supports only rate limit quotas");
}

interface QuotaPlaces {
  readonly currentPath: (stored: string) => string | undefined;
  readonly pathOf: (quota: StoredJson) => string | undefined;
}

/** Reports quotas whose mount is unknown, and those that replace one that this cluster created. */
async function checkQuotas(
  { core, vault, report }: ImportPart,
  { currentPath, pathOf }: QuotaPlaces,
): Promise<void> {
  const present = core.thread.cache.read(rateLimitsRecord, RATE_LIMITS_KEY).value;
  for await (const { name } of vault.changes(RATE_LIMITS)) {
    const quota = vault.json(RATE_LIMITS + name);
    if (!quota) continue;
    if (namespaceOf(quota) === "" && currentPath(storedPath(quota)) === undefined)
      report.restrictionLost(
        `the rate limit ${name}`,
        `its stored path ${storedPath(quota)} names no mount, as after a move`,
      );
    const own = !vault.before?.bytes(RATE_LIMITS + name) && present?.find((one) => one.name === name);
    const path = pathOf(quota);
    if (own && path !== undefined && (own.rate !== quota.rate || own.mount + own.below !== path))
      report.overwritten(`the rate limit ${name}`);
  }
}

function storedPath(quota: StoredJson): string {
  return `${quota.mount_path ?? ""}${quota.path_suffix ?? ""}`;
}

const RATE_LIMITS = "sys/quotas/rate-limit/";
const LEASE_QUOTAS = "sys/quotas/lease-count/";

function namespaceOf({ namespace_path: path = "" }: StoredJson): string {
  return path === "root" ? "" : String(path);
}

const DURATIONS = /(?:ttl|period)$/;

function tokenRole(role: StoredJson): JsonObject {
  const named = Object.entries(role)
    .filter(([name, value]) => name !== "name" && value !== null && value !== "")
    .map(([name, value]) => [name, DURATIONS.test(name) ? secondsOf(value) : value])
    // Token roles have no such field here, so a role that sets OpenBao's is rejected.
    .filter(([name, value]) => value !== 0 && (value || name !== "token_strictly_bind_ip"));
  const { token_type: type, ...others } = Object.fromEntries(named);
  return { ...others, ...(type !== undefined && { token_type: tokenType(type) }) };
}

/**
 * When Vault moves a mount, its quotas follow in memory, but their stored records keep the old path.
 * @returns maps a stored path of the root namespace to the current one; `undefined`: it names no mount
 */
async function quotaPaths(vault: StoredVault): Promise<(stored: string) => string | undefined> {
  const mounts = await vaultMounts(vault);
  const former = vault.before ? await vaultMounts(vault.before) : [];
  return (stored) => {
    if (stored === "" || mounts.some(({ entry }) => stored.startsWith(entry.path))) return stored;
    const last = former.find(({ entry }) => stored.startsWith(entry.path))?.entry;
    const moved = mounts.find(({ entry }) => entry.uuid === last?.uuid)?.entry;
    return last && moved && moved.path + stored.slice(last.path.length);
  };
}
