import { isCorruption } from "./is-corruption.ts";
import { VaultError } from "./vault-error.ts";

/** What a client is told about an error. The message of any other kind may quote paths or data. */
export function rejectionOf(error: unknown): VaultError {
  if (error instanceof VaultError) return error;
  return new VaultError("internal", isCorruption(error) ? "this node's data is damaged" : "internal error");
}
