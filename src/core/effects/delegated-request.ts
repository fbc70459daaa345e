// A request that a plugin executes, once. If its outcome cannot be committed, the plugin is to undo it.
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { RefusedAct } from "#sdk/logical/effects/act.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Answer, SettleEffect, StartedEffect } from "../model/answer.ts";
import type { ActRunner } from "../model/outside-work.ts";
import type { EffectOrigin } from "../model/services.ts";
import { failureOf, wasSent } from "./act-failure.ts";

/** Limit of parallel requests to one mount, so that a plugin that hangs does not block other mounts. */
const WIDTH = 32;
const NEVER = { untilWallMs: Number.POSITIVE_INFINITY };
const WHERE = { connection: "", width: WIDTH };

export class DelegatedRequest implements StartedEffect {
  readonly #options: { readonly acts: ActRunner; readonly logger: Logger };
  readonly #effect: Effect;
  readonly #origin: EffectOrigin;

  constructor(options: { acts: ActRunner; logger: Logger }, effect: Effect, origin: EffectOrigin) {
    this.#options = options;
    this.#effect = effect;
    this.#origin = origin;
  }

  async perform(commit: (settle: SettleEffect) => Promise<Answer>): Promise<Answer> {
    const { instance } = this.#origin.openMount;
    const answered = await this.#send();
    try {
      return await commit(async (call) => ({ reply: await this.#effect.settle(instance, answered, call) }));
    } catch (error) {
      // The lease may have been committed. Then its revocation removes what was created.
      if (error instanceof VaultError && error.code === "outcome_unknown") throw error;
      throw failureOf(error, await this.#withdraw(answered));
    }
  }

  async #send(): Promise<unknown> {
    const { openMount: mount, clientWaitsMs } = this.#origin;
    try {
      return await this.#options.acts.run(
        mount,
        WHERE,
        (act) => this.#effect.act(mount.instance, act, NEVER),
        { clientWaitsMs },
      );
    } catch (error) {
      // The plugin's own error.
      if (error instanceof VaultError) throw error;
      throw failureOf(error, error instanceof RefusedAct || !wasSent(error));
    }
  }

  /** @returns whether nothing is left */
  async #withdraw(answered: unknown): Promise<boolean> {
    const { openMount: mount } = this.#origin;
    try {
      await this.#options.acts.run(
        mount,
        WHERE,
        async (act) => this.#effect.withdraw?.(mount.instance, answered, act),
        { isCleanup: true },
      );
      return true;
    } catch (error) {
      const fields = { mount: mount.entry.path, error: String(error) };
      this.#options.logger.warn("could not undo what a request has created", fields);
      return false;
    }
  }
}
