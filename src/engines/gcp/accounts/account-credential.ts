// Creates service accounts with their roles and keys, and removes what a change leaves behind.
import { eventually } from "#integrations/clouds/eventually.ts";
import type { GoogleApi } from "#integrations/clouds/gcp/google-api.ts";
import {
  createAccount,
  createKey,
  deleteAccount,
  deleteKey,
  findAccount,
} from "#integrations/clouds/gcp/service-accounts.ts";
import { asInvalid, explained } from "#integrations/clouds/rejected-call.ts";
import { isAbsent, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError, UNSENT_FAILURES } from "#sdk/logical/egress.ts";
import { type Bindings, without } from "../bindings.ts";
import type { GcpMount } from "../gcp-mount.ts";
import { callsOf } from "../iam-resource.ts";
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
    await removeEach(google, before.remainders, externalCall);
    if (spec.wish === "end" && before.account) await remove(google, wholeOf(before.account), externalCall);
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

interface Work {
  readonly mount: GcpMount;
  readonly google: GoogleApi;
  readonly externalCall: ExternalCall;
  /** The stored state is that of a snapshot, so the account may have lost its roles since. */
  readonly isRestored: boolean;
}

async function changed(work: Work, before: AccountState, wanted: DesiredAccount): Promise<AccountState> {
  const { google, externalCall, isRestored } = work;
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
      soon(work, () => changeGrants(google, change, externalCall.signal)),
    );
    const key = wanted.needsKey
      ? await explained(
          "creating a key",
          soon(work, () => newKey(work, found.email)),
        )
      : undefined;
    const account: Account = { ...found, isOwn: own !== undefined, bindings, ...(key && { key }) };
    const earlier = before.remainders.map((remainder) => unusedBy(account, remainder));
    return { account, remainders: [...earlier, ...leftBy(before.account, account)] };
  } catch (error) {
    // A call without a response may still take effect: the leader completes it.
    const isUnsent = error instanceof EgressError && UNSENT_FAILURES.has(error.failure);
    if (!(error instanceof RejectedCallError || isUnsent)) throw error;
    const begun = { email: found.email, bindings: kept ? without(bindings, kept.bindings) : bindings };
    const isWholeAccount = own !== undefined && !kept;
    await remove(google, { ...begun, isWholeAccount }, externalCall).catch((failure: unknown) => {
      if (!(failure instanceof EgressError)) throw failure;
      throw new RejectedCallError("half done", failure.message, { cause: failure });
    });
    throw error;
  }
}

async function newKey({ google, externalCall }: Work, email: string): Promise<AccountKey> {
  const { id, data } = await createKey(google, email, { signal: externalCall.signal });
  return { id, file: Buffer.from(data, "base64").toString() };
}

/** A new account takes seconds to propagate. */
function soon<T>({ mount: { context }, externalCall }: Work, ask: () => Promise<T>): Promise<T> {
  const isEarly = ({ status, message }: { status: number; message: string }) =>
    status === 404 || (status === 400 && message.includes("does not exist"));
  return eventually({ context, externalCall, isEarly }, ask);
}

function leftBy(before: Account | undefined, now: Account): Remainder[] {
  if (!before) return [];
  if (before.email !== now.email) return [wholeOf(before)];
  const bindings = without(before.bindings, now.bindings);
  const keyId = before.key?.id;
  const isNothing = keyId === undefined && Object.keys(bindings).length === 0;
  return isNothing ? [] : [{ email: now.email, bindings, keyId, isWholeAccount: false }];
}

function wholeOf({ email, bindings, key, isOwn }: Account): Remainder {
  return { email, bindings, keyId: key?.id, isWholeAccount: isOwn };
}

/** Continues after a rejection, so that one inaccessible resource does not keep other roles and keys. */
async function removeEach(
  google: GoogleApi,
  remainders: readonly Remainder[],
  externalCall: ExternalCall,
): Promise<void> {
  let rejection: RejectedCallError | undefined;
  for (const part of remainders.flatMap(partsOf)) {
    try {
      await remove(google, part, externalCall);
    } catch (error) {
      if (!(error instanceof RejectedCallError)) throw error;
      rejection ??= error;
    }
  }
  if (rejection) throw rejection;
}

function partsOf(remainder: Remainder): Remainder[] {
  if (remainder.isWholeAccount) return [remainder];
  const grants = Object.entries(remainder.bindings).map(([resource, roles]) => ({
    ...remainder,
    bindings: { [resource]: roles },
    keyId: undefined,
  }));
  return [...grants, { ...remainder, bindings: {} }];
}

async function remove(google: GoogleApi, remainder: Remainder, { signal }: ExternalCall): Promise<void> {
  const { email, bindings, keyId, isWholeAccount, isUnconfirmed = false } = remainder;
  // Deleting the account revokes its access, so one unreadable policy must not keep it alive.
  const change = { email, removed: bindings, skipsUnreadable: isUnconfirmed || isWholeAccount };
  await explained("removing roles", changeGrants(google, change, signal));
  if (isWholeAccount) await explained("deleting a service account", deleteAccount(google, email, signal));
  else if (keyId !== undefined)
    await explained("deleting a key", deleteKey(google, { account: email, id: keyId }, signal));
}

interface Binding {
  readonly role: string;
  readonly members?: readonly string[];
  readonly condition?: object;
}

interface Change {
  /** The service account's email. */
  readonly email: string;
  readonly added?: Bindings;
  readonly removed?: Bindings;
  /** Whether to skip the added roles of deleted resources. */
  readonly skipsAbsent?: boolean;
  /** Whether to skip policies that cannot be read. Google returns 403 for a project that does not exist. */
  readonly skipsUnreadable?: boolean;
}

const ATTEMPTS = 10;

async function changeGrants(
  google: GoogleApi,
  { email, added = {}, removed = {}, skipsAbsent = false, skipsUnreadable = false }: Change,
  signal: AbortSignal,
): Promise<void> {
  const member = `serviceAccount:${email}`;
  for (const resource of new Set([...Object.keys(added), ...Object.keys(removed)])) {
    const [more = [], less = []] = [added[resource], removed[resource]];
    try {
      await changePolicy(google, resource, {
        signal,
        skipsUnreadable,
        change: (bindings) => changedPolicy(bindings, member, { more, less }),
      });
    } catch (error) {
      // A deleted resource has no roles to revoke.
      if ((more.length > 0 && !skipsAbsent) || !isAbsent(error)) throw error;
    }
  }
}

async function changePolicy(
  google: GoogleApi,
  resource: string,
  {
    change,
    signal,
    skipsUnreadable,
  }: {
    change: (bindings: readonly Binding[]) => Binding[] | undefined;
    signal: AbortSignal;
    skipsUnreadable: boolean;
  },
): Promise<void> {
  const { read, write } = callsOf(resource);
  for (let attempt = 1; ; attempt++) {
    const policy = await google.call({ ...read, signal }).catch((error: unknown) => {
      const isUnreadable =
        error instanceof ServiceRejection && (error.status === 400 || error.status === 403);
      if (!skipsUnreadable || !isUnreadable) throw error;
    });
    if (!policy) return;
    const bindings = change((policy.bindings ?? []) as Binding[]);
    if (!bindings) return;
    try {
      // The etag rejects the write after a concurrent change or an earlier attempt.
      await google.call({ ...write({ ...policy, bindings }), signal, isRepeatable: true });
      return;
    } catch (error) {
      const isLate = error instanceof ServiceRejection && (error.status === 409 || error.status === 412);
      if (!isLate || attempt === ATTEMPTS) throw error;
    }
  }
}

/** @returns `undefined` when nothing changes */
function changedPolicy(
  bindings: readonly Binding[],
  member: string,
  { more, less }: { more: readonly string[]; less: readonly string[] },
): Binding[] | undefined {
  const has = ({ members = [] }: Binding) => members.includes(member);
  const isPlain = ({ condition }: Binding) => condition === undefined;
  const missing = more.filter(
    (role) => !bindings.some((one) => one.role === role && isPlain(one) && has(one)),
  );
  const isTaken = (one: Binding) => less.includes(one.role) && isPlain(one) && has(one);
  if (missing.length === 0 && !bindings.some(isTaken)) return undefined;
  const kept = bindings.map((one) => {
    const { role, members = [] } = one;
    if (isTaken(one)) return { ...one, members: members.filter((other) => other !== member) };
    return isPlain(one) && missing.includes(role) ? { ...one, members: [...members, member] } : one;
  });
  const fresh = missing.filter((role) => !bindings.some((one) => one.role === role && isPlain(one)));
  const made = fresh.map((role) => ({ role, members: [member] }));
  return [...kept.filter(({ members = [] }) => members.length > 0), ...made];
}
