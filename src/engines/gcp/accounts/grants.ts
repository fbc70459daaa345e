// Adds and removes a service account's roles in the IAM policies of resources.
import type { GoogleApi } from "#integrations/clouds/gcp/google-api.ts";
import { isAbsent, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { Bindings } from "../bindings.ts";
import type { GcpMount } from "../gcp-mount.ts";
import { callsOf } from "../iam-resource.ts";

/** One external call of a mount. */
export interface GoogleWork {
  readonly mount: GcpMount;
  readonly google: GoogleApi;
  readonly externalCall: ExternalCall;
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
const RETRY: Backoff = { firstMs: 200, maxMs: 2000 };

export async function changeGrants(
  work: GoogleWork,
  { email, added = {}, removed = {}, skipsAbsent = false, skipsUnreadable = false }: Change,
): Promise<void> {
  const member = `serviceAccount:${email}`;
  for (const resource of new Set([...Object.keys(added), ...Object.keys(removed)])) {
    const [more = [], less = []] = [added[resource], removed[resource]];
    try {
      await changePolicy(work, resource, {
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
  { mount, google, externalCall: { signal } }: GoogleWork,
  resource: string,
  {
    change,
    skipsUnreadable,
  }: {
    change: (bindings: readonly Binding[]) => Binding[] | undefined;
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
    // Random waits keep concurrent writers from meeting again.
    await mount.context.pause(Math.random() * backoffMs(attempt, RETRY), signal);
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
  // Google renames the member when its account is deleted.
  const isMeant = (other: string) => other === member || other.startsWith(`deleted:${member}?`);
  const isTaken = (one: Binding) => less.includes(one.role) && isPlain(one) && one.members?.some(isMeant);
  if (missing.length === 0 && !bindings.some(isTaken)) return undefined;
  const kept = bindings.map((one) => {
    const { role, members = [] } = one;
    if (isTaken(one)) return { ...one, members: members.filter((other) => !isMeant(other)) };
    return isPlain(one) && missing.includes(role) ? { ...one, members: [...members, member] } : one;
  });
  const fresh = missing.filter((role) => !bindings.some((one) => one.role === role && isPlain(one)));
  const made = fresh.map((role) => ({ role, members: [member] }));
  return [...kept.filter(({ members = [] }) => members.length > 0), ...made];
}
