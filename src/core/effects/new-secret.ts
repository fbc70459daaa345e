// Creates an account in an external system, once its lease is recorded: steps 2 and 3 of effects.ts.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { NewAccount } from "#sdk/logical/effects/intent.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { CommitOutcome, CoreResponse, GrantedLease, StartedEffect } from "../model/core-response.ts";
import { dropAccount, externalSecretOf, mayBeSlow, turnOf } from "../model/drop-account.ts";
import {
  ABANDONED_AFTER_MS,
  EXTERNAL_CALL_MS,
  type ExternalCallRunner,
  SLOW_CREATION_MS,
} from "../model/external-work.ts";
import { LeaseFailure } from "../model/lease.ts";
import type { AccountLeases, EffectOrigin } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { failureOf, wasSent } from "./external-call-failure.ts";

/** Accounts are valid a little longer than their leases, since clocks differ. */
const SPARE_MS = 5000;

export interface NewSecretOptions extends Pick<CoreThread, "logger" | "monotonicMs" | "pause"> {
  externalCalls: ExternalCallRunner;
  leases: AccountLeases;
  wallMs(): number;
}

export interface LeasedEffect {
  effect: Effect;
  origin: EffectOrigin;
  lease: GrantedLease;
  secret: string;
  account: NewAccount;
}

export class NewSecret implements StartedEffect {
  readonly #options: NewSecretOptions;
  readonly #leased: LeasedEffect;
  readonly #startedMs: number;
  /** When the lease was last kept from counting as abandoned. */
  #heldAtMs: number;

  constructor(options: NewSecretOptions, leased: LeasedEffect) {
    this.#options = options;
    this.#leased = leased;
    this.#startedMs = options.monotonicMs();
    this.#heldAtMs = this.#startedMs;
  }

  async perform(commit: (commitOutcome: CommitOutcome) => Promise<CoreResponse>): Promise<CoreResponse> {
    const { externalCalls, wallMs, leases } = this.#options;
    const { effect, origin, lease, account, secret } = this.#leased;
    const { openMount: mount, clientWaitsMs, namespace } = origin;
    let received: unknown;
    const hold = new AbortController();
    void this.#holdLease(hold.signal);
    try {
      const validity = { untilWallMs: wallMs() + lease.seconds * 1000 + SPARE_MS };
      received = await externalCalls.run(
        mount,
        account,
        (externalCall) => {
          if (this.#options.monotonicMs() - this.#heldAtMs > EXTERNAL_CALL_MS)
            throw new EgressError("busy", "the lease ended before a connection was free");
          return effect.execute(mount.instance, externalCall, validity);
        },
        {
          clientWaitsMs,
          purpose: "create",
          turn: turnOf(mount, secret, account.internal),
          ...(mayBeSlow(mount, secret) && { timeoutMs: SLOW_CREATION_MS }),
        },
      );
    } catch (error) {
      throw new LeaseFailure(lease.id, await this.#creationError(error));
    } finally {
      hold.abort(PAUSE_ABORTED);
    }
    try {
      return await commit(async (call, transaction) => {
        const internal = externalSecretOf(mount, secret).identified?.(account.internal, received);
        leases.commitOutcome(transaction, namespace, lease.id, internal);
        return {
          response: await effect.commitOutcome(mount.instance, received, call),
          lease: this.#remainingLease(),
        };
      });
    } catch (error) {
      // The lease may have been committed. Then its revocation drops the account.
      const isUnknown = error instanceof VaultError && error.code === "outcome_unknown";
      throw new LeaseFailure(lease.id, isUnknown ? error : failureOf(error, await this.#takeBack()));
    }
  }

  /** A request may wait and run for longer than the leader waits for one that has crashed. */
  async #holdLease(signal: AbortSignal): Promise<void> {
    const { leases, monotonicMs, pause } = this.#options;
    const { origin, lease } = this.#leased;
    for (;;) {
      await pause(ABANDONED_AFTER_MS / 2, signal);
      const atMs = monotonicMs();
      if (signal.aborted || !(await leases.postpone(origin.namespace, lease.id).catch(() => false))) return;
      this.#heldAtMs = atMs;
    }
  }

  /** The lease began with the request. After a long wait, its full TTL would mislead the client. */
  #remainingLease(): GrantedLease {
    const { lease } = this.#leased;
    const elapsedMs = this.#options.monotonicMs() - this.#startedMs;
    if (elapsedMs < SPARE_MS) return lease;
    const seconds = lease.seconds - Math.ceil(elapsedMs / 1000);
    if (seconds > 0) return { ...lease, seconds };
    throw new VaultError(
      "upstream_failed",
      `creating the account took longer than its TTL of ${lease.seconds} s`,
    );
  }

  async #creationError(error: unknown): Promise<VaultError> {
    const isRejected = error instanceof RejectedCallError;
    if (isRejected && error.rejection === "half done") return failureOf(error, await this.#takeBack());
    // Nothing was created, or the account name belongs to someone else.
    const isAbsent = isRejected || !wasSent(error);
    await this.#abandon(isAbsent);
    return failureOf(error, isAbsent);
  }

  /**
   * Drops the account even after losing leadership: only this node knows of it. @returns whether it is gone
   */
  async #takeBack(): Promise<boolean> {
    const { externalCalls, monotonicMs, logger } = this.#options;
    const { origin, secret, account, lease } = this.#leased;
    // After this time the leader takes over, and the name may belong to another account.
    const isInTime = monotonicMs() - this.#heldAtMs < ABANDONED_AFTER_MS;
    let isGone = false;
    let wasThere = false;
    try {
      if (isInTime) {
        const dropped = { secret, internal: account.internal, mayBeAbsent: true };
        const { openMount: mount } = origin;
        wasThere = await externalCalls.run(
          mount,
          account,
          (externalCall) => dropAccount(mount, dropped, externalCall),
          {
            isCleanup: true,
            purpose: "revoke",
            turn: turnOf(mount, secret, account.internal),
          },
        );
        isGone = true;
      }
    } catch (error) {
      const fields = { lease: lease.id, error: String(error) };
      logger.warn("could not drop an account without a lease: the leader will retry", fields);
    }
    // A replica that lacks the account may have responded, so the leader looks for it again.
    await this.#abandon(wasThere);
    return isGone;
  }

  /** If this fails, the lease still expires soon. */
  async #abandon(isGone: boolean): Promise<void> {
    const { leases, logger } = this.#options;
    const { origin, lease } = this.#leased;
    try {
      await leases.abandon(origin.namespace, lease.id, { isGone });
    } catch (error) {
      logger.debug("could not revoke a failed lease: the leader will retry", {
        lease: lease.id,
        error: String(error),
      });
    }
  }
}
