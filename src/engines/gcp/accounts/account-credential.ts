// Creates service accounts with their roles and keys, and removes what a change leaves behind.
import { BRIEF_WAIT_MS, eventually } from "#integrations/clouds/eventually.ts";
import {
  createAccount,
  createKey,
  deleteKnownAccount,
  findAccount,
} from "#integrations/clouds/gcp/service-accounts.ts";
import { asInvalid, explained } from "#integrations/clouds/rejected-call.ts";
import { isAbsent, type ServiceRejection } from "#integrations/clouds/service-call.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError, UNSENT_FAILURES } from "#sdk/logical/egress.ts";
import { without } from "../bindings.ts";
import type { GcpMount } from "../gcp-mount.ts";
import { removeAll } from "./account-removal.ts";
import {
  ACCOUNT,
  type Account,
  type AccountKey,
  type AccountState,
  type DesiredAccount,
  type Remainder,
  secretOf,
  specOf,
  stateOf,
  unusedBy,
} from "./account-state.ts";
import { changeGrants, type GoogleWork } from "./grants.ts";

export const accountCredential = defineCredential<GcpMount>({
  name: ACCOUNT,
  describedAt: (name) => [name],
  async apply(mount, _name, { current, next }, externalCall) {
    if (!next) return undefined;
    const google = mount.google(externalCall);
    const before = stateOf(current);
    const spec = specOf(next);
    const isRestored = spec.id === "";
    if (spec.wish === "have")
      return secretOf(await changed({ mount, google, externalCall, isRestored }, before, spec.wanted));
    const ended = spec.wish === "end" && before.account ? [wholeOf(before.account)] : [];
    await removeAll({ mount, google, externalCall }, [...ended, ...before.remainders]);
    return secretOf({
      ...(spec.wish === "tidy" && before.account && { account: before.account }),
      remainders: [],
    });
  },
  makeNext: () => secretOf({ wish: "tidy", id: randomUuid() }),
  nextChange: (_mount, _name, { current, changedAtWallMs }) =>
    stateOf(current).remainders.length > 0 ? changedAtWallMs : undefined,
});

/** Variant for use within a request, which reports invalid input to the caller. */
export const requestedAccount = defineCredential<GcpMount>({
  ...accountCredential,
  async apply(...of) {
    try {
      return (await accountCredential.apply(...of)) ?? undefined;
    } catch (error) {
      throw asInvalid(error);
    }
  },
});

interface Work extends GoogleWork {
  /** The stored state is that of a snapshot, so the account may have lost its roles since. */
  readonly isRestored: boolean;
}

async function changed(work: Work, before: AccountState, wanted: DesiredAccount): Promise<AccountState> {
  const { mount, google, externalCall, isRestored } = work;
  const { own, bindings } = wanted;
  if (own) await explained("creating a service account", createAccount(google, own, externalCall.signal));
  const found = own
    ? { email: wanted.email, project: own.project }
    : await explained("finding the service account", findAccount(google, wanted.email, externalCall.signal));
  const kept = before.account?.email === found.email ? before.account : undefined;
  try {
    const added = kept && !isRestored ? without(bindings, kept.bindings) : bindings;
    const change = { email: found.email, added, skipsAbsent: isRestored };
    await explained(
      "binding roles",
      soon(work, found.email, () => changeGrants(work, change)),
    );
    const key = wanted.needsKey
      ? await explained(
          "creating a key",
          eventually({ context: mount.context, externalCall, isEarly: isAbsent }, () =>
            newKey(work, found.email),
          ),
        )
      : undefined;
    const madeAtMs = kept && !key ? kept.madeAtMs : mount.context.wallMs();
    const account: Account = { ...found, isOwn: own !== undefined, bindings, ...(key && { key }), madeAtMs };
    const earlier = before.remainders.map((remainder) => unusedBy(account, remainder));
    return { account, remainders: [...earlier, ...leftBy(before.account, account)] };
  } catch (error) {
    // A call without a response may still take effect: the leader completes it.
    const isUnsent = error instanceof EgressError && UNSENT_FAILURES.has(error.failure);
    if (!(error instanceof RejectedCallError || isUnsent)) throw error;
    const begun = { email: found.email, bindings: kept ? without(bindings, kept.bindings) : bindings };
    await takeBack(work, { ...begun, isWholeAccount: own !== undefined && !kept }, error);
    throw error;
  }
}

/** @throws RejectedCallError "half done", which keeps the change pending, so that its account is not lost */
async function takeBack(work: Work, begun: Remainder, reason: Error): Promise<void> {
  const { mount, google, externalCall } = work;
  const { email, isWholeAccount } = begun;
  try {
    if (isWholeAccount) {
      // The account was just created, so a server that does not find it is behind.
      const patience = { context: mount.context, externalCall, isEarly: isAbsent };
      const ended = eventually(patience, () => deleteKnownAccount(google, email, externalCall.signal));
      await explained("deleting the new service account", ended);
    }
    await removeAll(work, [
      isWholeAccount ? { ...begun, isWholeAccount: false, isUnconfirmed: true } : begun,
    ]);
  } catch (failure) {
    const isUnfinished =
      failure instanceof EgressError || (isWholeAccount && failure instanceof RejectedCallError);
    if (!isUnfinished) throw failure;
    throw new RejectedCallError("half done", `${reason.message}; ${failure.message}`, { cause: failure });
  }
}

async function newKey({ google, externalCall }: Work, email: string): Promise<AccountKey> {
  const { id, data } = await createKey(google, email, { signal: externalCall.signal });
  return { id, file: Buffer.from(data, "base64").toString() };
}

/** A new account can take over a minute to propagate. A missing role or resource is more often a typo. */
function soon<T>(
  { mount: { context }, externalCall }: Work,
  email: string,
  ask: () => Promise<T>,
): Promise<T> {
  const isEarly = ({ status, message }: ServiceRejection, waitedMs: number) =>
    (status === 404 || (status === 400 && message.includes("does not exist"))) &&
    (message.includes(email) || waitedMs < BRIEF_WAIT_MS);
  return eventually({ context, externalCall, isEarly }, ask);
}

function leftBy(before: Account | undefined, now: Account): Remainder[] {
  if (!before) return [];
  if (before.email !== now.email) return [wholeOf(before)];
  const bindings = without(before.bindings, now.bindings);
  const keyId = before.key?.id;
  const isNothing = keyId === undefined && Object.keys(bindings).length === 0;
  return isNothing
    ? []
    : [{ email: now.email, bindings, keyId, isWholeAccount: false, madeAtMs: before.madeAtMs }];
}

function wholeOf({ email, bindings, key, isOwn, madeAtMs }: Account): Remainder {
  return { email, bindings, keyId: key?.id, isWholeAccount: isOwn, madeAtMs };
}
