// Policies and token roles of the old server, set here through the API.
import type { PolicyRecord } from "#core/policies/policy-record.ts";
import { readForChange } from "#core/policies/policy-store.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { tokenType } from "#sdk/framework/token-settings.ts";
import { secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { attemptRestriction, exists, type ImportPart, setByRequest } from "./import-part.ts";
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
  /** A write keeps the fields that it omits, so an existing item is deleted first. */
  readonly isMerged?: true;
  /** Whether this cluster has changed or deleted what the last import wrote with these parameters. */
  readonly isChangedHere?: (part: ImportPart, name: string, last: JsonObject) => boolean;
  /** Parameters that depend on what this cluster has under the name. */
  readonly presentParameters?: (part: ImportPart, name: string) => Promise<JsonObject>;
  /** Built-in items are not imported. */
  readonly isBuiltIn?: (name: string, stored: StoredJson | undefined) => boolean;
}

export async function importKind(part: ImportPart, kind: SettingKind): Promise<void> {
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
    const isReplaced = parameters && isMerged && (former || (await exists(core, path)));
    if (isReplaced || (former && !parameters))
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

/** Vault always allows slashes in template values (GitLab project shop/web); OpenBao has a setting. */
function allowsSlashes({ Raw: text, AllowSlashesInIdentityTemplates: allows = true }: StoredJson): boolean {
  return String(text).includes("{{") && allows === true;
}

function policyParameters(stored: StoredJson, nowMs: number): JsonObject | undefined {
  const expiresAtMs = timeMsOf(stored.Expiration);
  if (expiresAtMs > 0 && expiresAtMs <= nowMs) return undefined;
  return {
    policy: stored.Raw,
    cas_required: stored.CASRequired === true,
    allow_slashes_in_identity_templates: allowsSlashes(stored),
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

/** @returns an obstacle if the two policies of this name expire at different times */
export function expirationConflict(
  name: string,
  present: PolicyRecord,
  stored: StoredJson,
): string | undefined {
  const expiresAtMs = timeMsOf(stored.Expiration);
  // Allows for timestamps that were copied without their fractional seconds.
  if (Math.abs(expiresAtMs - (present.expiresAtMs ?? 0)) < 1000) return undefined;
  const there = expiresAtMs > 0 ? new Date(expiresAtMs).toISOString() : "none";
  return `the policy ${name} has a different expiration on the old server (${there}): set the same expiration on both servers, or rename the policy in this cluster`;
}

/** Replacing a policy that this cluster created would change the access of its holders. */
async function checkSameNames(part: ImportPart): Promise<void> {
  const { core, vault, report } = part;
  for await (const { name, isGone } of vault.changes(POLICIES.folder)) {
    const key = POLICIES.folder + name;
    const former = vault.before?.json(key);
    if (isGone || isVaultPolicy(name, vault.json(key)) || (former && !isVaultPolicy(name, former))) continue;
    const { result: present } = await core.run((transaction) =>
      readForChange(transaction, core.namespace, name),
    );
    if (!present) continue;
    if (present.text.trim() === String(vault.json(key)?.Raw).trim()) {
      const conflict = expirationConflict(core.namespacePath + name, present, vault.json(key));
      if (conflict) report.obstacle(conflict);
      checkOtherSettings(part, present, vault.json(key));
    } else if (name !== "default")
      report.obstacle(
        `the policy ${core.namespacePath}${name} differs between this cluster and the old server, and replacing it would change existing access. Make the rules identical, or unassign the policy here, revoke its tokens and delete it. Then import again`,
      );
    else if (present.version > 1) report.overwritten("the policy default");
  }
}

function checkOtherSettings({ core, report }: ImportPart, present: PolicyRecord, stored: StoredJson): void {
  const { name, text, version, casRequired } = present;
  const changesSlashes = text.includes("{{") && Boolean(present.allowsSlashes) !== allowsSlashes(stored);
  // The old server's default policy always replaces this cluster's.
  if (changesSlashes && name !== "default")
    report.obstacle(
      `the policy ${core.namespacePath}${name} would change existing access, because the old server has allow_slashes_in_identity_templates=${allowsSlashes(stored)}: use the same setting, or rename the policy in this cluster`,
    );
  else if ((changesSlashes && version > 1) || (casRequired && stored.CASRequired !== true))
    report.overwritten(`the policy ${name}`);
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
