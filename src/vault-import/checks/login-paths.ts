// With `-only`, imported logins get this cluster's policies. The import stops if their paths mean more here
// than on the old server, such as a mount that this cluster has at the old path of a renamed one.
import { bitsOfWords } from "#core/policies/capability-set.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import { numberFault } from "./dormant-grants.ts";
import { builtInRules } from "./login-policies.ts";
import { policiesOfMethods } from "./login-restrictions.ts";
import { importedMounts } from "./moved-mounts.ts";
import { ownPaths, tokenRoles } from "./own-objects.ts";
import { presentRules } from "./policy-index.ts";
import { createChecks } from "./policy-paths.ts";
import { grantsBelow, isConfinedTo, isCoveredBy, systemFoldersOf } from "./policy-reach.ts";

type Check = (rules: readonly Rule[], start: 0) => string | undefined;

const REMEDY =
  "give the imported logins another policy on the old server, or remove that rule in this cluster, then import again";
/** `-only` imports nothing in these, so all that they hold is this cluster's own. */
const BUILT_IN_MOUNTS = ["sys/", "identity/", "auth/token/"];
const WRITES = bitsOfWords(["create", "update", "patch"]);
const CREDENTIAL_PATH = /\/(?:login|password|secret-id(?:-accessor)?(?:\/(?:lookup|destroy))?)$/;
/** Common rules for clients, which give no access to another mount's data or to other users. */
const HARMLESS_TEXT = `
path "auth/token/create" { capabilities = ["create", "update"] }
path "sys/auth" { capabilities = ["read"] }
path "sys/health" { capabilities = ["read"] }
path "sys/mounts" { capabilities = ["read"] }`;

export async function checkLoginPaths(root: ImportPart, copied: readonly CopiedMount[]): Promise<void> {
  const imported = await importedMounts(root);
  const chosen = new Set(copied.map(({ entry }) => entry.uuid));
  const creates = (mounts: readonly CopiedMount[]): Check[] =>
    mounts.flatMap(({ entry }) => createChecks(entry, true)).map(({ faultOf }) => faultOf);
  // The mount and the auth method may come in separate imports, in either order.
  const earlier = imported.filter(({ entry }) => !chosen.has(entry.uuid));
  await checkMethods(root, earlier, async () => creates(copied));
  await checkMethods(root, copied, async () => [
    await ownCheck(root, imported),
    numberFault,
    ...creates(imported),
  ]);
}

async function checkMethods(
  root: ImportPart,
  mounts: readonly CopiedMount[],
  checksOf: () => Promise<readonly Check[]>,
): Promise<void> {
  if (!mounts.some(({ entry }) => entry.kind === "auth")) return;
  const checks = await checksOf();
  if (checks.length === 0) return;
  const names = (await policiesOfMethods(root.vault, mounts)).add(DEFAULT_POLICY);
  for (const [name, rules] of await presentRules(root, names))
    for (const fault of checks.flatMap((faultOf) => faultOf(rules, 0) ?? []))
      root.report.obstacle(`the policy ${name} of imported logins ${fault}`);
}

/** Reports the first rule that reaches this cluster's own data, directly or by administering it. */
async function ownCheck(root: ImportPart, imported: readonly CopiedMount[]): Promise<Check> {
  const own = await ownPaths(root, [{ part: root, copied: imported }], () => REMEDY);
  const hasOwnData = own.length > 0 || (await tokenRoles(root)).length > 0;
  const managing = imported.flatMap(({ entry: { path } }) => systemFoldersOf(path).map((one) => one + path));
  const harmless = [...parsePolicy(HARMLESS_TEXT).rules, ...builtInRules()];
  const methods = imported.filter(({ entry }) => entry.kind === "auth").map(({ entry }) => entry.path);
  const administers = (rule: Rule): boolean =>
    [...BUILT_IN_MOUNTS, ...(mayAssignPolicies(rule) ? methods : [])].some(
      (path) => grantsBelow([rule], path).length > 0,
    ) &&
    !harmless.some((other) => isCoveredBy(rule, other)) &&
    !managing.some((path) => isConfinedTo(rule, path));
  return (rules) => {
    const [direct] = own.flatMap(({ faultOf }) => faultOf(rules, 0) ?? []);
    const rule = hasOwnData ? rules.find(administers) : undefined;
    return (
      direct ??
      (rule &&
        `would grant access to this cluster's own data through the administrative rule in line ${rule.line}: ${REMEDY}`)
    );
  };
}

/** A write to an auth method's users, roles or configuration can assign any policy of this cluster. */
function mayAssignPolicies({ capabilities, pattern }: Rule): boolean {
  const last = pattern.parts.at(-1);
  const isForCredentials = !pattern.isPrefix && typeof last === "string" && CREDENTIAL_PATH.test(last);
  return (capabilities & WRITES) !== 0 && !isForCredentials;
}
