// The key of a mount's service account, as a rotatable access key.
import type { AccessKey } from "./access-keys/key-ring.ts";
import type { UserKeys } from "./access-keys/key-rotation.ts";
import { accountKeyFacts } from "./gcp/account-key.ts";
import { gcpKeySource } from "./gcp/gcp-token.ts";
import { type GoogleApi, SCOPE } from "./gcp/google-api.ts";
import { createKey, deleteKey } from "./gcp/service-accounts.ts";
import { explained } from "./rejected-call.ts";
import { type CloudContext, ServiceRejection } from "./service-call.ts";

/** @param keyFile its JSON. @throws VaultError invalid_request if it is not a key file */
export function givenKey(keyFile: string, nowMs: number, warn?: (warning: string) => void): AccessKey {
  const { private_key_id: id } = accountKeyFacts("credentials", keyFile, warn);
  return { id, secret: keyFile, madeAtMs: nowMs };
}

/** @param google authenticated as that account, with its current key file */
export function ownKeys(
  google: GoogleApi,
  keyFile: string,
  { context, signal }: { context: CloudContext; signal: AbortSignal },
): UserKeys {
  const { client_email: account } = accountKeyFacts("credentials", keyFile);
  return {
    // Others may use the account's other keys, so Coffer deletes only its own.
    list: async () => undefined,
    async create() {
      const { id, data } = await explained("creating a key", createKey(google, account, { signal }));
      return { id, secret: Buffer.from(data, "base64").toString() };
    },
    disable: async () => {},
    async delete(id) {
      await explained("deleting a key", deleteKey(google, { account, id }, signal));
    },
    works: ({ secret }) => isAccepted(secret, context),
  };
}

/** Only requests a token: the account may have no permissions on itself. */
async function isAccepted(keyFile: string, context: CloudContext): Promise<boolean> {
  try {
    await gcpKeySource(keyFile, SCOPE, context).obtain();
    return true;
  } catch (error) {
    if (error instanceof ServiceRejection && error.isFinal) return false;
    throw error;
  }
}
