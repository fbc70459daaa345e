import { compileAcl } from "#core/policies/matching/compile-acl.ts";
import type { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { hasChange, type ServerVersion } from "#sdk/logical/server-version.ts";
import type { ImportPart } from "../content/import-part.ts";
import { type VaultMount, vaultMounts } from "../content/imported-mounts.ts";
import { oldPolicies } from "./policy-index.ts";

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
  for (const [name, rules] of await oldPolicies(part.vault)) acls.set(name, compileAcl(rules, undefined));
  for (const mount of mounts) await checkIssuerPaths(part, mount, acls);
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
