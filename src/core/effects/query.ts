// An external call that records no intent, because it leaves nothing to clean up: a query or a renewal.
import { VaultError } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { Effect } from "#sdk/logical/path.ts";
import { ChangeUnderWay } from "../model/change-under-way.ts";
import type { CommitOutcome, CoreResponse, StartedEffect } from "../model/core-response.ts";
import { type ExternalCallRunner, RetryExternalCall } from "../model/external-work.ts";
import type { EffectOrigin } from "../model/services.ts";

const MAX_CALLS = 5;
const WIDTH = 64;
const NEVER = { untilWallMs: Number.POSITIVE_INFINITY };

export class Query implements StartedEffect {
  readonly #externalCalls: ExternalCallRunner;
  readonly #effect: Effect;
  readonly #origin: EffectOrigin;

  constructor(
    { externalCalls }: { externalCalls: ExternalCallRunner },
    effect: Effect,
    origin: EffectOrigin,
  ) {
    this.#externalCalls = externalCalls;
    this.#effect = effect;
    this.#origin = origin;
  }

  async perform(commit: (commitOutcome: CommitOutcome) => Promise<CoreResponse>): Promise<CoreResponse> {
    const { instance } = this.#origin.openMount;
    for (let calls = 1; ;) {
      const received = await this.#send();
      try {
        return await commit(async (call) => ({
          response: await this.#effect.commitOutcome(instance, received, call),
        }));
      } catch (error) {
        if (error instanceof ChangeUnderWay) await error.finished();
        else if (!(error instanceof RetryExternalCall)) throw error;
        else if (calls++ >= MAX_CALLS)
          throw new VaultError("not_executed", "not executed: other requests are changing the same data");
      }
    }
  }

  async #send(): Promise<unknown> {
    const { openMount: mount, clientWaitsMs } = this.#origin;
    const where = { connection: "", width: WIDTH };
    const { intent } = this.#effect;
    try {
      // A second slot would be shared by all servers, and its timeout would count the wait for the first.
      if (intent.kind === "query" && intent.isRelayed)
        return await this.#effect.execute(mount.instance, undefined as never, NEVER);
      return await this.#externalCalls.run(
        mount,
        where,
        (externalCall) => this.#effect.execute(mount.instance, externalCall, NEVER),
        {
          clientWaitsMs,
        },
      );
    } catch (error) {
      if (error instanceof RejectedCallError)
        throw new VaultError("invalid_request", error.message, { cause: error });
      if (error instanceof EgressError)
        throw new VaultError("upstream_failed", error.message, { cause: error });
      throw error;
    }
  }
}
