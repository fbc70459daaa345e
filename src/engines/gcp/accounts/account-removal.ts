// Removes service accounts, keys and roles. Accounts and keys go first, so that no policy keeps them alive.
import { firstFailureOf } from "#integrations/clouds/cleanup.ts";
import { deleteAccount, deleteKey } from "#integrations/clouds/gcp/service-accounts.ts";
import { explained } from "#integrations/clouds/rejected-call.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { isReplicating, type Remainder } from "./account-state.ts";
import { changeGrants, type GoogleWork } from "./grants.ts";

/** Continues after a failure, so that it keeps no other account, key or role. @throws RejectedCallError */
export async function removeAll(work: GoogleWork, remainders: readonly Remainder[]): Promise<void> {
  let hasEffect = false;
  const noting = (step: () => Promise<void>) => async () => {
    await step();
    hasEffect = true;
  };
  const withLogin = remainders.filter(({ isWholeAccount, keyId }) => isWholeAccount || keyId !== undefined);
  const ending = await firstFailureOf(withLogin.map((one) => noting(() => endLogin(work, one))));
  // Without a response from IAM, the outcome is unknown.
  if (ending && !(ending instanceof RejectedCallError)) throw ending;
  const grants = remainders.flatMap((one) =>
    Object.keys(one.bindings).map((resource) => noting(() => removeRoles(work, one, resource))),
  );
  const cleaning = await firstFailureOf(grants);
  const failure = ending ?? cleaning;
  if (!failure) return;
  if (failure instanceof RejectedCallError && !hasEffect) throw failure;
  throw new RejectedCallError("half done", failure.message, { cause: failure });
}

async function endLogin({ mount, google, externalCall }: GoogleWork, remainder: Remainder): Promise<void> {
  const { email, keyId = "", isWholeAccount } = remainder;
  const { signal } = externalCall;
  const wasThere = isWholeAccount
    ? await explained("deleting a service account", deleteAccount(google, email, signal))
    : await explained("deleting a key", deleteKey(google, { account: email, id: keyId }, signal));
  if (!wasThere && isReplicating(remainder, mount.context.wallMs()))
    throw new RejectedCallError(
      "not yet known",
      `Google Cloud does not find the new ${isWholeAccount ? "service account" : "key"}, which may not have replicated yet: try again soon`,
    );
}

async function removeRoles(work: GoogleWork, remainder: Remainder, resource: string): Promise<void> {
  const { email, bindings, isWholeAccount, isUnconfirmed = false } = remainder;
  const removed = { [resource]: bindings[resource] ?? [] };
  try {
    await explained("removing roles", changeGrants(work, { email, removed, skipsUnreadable: isUnconfirmed }));
  } catch (error) {
    // The roles of a deleted account grant nothing, so a policy that the mount may not change blocks nothing.
    if (!(isWholeAccount && error instanceof RejectedCallError)) throw error;
    const fields = { account: email, resource, reason: error.message };
    work.mount.context.logger.warn("a policy may still name a deleted service account", fields);
  }
}
