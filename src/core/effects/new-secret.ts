// Creates an account in an external system, once its lease is recorded: steps 2 and 3 of effects.ts.
import { VaultError } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { NewAccount } from "#sdk/logical/effects/intent.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { CommitOutcome, CoreResponse, GrantedLease, StartedEffect } from "../model/core-response.ts";
import { dropAccount } from "../model/drop-account.ts";
import { ABANDONED_AFTER_MS, type ExternalCallRunner } from "../model/external-work.ts";
import { LeaseFailure } from "../model/lease.ts";
import type { AccountLeases, EffectOrigin } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { failureOf, wasSent } from "./external-call-failure.ts";

/** Accounts are valid a little longer than their leases, since clocks differ. */
const SPARE_MS = 5000;

export interface NewSecretOptions extends Pick<CoreThread, "logger" | "monotonicMs"> {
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

  constructor(options: NewSecretOptions, leased: LeasedEffect) {
    this.#options = options;
    this.#leased = leased;
    this.#startedMs = options.monotonicMs();
  }

  async perform(commit: (commitOutcome: CommitOutcome) => Promise<CoreResponse>): Promise<CoreResponse> {
    const { externalCalls, wallMs, leases } = this.#options;
    const { effect, origin, lease, account } = this.#leased;
    const { openMount: mount, clientWaitsMs, namespace } = origin;
    let received: unknown;
    try {
      const validity = { untilWallMs: wallMs() + lease.seconds * 1000 + SPARE_MS };
      received = await externalCalls.run(
        mount,
        account,
        (externalCall) => effect.execute(mount.instance, externalCall, validity),
        {
          clientWaitsMs,
          purpose: "create",
        },
      );
    } catch (error) {
      throw new LeaseFailure(lease.id, await this.#creationError(error));
    }
    try {
      return await commit(async (call, transaction) => {
        leases.commitOutcome(transaction, namespace, lease.id);
        return { response: await effect.commitOutcome(mount.instance, received, call), lease };
      });
    } catch (error) {
      // The lease may have been committed. Then its revocation drops the account.
      const isUnknown = error instanceof VaultError && error.code === "outcome_unknown";
      throw new LeaseFailure(lease.id, isUnknown ? error : failureOf(error, await this.#takeBack()));
    }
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
    const isInTime = monotonicMs() - this.#startedMs < ABANDONED_AFTER_MS;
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
