// Coffer evaluates policies as Vault 2.0 does, so an earlier server's policies can allow more here.
import type { Rule } from "#core/policies/document/rule.ts";
import { compileAcl } from "#core/policies/matching/compile-acl.ts";
import type { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { hasChange, type ServerVersion } from "#sdk/logical/server-version.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";
import { type VaultMount, vaultMounts } from "./imported-mounts.ts";
import { POLICIES } from "./imported-settings.ts";
import { rulesOf } from "./policy-paths.ts";

type Part = Pick<ImportPart, "vault" | "report">;
type PathPair = readonly [former: string, added: string];

/** Vault 1.11 added a second path for each of these PKI operations. */
const ISSUER_PATHS: readonly PathPair[] = [
  ["root/sign-intermediate", "issuer/default/sign-intermediate"],
  ["root/sign-self-issued", "issuer/default/sign-self-issued"],
  ["root/generate/internal", "issuers/generate/root/internal"],
  ["intermediate/generate/internal", "issuers/generate/intermediate/internal"],
  ["config/ca", "issuers/import/bundle"],
  ["sign-verbatim", "issuer/default/sign-verbatim"],
];

export async function checkPolicyVersions(part: Part, version: ServerVersion): Promise<void> {
  if (hasChange(version, { vault: ["1.11.0"], openbao: "always" })) return;
  const mounts = (await vaultMounts(part.vault)).filter(({ entry }) => entry.type === "pki");
  if (mounts.length === 0) return;
  const acls = new Map<string, CompiledAcl>();
  for await (const name of part.vault.names(POLICIES.folder))
    acls.set(name, compileAcl(rulesIn(part.vault, name), undefined));
  for (const mount of mounts) await checkIssuerPaths(part, mount, acls);
}

function rulesIn(vault: StoredVault, policy: string): readonly Rule[] {
  return rulesOf(vault.json(POLICIES.folder + policy)?.Raw);
}

async function checkIssuerPaths(
  { vault, report }: Part,
  { entry, prefix }: VaultMount,
  acls: ReadonlyMap<string, CompiledAcl>,
): Promise<void> {
  const pairs = [...ISSUER_PATHS];
  for await (const role of vault.names(`${prefix}role/`))
    for (const path of [`issue/${role}`, `sign/${role}`]) pairs.push([path, `issuer/default/${path}`]);
  const reported = new Set<string>();
  for (const pair of pairs) {
    const [former, added] = [entry.path + pair[0], entry.path + pair[1]];
    if (!acls.values().some((acl) => mayUpdate(acl, added))) continue;
    for (const [name, acl] of acls) {
      if (reported.has(name) || !isWidened(acl, [former, added])) continue;
      reported.add(name);
      report.obstacle(
        `the policy ${name} restricts ${former}, but not ${added}, which does the same in Coffer: add a deny rule for ${entry.path}issuer* to it on the old server, then import again`,
      );
    }
  }
}

function mayUpdate(acl: CompiledAcl, path: string): boolean {
  return acl.capabilities(path).includes("update");
}

function isWidened(acl: CompiledAcl, [former, added]: PathPair): boolean {
  if (mayUpdate(acl, added)) return !mayUpdate(acl, former);
  // Another policy of the same token may allow the added path.
  return acl.denies(former) && !acl.denies(added);
}
