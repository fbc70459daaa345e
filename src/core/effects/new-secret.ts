// The creation of an account on another server, from the recorded lease to the answer.
import { VaultError } from "#lib/base/vault-error.ts";
import { RefusedAct } from "#sdk/logical/effects/act.ts";
import type { NewAccount } from "#sdk/logical/effects/intent.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Answer, GrantedLease, SettleEffect, StartedEffect } from "../model/answer.ts";
import { dropAccount } from "../model/drop-account.ts";
import { LeaseFailure } from "../model/lease.ts";
import { ABANDONED_AFTER_MS, type ActRunner } from "../model/outside-work.ts";
import type { AccountLeases, EffectOrigin } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { failureOf, wasSent } from "./act-failure.ts";

/** Accounts are valid a little longer than their leases, since clocks differ. */
const SPARE_MS = 5000;

export interface NewSecretOptions extends Pick<CoreThread, "logger" | "monotonicMs"> {
  acts: ActRunner;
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

  async perform(commit: (settle: SettleEffect) => Promise<Answer>): Promise<Answer> {
    const { acts, wallMs, leases } = this.#options;
    const { effect, origin, lease, account } = this.#leased;
    const { openMount: mount, clientWaitsMs, namespace } = origin;
    let made: unknown;
    try {
      const validity = { untilWallMs: wallMs() + lease.seconds * 1000 + SPARE_MS };
      made = await acts.run(mount, account, (act) => effect.act(mount.instance, act, validity), {
        clientWaitsMs,
        purpose: "create",
      });
    } catch (error) {
      throw new LeaseFailure(lease.id, await this.#creationError(error));
    }
    try {
      return await commit(async (call, transaction) => {
        leases.settle(transaction, namespace, lease.id);
        return { reply: await effect.settle(mount.instance, made, call), lease };
      });
    } catch (error) {
      // The lease may have been committed. Then its revocation drops the account.
      const isUnknown = error instanceof VaultError && error.code === "outcome_unknown";
      throw new LeaseFailure(lease.id, isUnknown ? error : failureOf(error, await this.#takeBack()));
    }
  }

  async #creationError(error: unknown): Promise<VaultError> {
    const isRefused = error instanceof RefusedAct;
    if (isRefused && error.refusal === "half done") return failureOf(error, await this.#takeBack());
    // Nothing was created, or the account name belongs to someone else.
    const isAbsent = isRefused || !wasSent(error);
    await this.#abandon(isAbsent);
    return failureOf(error, isAbsent);
  }

  /** Drops it even if this node leads no more: no other knows that it exists. @returns whether it is gone */
  async #takeBack(): Promise<boolean> {
    const { acts, monotonicMs, logger } = this.#options;
    const { origin, secret, account, lease } = this.#leased;
    // After this time the leader takes over, and the name may belong to another account.
    const isInTime = monotonicMs() - this.#startedMs < ABANDONED_AFTER_MS;
    let isGone = false;
    let wasThere = false;
    try {
      if (isInTime) {
        const dropped = { secret, internal: account.internal, mayBeAbsent: true };
        const { openMount: mount } = origin;
        wasThere = await acts.run(mount, account, (act) => dropAccount(mount, dropped, act), {
          isCleanup: true,
          purpose: "revoke",
        });
        isGone = true;
      }
    } catch (error) {
      const fields = { lease: lease.id, error: String(error) };
      logger.warn("could not drop an account without a lease: the leader will retry", fields);
    }
    // Another server may have answered, which does not know the account yet: the leader looks for it again.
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
