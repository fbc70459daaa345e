// Ends an attempt that cannot run yet. The pipeline waits, and then authorizes and runs the request again.
import { VaultError } from "#lib/base/vault-error.ts";

export abstract class MustWait extends VaultError {
  /** @throws VaultError if the wait fails */
  abstract finished(): Promise<unknown>;
}
