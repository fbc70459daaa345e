// Objects outside mounts are imported by name, and would replace this cluster's own of the same name.
import { ALLOW_ALL } from "#core/identity/oidc/provider/provider-records.ts";
import { exists, type ImportPart } from "../content/import-part.ts";

interface NamedKind {
  /** In the old server's storage. */
  readonly folder: string;
  readonly path: string;
  /** Every server has it. */
  readonly builtIn?: string;
}

/** Others refer to these by name: a replaced assignment would admit other users to this cluster's clients. */
const OIDC_KINDS: readonly NamedKind[] = [
  { folder: "oidc_provider/assignment/", path: "identity/oidc/assignment/", builtIn: ALLOW_ALL },
  { folder: "oidc_provider/scope/", path: "identity/oidc/scope/" },
  { folder: "oidc_provider/client/", path: "identity/oidc/client/" },
  { folder: "oidc_provider/provider/", path: "identity/oidc/provider/", builtIn: "default" },
  { folder: "oidc_tokens/named_keys/", path: "identity/oidc/key/", builtIn: "default" },
  { folder: "oidc_tokens/roles/", path: "identity/oidc/role/" },
];

/** Call before these objects are imported. @param identityPrefix of the old server's identity store */
export async function checkOidcNames(part: ImportPart, identityPrefix: string): Promise<void> {
  const { core, vault, report } = part;
  for (const { folder, path, builtIn } of OIDC_KINDS)
    for await (const { name, isGone } of vault.changes(identityPrefix + folder)) {
      if (isGone || name === builtIn || vault.before?.has(identityPrefix + folder + name)) continue;
      if (await exists(core, path + name)) report.nameClash(core.namespacePath + path + name);
    }
}
