// An effect is a change that a request makes in an external system, such as a new database account. A handler
// cannot make it directly: it may run several times, and a crash could leave an account that no lease tracks.
// So the handler returns an `Effect`, which the core carries out in three steps (docs/decisions/effects.md):
// 1. `begin` records the intent in the request's transaction. For a new account, that is a lease in state
//    "making", with a revocation task that is due after ABANDONED_AFTER_MS. Its commit proves leadership.
// 2. `StartedEffect.perform` makes the external call, once and with a timeout (external-calls.ts).
// 3. The pipeline authorizes the request again and commits the outcome: the lease becomes "live" and its task
//    is removed. Only then does the client get the secret.
//
// If step 2 or 3 fails, new-secret.ts drops the account or queues its revocation. If the node crashes, the
// task comes due on the next leader. Revocation and expiry lead to the same queue: the lease becomes
// "ending", and leases/lease-work.ts drops the account and then deletes the lease. After repeated rejections
// the lease becomes "irrevocable" and is retried daily.
//
// The invariants are:
// - The lease is committed before its account exists, and outlives it unless an operator forces its removal.
// - Step 3 and revocation both write the lease, so a revoked lease never becomes live.
// - After step 1, no error says "not executed", because the client would retry and create a second account.
// - A call that timed out may still execute. The leader therefore looks for such an account twice, at least
//   LATE_MS apart, before it deletes the lease.
//
// Password changes take the same steps (new-password.ts), but the leader completes an abandoned one instead
// of undoing it, and a login confirms each (confirmed-change.ts). Queries (which may repeat), renewals and
// plugin requests record no intent.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import type { Effect } from "#sdk/logical/path.ts";
import { ChangeUnderWay } from "../model/change-under-way.ts";
import type { StartedEffect } from "../model/core-response.ts";
import { ABANDONED_AFTER_MS } from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { EffectOrigin, EffectService } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { Transaction } from "../state/transaction.ts";
import { DelegatedRequest } from "./delegated-request.ts";
import type { EffectsOwner } from "./effects-owner.ts";
import { MountCredentials } from "./mount-credentials.ts";
import { NewPassword } from "./new-password.ts";
import { NewSecret, type NewSecretOptions } from "./new-secret.ts";
import type { PasswordFallbacks } from "./password-fallbacks.ts";
import { Query } from "./query.ts";

/** How long a handler waits for a rotation before the client gets 503. */
const WAIT_MS = 10_000;

export interface EffectsOptions
  extends NewSecretOptions,
    Pick<CoreThread, "transactor" | "store" | "barrier" | "pause" | "logTimeMs"> {
  effectsOwner: EffectsOwner;
  fallbacks: Pick<PasswordFallbacks, "report">;
}

export class Effects implements EffectService {
  readonly #options: EffectsOptions;

  constructor(options: EffectsOptions) {
    this.#options = options;
  }

  credentials(transaction: Transaction, namespace: string, mount: OpenMount): Credentials {
    const { wallMs, logTimeMs, effectsOwner, fallbacks } = this.#options;
    return new MountCredentials({
      transaction,
      namespace,
      mount,
      wallMs: wallMs(),
      isJustRestored: () => effectsOwner.hasStalePasswords && effectsOwner.holdReason() === undefined,
      onFallback: (...login) => void fallbacks.report(mount, ...login),
      waitWhile: (name, isBusy) =>
        this.#waitWhile({ namespace, mount, name }, isBusy, () => transaction.nowMs + WAIT_MS - logTimeMs()),
    });
  }

  begin(transaction: Transaction, effect: Effect, origin: EffectOrigin): StartedEffect {
    const { effectsOwner } = this.#options;
    const held = effectsOwner.holdReason();
    if (held !== undefined) throw new VaultError("invalid_request", held);
    const { intent } = effect;
    if (intent.kind === "delegated") {
      effectsOwner.commitOutcome(transaction);
      return new DelegatedRequest(this.#options, effect, origin);
    }
    if (intent.kind === "query") return new Query(this.#options, effect, origin);
    effectsOwner.commitOutcome(transaction);
    if (intent.kind === "secret") {
      const dueAtMs = transaction.nowMs + ABANDONED_AFTER_MS;
      const { secret, account } = intent;
      const lease = this.#options.leases.prepare(transaction, { secret, account, dueAtMs }, origin);
      return new NewSecret(this.#options, { effect, origin, lease, secret, account });
    }
    const { namespace, openMount: mount } = origin;
    const { credential: kind, change } = intent;
    const { name } = change;
    const credentials = new MountCredentials({
      transaction,
      namespace,
      mount,
      wallMs: this.#options.wallMs(),
    });
    const isChanging = (latest: MountCredentials): boolean => latest.isChanging(kind, name);
    if (isChanging(credentials))
      throw this.#waitWhile({ namespace, mount, name }, isChanging, origin.clientWaitsMs);
    const entry = credentials.begin(kind, change);
    return new NewPassword(this.#options, { effect, origin, kind, change, entry });
  }

  #waitWhile(
    { namespace, mount, name }: { namespace: string; mount: OpenMount; name: string },
    isBusy: (latest: MountCredentials) => boolean,
    leftMs: () => number = () => Number.POSITIVE_INFINITY,
  ): ChangeUnderWay {
    const { store, barrier, logTimeMs, pause } = this.#options;
    const isOver = (): boolean => {
      const transaction = new Transaction({ store, barrier, nowMs: logTimeMs() });
      return !isBusy(new MountCredentials({ transaction, namespace, mount, wallMs: 0 }));
    };
    return new ChangeUnderWay(name, isOver, { pause, leftMs });
  }
}
