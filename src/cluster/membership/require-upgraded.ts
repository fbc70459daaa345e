import { VaultError } from "#lib/base/vault-error.ts";

/** Blocks entries that older members would apply differently or not at all. @param outdated their names */
export function requireUpgraded(outdated: readonly string[]): void {
  if (outdated.length === 0) return;
  throw new VaultError("not_executed", `not executed: upgrade ${outdated.join(", ")} first`);
}
