// Imports ACL and password policies, with the settings that keep their meaning.
import { listsAllowedValues } from "#core/policies/document/rule.ts";
import { type PolicyRecord, policyKey } from "#core/policies/policy-record.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { timeMsOf } from "#sdk/vault-format/values.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { numberFault } from "../checks/dormant-grants.ts";
import { changedPolicies, rulesOf } from "../checks/policy-index.ts";
import { recordIn } from "../checks/policy-names.ts";
import type { CopiedMount } from "./copy-mounts.ts";
import { needsExactMatching } from "./exact-matching.ts";
import { attemptRestriction, type ImportPart } from "./import-part.ts";
import { importKind, POLICIES, presentPolicy, type SettingKind } from "./imported-settings.ts";
import type { OldServer } from "./old-server.ts";
import { isVaultPolicy } from "./vault-policies.ts";

/** Slashes in template values (GitLab project shop/web) depend on Vault's server or OpenBao's policy. */
export function allowsSlashes(stored: StoredJson, { deniesSlashes }: OldServer): boolean {
  const { Raw: text, AllowSlashesInIdentityTemplates: allows = true } = stored;
  return String(text).includes("{{") && allows === true && !deniesSlashes;
}

function matchesExactly({ Raw: text }: StoredJson, { version }: OldServer): boolean {
  return needsExactMatching(version, rulesOf(text));
}

function policyParameters(stored: StoredJson, server: OldServer, nowMs: number): JsonObject | undefined {
  const expiresAtMs = timeMsOf(stored.Expiration);
  if (expiresAtMs > 0 && expiresAtMs <= nowMs) return undefined;
  return {
    policy: stored.Raw,
    cas_required: stored.CASRequired === true,
    allow_slashes_in_identity_templates: allowsSlashes(stored, server),
    exact_allowed_parameters: matchesExactly(stored, server),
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
  stopsAtClash: true,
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

const DELETE_POLICY = "unassign the policy here, revoke its tokens and delete it. Then import again";

/** Replacing a policy that this cluster created would change the access of its holders. */
async function checkSameNames(part: ImportPart, server: OldServer): Promise<void> {
  const { core, vault, report } = part;
  for await (const { name, isGone } of vault.changes(POLICIES.folder)) {
    const key = POLICIES.folder + name;
    const former = vault.before?.json(key);
    if (isGone || isVaultPolicy(name, vault.json(key)) || (former && !isVaultPolicy(name, former))) continue;
    const present = await presentPolicy(core, name);
    if (!present) continue;
    if (present.text.trim() === String(vault.json(key)?.Raw).trim()) {
      const conflict = expirationConflict(core.namespacePath + name, present, vault.json(key));
      if (conflict) report.obstacle(conflict);
      checkOtherSettings(part, present, vault.json(key), server);
      checkMatching(part, present, matchesExactly(vault.json(key), server));
    } else if (name !== "default")
      report.obstacle(
        `the policy ${core.namespacePath}${name} differs between this cluster and the old server, and replacing it would change existing access. Make the rules identical, or ${report.login.adviceOnPolicy(core.namespacePath + name, DELETE_POLICY)}`,
      );
    else if (present.version > 1) report.overwritten("the policy default");
  }
}

function checkOtherSettings(
  { core, report }: ImportPart,
  present: PolicyRecord,
  stored: StoredJson,
  server: OldServer,
): void {
  const { name, text, version, casRequired } = present;
  const changesSlashes =
    text.includes("{{") && Boolean(present.allowsSlashes) !== allowsSlashes(stored, server);
  // The old server's default policy always replaces this cluster's.
  if (changesSlashes && name !== "default")
    report.obstacle(
      `the policy ${core.namespacePath}${name} would change existing access, because the old server has allow_slashes_in_identity_templates=${allowsSlashes(stored, server)}: use the same setting, or rename the policy in this cluster`,
    );
  else if ((changesSlashes && version > 1) || (casRequired && stored.CASRequired !== true))
    report.overwritten(`the policy ${name}`);
}

function checkMatching({ core, report }: ImportPart, present: PolicyRecord, isExact: boolean): void {
  const { name, text } = present;
  if (Boolean(present.matchesExactly) === isExact || !rulesOf(text).some(listsAllowedValues)) return;
  report.obstacle(
    `the policy ${core.namespacePath}${name} would change existing access, because the old server matches allowed_parameters differently: set exact_allowed_parameters=${isExact} on it, or rename it in this cluster`,
  );
}

/** The old server's version and configuration can change the settings that an unchanged policy needs. */
async function updateMatching({ core, vault, report }: ImportPart, server: OldServer): Promise<void> {
  for await (const name of vault.names(POLICIES.folder)) {
    const key = POLICIES.folder + name;
    if (core.isChangedHere(policyKey(core.namespace, name))) continue;
    const present = await presentPolicy(core, name);
    const isExact = matchesExactly(vault.json(key), server);
    const hasSlashes = allowsSlashes(vault.json(key), server);
    if (!present) continue;
    const changes = {
      ...(Boolean(present.matchesExactly) !== isExact && { exact_allowed_parameters: isExact }),
      // Only a configuration shows that the ban was lifted.
      ...(server.deniesSlashes !== undefined &&
        Boolean(present.allowsSlashes) !== hasSlashes && { allow_slashes_in_identity_templates: hasSlashes }),
    };
    if (Object.keys(changes).length === 0) continue;
    await attemptRestriction(report, `the policy ${name}`, async () => {
      await core.request("patch", POLICIES.path + name, changes);
      report.imported("policies");
    });
  }
}

async function checkAllowedNumbers({ core, vault, report }: ImportPart): Promise<void> {
  for (const [name, rules] of await changedPolicies(vault)) {
    const fault = numberFault(rules);
    if (fault) report.obstacle(`the policy ${core.namespacePath}${name} ${fault}`);
  }
}

/** Engines and auth methods whose records can name a password policy. */
const PASSWORD_ENGINES = new Set(["database", "ldap", "openldap", "rabbitmq"]);

/** With `-only`: without its password policy, a mount cannot create or rotate credentials. */
export async function importPasswordPoliciesOf(
  part: ImportPart,
  copied: readonly CopiedMount[],
): Promise<void> {
  const named = new Set<unknown>();
  for (const { old, entry, presentData } of copied) {
    if (presentData === "keep" || !(entry.plugin || PASSWORD_ENGINES.has(entry.type))) continue;
    for await (const [, value] of part.vault.whole.entries(old.prefix))
      for (const name of passwordPoliciesIn(recordIn(value))) named.add(name);
  }
  await importKind(part, { ...PASSWORD_POLICIES, isSkipped: (name) => !named.has(name) });
}

/** The engines nest and spell the field in different ways. */
function* passwordPoliciesIn(record: object): Generator<unknown> {
  for (const [field, value] of Object.entries(record)) {
    if (/^password_?policy$/i.test(field)) yield value;
    else if (value && typeof value === "object") yield* passwordPoliciesIn(value);
  }
}

export async function importPolicies(part: ImportPart, server: OldServer): Promise<void> {
  const { core, vault, report } = part;
  const nowMs = core.thread.clock.wallMs();
  await checkSameNames(part, server);
  await checkAllowedNumbers(part);
  await importKind(part, { ...POLICIES, parametersOf: (stored) => policyParameters(stored, server, nowMs) });
  if (vault.isIncremental) await updateMatching(part, server);
  for (const folder of SENTINEL_POLICIES)
    for await (const name of vault.names(folder))
      report.restrictionLost(`the Sentinel policy ${name}`, "Coffer does not support Sentinel");
  await importKind(part, PASSWORD_POLICIES);
}
