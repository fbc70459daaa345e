import type { ImportedMount } from "#sdk/logical/vault-import.ts";

/**
 * Lists OpenBao's CEL roles as skipped. A role's program is its only restriction, and the two evaluators
 * differ, so no check could prove that an imported program allows no more than it did.
 */
export async function skipCelRoles(mount: ImportedMount): Promise<void> {
  for await (const [name] of mount.data.records("cel/role/"))
    mount.skipped(
      `the CEL role ${name}`,
      "its program could allow more in Coffer: write the role again and test it",
    );
}
