// The secret of a mount's Azure application, as a rotatable access key.
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { AccessKey } from "./access-keys/key-ring.ts";
import type { UserKeys } from "./access-keys/key-rotation.ts";
import { addPassword, removePassword } from "./azure/application.ts";
import { type Application, type AzureClient, applicationAccount, valuesOf } from "./azure/azure-client.ts";
import { explained } from "./rejected-call.ts";
import { type CloudContext, ServiceRejection } from "./service-call.ts";

/** Prefix for a configured secret: only Azure knows its ID, and shows the first characters of each. */
const GIVEN = "begins with ";
const HINT_LENGTH = 3;

export function givenSecret(secret: string, nowMs: number): AccessKey {
  return { id: GIVEN + secret.slice(0, HINT_LENGTH), secret, madeAtMs: nowMs };
}

interface OwnSecret {
  readonly application: Application;
  /** Authenticated as that application. */
  readonly graph: AzureClient;
  /** How long a new secret is valid at Azure. */
  readonly lifeSeconds: number;
}

export async function ownSecrets(
  { application, graph, lifeSeconds }: OwnSecret,
  context: CloudContext,
): Promise<UserKeys> {
  const path = `/applications(appId='${application.clientId}')`;
  const found = await explained("finding the application", graph({ method: "GET", path }));
  const id = String(found.id);
  const endsAtMs = context.wallMs() + lifeSeconds * 1000;
  return {
    // Others may use the application's other secrets, so Coffer deletes only its own.
    list: async () => undefined,
    create: () =>
      explained(
        "adding a secret",
        addPassword(graph, id, { displayName: `coffer-${randomUuid()}`, endsAtMs }),
      ),
    disable: async () => {},
    async delete(keyId) {
      const ended = keyId.startsWith(GIVEN) ? await idOf(graph, id, keyId.slice(GIVEN.length)) : keyId;
      if (ended) await explained("removing a secret", removePassword(graph, id, ended));
    },
    works: ({ secret }) => isAccepted(applicationAccount(application, secret, "graph", context)),
  };
}

/** @returns `undefined` unless exactly one secret has this prefix */
async function idOf(graph: AzureClient, application: string, hint: string): Promise<string | undefined> {
  const path = `/applications/${application}`;
  const { passwordCredentials } = await explained("reading the application", graph({ method: "GET", path }));
  const alike = valuesOf({ value: passwordCredentials }).filter((one) => one.hint === hint);
  return alike.length === 1 ? String(alike[0]?.keyId) : undefined;
}

async function isAccepted(account: ReturnType<typeof applicationAccount>): Promise<boolean> {
  try {
    await account.credentials();
    return true;
  } catch (error) {
    if (error instanceof ServiceRejection && error.isFinal) return false;
    throw error;
  }
}
