// The TOTP secrets of users. They are in the user's namespace; the methods are there or in an ancestor.
import { isDeepStrictEqual } from "node:util";
import { Authenticators } from "#core/identity/mfa/authenticator.ts";
import { decodeBase32 } from "#lib/base/base32.ts";
import type { CodeSettings } from "#sdk/framework/totp/one-time-code.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";
import { entityMessages } from "./imported-identity.ts";
import { codeSettingsOf } from "./imported-mfa.ts";

/** Followed by `<method ID>/<entity ID>`. */
const SECRETS = "sys/mfa/totpkeys/";

interface Enrollment {
  readonly secret: Uint8Array;
  readonly settings: CodeSettings;
}

/** @param identityPrefix prefix of the identity store in the old storage */
export async function importAuthenticators(
  { core, vault, report }: ImportPart,
  identityPrefix: string,
): Promise<void> {
  if (!(await vault.hasChanged(SECRETS, `${identityPrefix}packer/`))) return;
  const now = await storedEnrollments(vault, identityPrefix);
  const former = vault.before && (await storedEnrollments(vault.before, identityPrefix));
  for (const name of new Set([...now.keys(), ...(former?.keys() ?? [])])) {
    const [next, last] = [now.get(name), former?.get(name)];
    if (vault.isIncremental && isDeepStrictEqual(next, last)) continue;
    const [methodId = "", entityId = ""] = name.split("/");
    await core.run((transaction) => {
      const authenticators = new Authenticators(transaction, core.namespace);
      if (next) authenticators.put(entityId, methodId, next.secret, next.settings);
      else authenticators.remove({ entityId, formerIds: [] }, methodId);
    });
    if (next) report.imported("TOTP authenticators");
    else report.removed("TOTP authenticators");
    if (core.takeOverwritten(next && last !== undefined))
      report.overwritten(`the TOTP authenticator of the entity ${entityId}`);
  }
}

/** `admin-destroy` removes the enrollment from the entity but leaves its secret in storage. */
async function storedEnrollments(vault: StoredVault, prefix: string): Promise<Map<string, Enrollment>> {
  const found = new Map<string, Enrollment>();
  // Most servers have no secrets, which saves reading all entities.
  if (!(await hasSecrets(vault))) return found;
  for await (const entity of entityMessages(vault, prefix))
    for (const byMethod of entity.messages(10)) {
      const name = `${byMethod.text(1)}/${entity.text(2)}`;
      const totp = byMethod.message(2)?.message(2);
      const key = vault.json(SECRETS + name)?.key;
      const secret = key && decodeBase32(key);
      if (totp && secret) found.set(name, { secret, settings: codeSettingsOf(totp) });
    }
  return found;
}

async function hasSecrets(vault: StoredVault): Promise<boolean> {
  for await (const _ of vault.names(SECRETS)) return true;
  return false;
}
