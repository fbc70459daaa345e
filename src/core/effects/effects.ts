// Effects of requests on other servers: the intent is committed, the act runs once, its outcome is committed,
// and only then the client gets its answer. After a crash, the record is due and the leader cleans up.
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
import { Query } from "./query.ts";

export interface EffectsOptions
  extends NewSecretOptions,
    Pick<CoreThread, "transactor" | "store" | "barrier" | "pause" | "logTimeMs"> {
  effectsOwner: EffectsOwner;
}

export class Effects implements EffectService {
  readonly #options: EffectsOptions;

  constructor(options: EffectsOptions) {
    this.#options = options;
  }

  credentials(transaction: Transaction, namespace: string, mount: OpenMount): Credentials {
    return new MountCredentials({ transaction, namespace, mount, wallMs: this.#options.wallMs() });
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
    const { store, barrier, logTimeMs, pause } = this.#options;
    const { name } = change;
    const credentials = new MountCredentials({
      transaction,
      namespace,
      mount,
      wallMs: this.#options.wallMs(),
    });
    if (credentials.isChanging(kind, name)) {
      const now = () => new Transaction({ store, barrier, nowMs: logTimeMs() });
      const isOver = () =>
        !new MountCredentials({ transaction: now(), namespace, mount, wallMs: 0 }).isChanging(kind, name);
      const { clientWaitsMs: leftMs = () => Number.POSITIVE_INFINITY } = origin;
      throw new ChangeUnderWay(name, isOver, { pause, leftMs });
    }
    const entry = credentials.begin(kind, change);
    return new NewPassword(this.#options, { effect, origin, kind, change, entry });
  }
}
