// An act without a recorded intent, as nothing remains to clean up: a query, or an account's renewal.
import { VaultError } from "#lib/base/vault-error.ts";
import { RefusedAct } from "#sdk/logical/effects/act.ts";
import { OutsideError } from "#sdk/logical/outside.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Answer, SettleEffect, StartedEffect } from "../model/answer.ts";
import { type ActRunner, RetryAct } from "../model/outside-work.ts";
import type { EffectOrigin } from "../model/services.ts";

/** Limit on repetitions after conflicts. */
const MAX_ACTS = 5;
const WIDTH = 64;
const NEVER = { untilWallMs: Number.POSITIVE_INFINITY };

export class Query implements StartedEffect {
  readonly #acts: ActRunner;
  readonly #effect: Effect;
  readonly #origin: EffectOrigin;

  constructor({ acts }: { acts: ActRunner }, effect: Effect, origin: EffectOrigin) {
    this.#acts = acts;
    this.#effect = effect;
    this.#origin = origin;
  }

  async perform(commit: (settle: SettleEffect) => Promise<Answer>): Promise<Answer> {
    const { instance } = this.#origin.openMount;
    for (let acts = 1; ; acts++) {
      const answered = await this.#send();
      try {
        return await commit(async (call) => ({ reply: await this.#effect.settle(instance, answered, call) }));
      } catch (error) {
        if (!(error instanceof RetryAct)) throw error;
        if (acts >= MAX_ACTS)
          throw new VaultError("not_executed", "not executed: other requests are changing the same data");
      }
    }
  }

  async #send(): Promise<unknown> {
    const { openMount: mount, clientWaitsMs } = this.#origin;
    const where = { connection: "", width: WIDTH };
    try {
      return await this.#acts.run(mount, where, (act) => this.#effect.act(mount.instance, act, NEVER), {
        clientWaitsMs,
      });
    } catch (error) {
      if (error instanceof RefusedAct)
        throw new VaultError("invalid_request", error.message, { cause: error });
      if (error instanceof OutsideError)
        throw new VaultError("upstream_failed", error.message, { cause: error });
      throw error;
    }
  }
}
