// A request that a plugin executes once. If its outcome cannot be committed, the plugin must undo it.
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { NOT_SENT } from "#sdk/logical/effects/delegated.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { CommitOutcome, CoreResponse, StartedEffect } from "../model/core-response.ts";
import type { ExternalCallRunner } from "../model/external-work.ts";
import type { EffectOrigin } from "../model/services.ts";
import { failureOf, wasSent } from "./external-call-failure.ts";

/** Limit of parallel requests to one mount, so that a plugin that hangs does not block other mounts. */
const WIDTH = 32;
const NEVER = { untilWallMs: Number.POSITIVE_INFINITY };
const WHERE = { connection: "", width: WIDTH };

export class DelegatedRequest implements StartedEffect {
  readonly #options: { readonly externalCalls: ExternalCallRunner; readonly logger: Logger };
  readonly #effect: Effect;
  readonly #origin: EffectOrigin;

  constructor(
    options: { externalCalls: ExternalCallRunner; logger: Logger },
    effect: Effect,
    origin: EffectOrigin,
  ) {
    this.#options = options;
    this.#effect = effect;
    this.#origin = origin;
  }

  async perform(commit: (commitOutcome: CommitOutcome) => Promise<CoreResponse>): Promise<CoreResponse> {
    const { instance } = this.#origin.openMount;
    const received = await this.#send();
    try {
      return await commit(async (call) => ({
        response: await this.#effect.commitOutcome(instance, received, call),
      }));
    } catch (error) {
      // The lease may have been committed. Then its revocation removes what was created.
      if (error instanceof VaultError && error.code === "outcome_unknown") throw error;
      throw failureOf(error, await this.#withdraw(received));
    }
  }

  async #send(): Promise<unknown> {
    const { openMount: mount, clientWaitsMs, authorizeAgain } = this.#origin;
    try {
      return await this.#options.externalCalls.run(
        mount,
        WHERE,
        async (externalCall) => {
          for (;;) {
            externalCall.signal.throwIfAborted();
            // The request may have waited for its turn or for the plugin to start, and nothing can stop the
            // plugin's writes later.
            authorizeAgain();
            const received = await this.#effect.execute(mount.instance, externalCall, NEVER);
            if (received !== NOT_SENT) return received;
          }
        },
        { clientWaitsMs },
      );
    } catch (error) {
      // A denial, or the plugin's own error.
      if (error instanceof VaultError) throw error;
      throw failureOf(error, error instanceof RejectedCallError || !wasSent(error));
    }
  }

  /** @returns whether the plugin undid the request */
  async #withdraw(received: unknown): Promise<boolean> {
    const { openMount: mount } = this.#origin;
    try {
      await this.#options.externalCalls.run(
        mount,
        WHERE,
        async (externalCall) => this.#effect.withdraw?.(mount.instance, received, externalCall),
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
