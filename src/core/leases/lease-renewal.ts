// Renews leases. If an external system stores the account's expiry, that is extended first: an account may
// outlive its lease slightly, but never expire before it. After overlapping renewals, the expiry is resent.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { ExtendedSecret, ExternalSecret, LeaseTerms } from "#sdk/logical/effects/leased-secret.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import {
  ABANDONED_AFTER_MS,
  type ExternalCallRunner,
  type FindMountOf,
  LATE_MS,
  RetryExternalCall,
  SLOW_CREATION_MS,
} from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import { decideTtl } from "../model/ttl.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { expiryKey } from "../state/expiry.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Transaction } from "../state/transaction.ts";
import type { LeaseEntry } from "./lease-entry.ts";
import { changeLease, findLease, type StoredLease } from "./lease-records.ts";

export interface LeaseRenewalOptions extends Pick<CoreThread, "cache"> {
  findMount: FindMountOf;
  limitsOf(entry: MountEntry): MountLimits;
  externalCalls: ExternalCallRunner;
  wallMs(): number;
  /** When a restore counts as a renewal of what expires at that time; 0: it does not. */
  graceFromMs(expiresAtMs: number, nowMs: number): number;
}

/** Accounts are valid a little longer than their leases. */
const SPARE_MS = 5000;

interface Renewal {
  lease: StoredLease;
  mount: OpenMount;
  incrementSeconds: number;
}

export class LeaseRenewal {
  readonly #options: LeaseRenewalOptions;

  constructor(options: LeaseRenewalOptions) {
    this.#options = options;
  }

  async begin(call: SystemWriteCall, id: string, incrementSeconds: number): Promise<Effect | Response> {
    const { transaction, request } = call;
    const renewal = this.#find(transaction, { namespace: request.namespace, id, incrementSeconds });
    const { mount, lease } = renewal;
    const { entry } = lease;
    const secret = mount.engine.secrets?.find(({ name }) => name === entry.secret);
    if (secret?.isExternal && secret.extend) return this.#extend(secret, renewal, call);
    if (!secret?.isExternal || !secret.renew || !entry.server) {
      const renewed = this.#renewed(transaction, renewal);
      if (secret && !secret.isExternal && secret.renew) {
        await secret.renew(mount.instance, entry.internal, {
          ...this.#viewsOf(transaction, lease, mount),
          expiresAtMs: renewed.after.expiresAtMs,
        });
      }
      return this.#write(call, lease, renewed);
    }
    return this.#egress(secret, renewal, call);
  }

  /** The plugin that created the secret decides on its new terms. */
  #extend(
    secret: ExternalSecret<unknown>,
    first: Renewal,
    { transaction, request }: SystemWriteCall,
  ): Effect {
    const { externalCalls, wallMs } = this.#options;
    const { mount, incrementSeconds } = first;
    const { namespace, id, entry } = first.lease;
    const issuedAtWallMs = wallMs() - (transaction.nowMs - entry.issuedAtMs);
    return {
      intent: { kind: "query", isRelayed: true },
      execute: () =>
        externalCalls.run(
          mount,
          entry.server ?? { connection: "" },
          async (externalCall) =>
            secret.extend?.(
              mount.instance,
              entry.internal,
              { incrementSeconds, issuedAtWallMs },
              externalCall,
            ),
          { clientWaitsMs: request.remainingMs, purpose: "renew" },
        ),
      commitOutcome: (_engine, received, call) => {
        const outcomeCall = call as SystemWriteCall;
        const now = this.#find(outcomeCall.transaction, { namespace, id, incrementSeconds });
        const { lease } = now;
        const extended = { ...lease, entry: { ...lease.entry, ...(received as ExtendedSecret) } };
        return this.#write(
          outcomeCall,
          lease,
          this.#renewed(outcomeCall.transaction, { ...now, lease: extended }),
        );
      },
    };
  }

  #egress(
    secret: ExternalSecret<unknown>,
    first: Renewal,
    { transaction, request }: SystemWriteCall,
  ): Effect {
    const { externalCalls, wallMs } = this.#options;
    const { namespace, id } = first.lease;
    let promised = this.#renewed(transaction, first);
    const waitMs = Math.ceil(Math.min(request.remainingMs?.() ?? 0, SLOW_CREATION_MS));
    changeLease(transaction, first.lease, withStartedRenewal(first.lease.entry, transaction.nowMs, waitMs));
    return {
      intent: { kind: "query", isRelayed: true },
      execute: async () => {
        const { mount, lease } = first;
        // A renewal may shorten a lease. The account keeps the later expiry, in case nothing is committed.
        const { before, after, atMs } = promised;
        const leftMs = Math.max(before.expiresAtMs, after.expiresAtMs) - atMs;
        const { server = { connection: "" }, internal } = lease.entry;
        await externalCalls.run(
          mount,
          server,
          (externalCall) =>
            secret.renew?.(
              mount.instance,
              internal,
              { untilWallMs: wallMs() + leftMs + SPARE_MS },
              externalCall,
            ) ?? Promise.resolve(),
          { clientWaitsMs: request.remainingMs, purpose: "renew" },
        );
      },
      commitOutcome: (_engine, _made, call) => {
        const outcomeCall = call as SystemWriteCall;
        const settling = outcomeCall.transaction;
        const { incrementSeconds } = first;
        const now = this.#find(settling, { namespace, id, incrementSeconds });
        if (now.lease.entry.expiresAtMs === promised.before.expiresAtMs) {
          const { expiresAtMs, lastRenewalAtMs } = promised.after;
          const after = { ...withoutRenewal(now.lease.entry), expiresAtMs, lastRenewalAtMs };
          return this.#write(outcomeCall, now.lease, { ...promised, after });
        }
        // Another renewal was committed first, and the external system may have either expiry.
        promised = this.#renewed(settling, now);
        throw new RetryExternalCall();
      },
    };
  }

  /**
   * The stored entry, unless it has expired and a restore extends it. A snapshot lacks later renewals, so its
   * leases count as renewed once, at the restore. The account has the expiry that its client knows.
   */
  current(transaction: Transaction, lease: StoredLease): LeaseEntry {
    const { entry, namespace, id } = lease;
    if (entry.state !== "live" || !entry.renewable || entry.expiresAtMs > transaction.nowMs) return entry;
    const sinceMs = entry.lastRenewalAtMs || entry.issuedAtMs;
    const restoredMs = this.#options.graceFromMs(entry.expiresAtMs, transaction.nowMs);
    if (sinceMs >= restoredMs) return entry;
    // An imported lease that had already expired is only kept for the next import, under a later key.
    if (
      entry.isImported &&
      transaction.peekVersion(expiryKey(entry.expiresAtMs, "lease", namespace, id)) === 0
    )
      return entry;
    const mount = this.#options.findMount(transaction, namespace, entry.mountAccessor);
    const incrementSeconds = Math.ceil((entry.expiresAtMs - sinceMs) / 1000);
    const renewed =
      mount &&
      unlessRejected(() => this.#granted(transaction, { lease, mount, incrementSeconds }, restoredMs));
    if (!renewed) return entry;
    // A maximum that was raised since must not revive it.
    const lastMs =
      entry.maxTtlSeconds > 0 ? entry.issuedAtMs + entry.maxTtlSeconds * 1000 : Number.POSITIVE_INFINITY;
    const expiresAtMs = Math.min(renewed.after.expiresAtMs, lastMs);
    return expiresAtMs > transaction.nowMs ? { ...renewed.after, expiresAtMs } : entry;
  }

  /** Resends a live lease's expiry to the external system. @throws EgressError if it does not respond */
  async repeat({ entry }: StoredLease, mount: OpenMount, nowMs: number): Promise<void> {
    const { externalCalls, wallMs } = this.#options;
    const secret = mount.engine.secrets?.find(({ name }) => name === entry.secret);
    if (!secret?.isExternal || !entry.server) return;
    const untilWallMs = wallMs() + entry.expiresAtMs - nowMs + SPARE_MS;
    const sendExpiration = async (externalCall: ExternalCall): Promise<void> => {
      await secret.renew?.(mount.instance, entry.internal, { untilWallMs }, externalCall);
    };
    await externalCalls.run(mount, entry.server, sendExpiration, { purpose: "renew" });
  }

  #find(
    transaction: Transaction,
    { namespace, id, incrementSeconds }: { namespace: string; id: string; incrementSeconds: number },
  ): Renewal {
    const stored = {
      namespace,
      id,
      entry: findLease(transaction, namespace, id) ?? throwInvalid("lease not found"),
    };
    const entry = this.current(transaction, stored);
    if (entry !== stored.entry) changeLease(transaction, stored, entry);
    const mount = this.#options.findMount(transaction, namespace, entry.mountAccessor);
    if (entry.state !== "live" || !entry.renewable || !mount) throwInvalid("lease is not renewable");
    if (entry.expiresAtMs <= transaction.nowMs) throwInvalid("lease expired");
    return { lease: { namespace, id, entry }, mount, incrementSeconds };
  }

  #renewed(transaction: Transaction, renewal: Renewal): Renewed {
    const renewed = this.#granted(transaction, renewal);
    if (!renewed) throw new VaultError("invalid_request", "past the max TTL, cannot renew");
    return renewed;
  }

  /** `undefined`: past the maximum. */
  #granted(
    transaction: Transaction,
    { lease, mount, incrementSeconds }: Renewal,
    nowMs = transaction.nowMs,
  ): Renewed | undefined {
    const entry = { ...lease.entry, ...this.#termsNow(transaction, lease, mount) };
    const ttl = decideTtl({
      nowMs,
      issuedAtMs: entry.issuedAtMs,
      limits: this.#options.limitsOf(mount.entry),
      requestedSeconds: incrementSeconds,
      ownTtlSeconds: entry.ttlSeconds,
      ownMaxSeconds: entry.maxTtlSeconds,
    });
    if (ttl.kind === "past-max") return undefined;
    const expiresAtMs = Math.min(nowMs + ttl.seconds * 1000, entry.notAfterMs ?? Number.POSITIVE_INFINITY);
    return {
      before: entry,
      after: { ...entry, expiresAtMs, lastRenewalAtMs: nowMs },
      atMs: nowMs,
      warnings: ttl.warnings,
    };
  }

  #termsNow(transaction: Transaction, lease: StoredLease, mount: OpenMount): LeaseTerms | undefined {
    const { entry } = lease;
    const secret = mount.engine.secrets?.find(({ name }) => name === entry.secret);
    if (!secret?.terms) return undefined;
    const { cachedStorage } = this.#viewsOf(transaction, lease, mount);
    return secret.terms(mount.instance, entry.internal, cachedStorage);
  }

  #viewsOf(transaction: Transaction, { namespace }: StoredLease, mount: OpenMount): MountViews {
    return viewsOfMount(transaction, { namespace, uuid: mount.entry.uuid }, this.#options.cache);
  }

  #write(call: SystemWriteCall, lease: StoredLease, { after, atMs, warnings }: Renewed): Response {
    changeLease(call.transaction, lease, after);
    const seconds = Math.max(1, Math.round((after.expiresAtMs - atMs) / 1000));
    call.showLease({ id: lease.id, seconds, renewable: after.renewable });
    return { warnings };
  }
}

/** The entry before the statement of a renewal is sent. @param waitMs how long it may wait for a slot */
function withStartedRenewal(entry: LeaseEntry, nowMs: number, waitMs: number): LeaseEntry {
  const isEndDoubtful = entry.isEndDoubtful || (entry.renewingUntilMs ?? 0) > nowMs;
  const renewingUntilMs = nowMs + Math.max(waitMs, ABANDONED_AFTER_MS) + LATE_MS;
  return { ...entry, renewingUntilMs, ...(isEndDoubtful && { isEndDoubtful }) };
}

/** The entry after the server has accepted the new expiry. */
function withoutRenewal(entry: LeaseEntry): LeaseEntry {
  const { renewingUntilMs, ...rest } = entry;
  if (!entry.isEndDoubtful || renewingUntilMs === undefined) return rest;
  return { ...entry, dueAtMs: renewingUntilMs };
}

interface Renewed {
  before: LeaseEntry;
  after: LeaseEntry;
  /** Log time. */
  atMs: number;
  warnings: string[];
}

function unlessRejected<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof VaultError && error.code === "invalid_request") return undefined;
    throw error;
  }
}
