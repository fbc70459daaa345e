// Changes a password in an external system, once its next value is recorded. If the outcome is unknown, the
// leader completes the change.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { CommitOutcome, CoreResponse, StartedEffect } from "../model/core-response.ts";
import { ABANDONED_AFTER_MS } from "../model/external-work.ts";
import type { EffectOrigin } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { pathFromRoot } from "../state/mount-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { type CompletedChange, IneffectiveChange, sendAndConfirm } from "./confirmed-change.ts";
import { isStillPending } from "./credential-entry.ts";
import { failureOf, wasSent } from "./external-call-failure.ts";
import { MountCredentials } from "./mount-credentials.ts";
import type { NewSecretOptions } from "./new-secret.ts";
import type { CredentialEntry } from "./rotation.ts";

export interface PasswordEffect {
  effect: Effect;
  origin: EffectOrigin;
  kind: string;
  change: CredentialChange;
  entry: CredentialEntry;
}

type NewPasswordOptions = Pick<NewSecretOptions, "externalCalls" | "wallMs" | "logger"> &
  Pick<CoreThread, "transactor" | "pause">;
type Commit = (commitOutcome: CommitOutcome) => Promise<CoreResponse>;

const LAGGING =
  "the password has changed, but a replica or pooler still accepts only the old one. Coffer keeps both passwords, and completes the rotation when the new one logs in";

export class NewPassword implements StartedEffect {
  readonly #options: NewPasswordOptions;
  readonly #started: PasswordEffect;

  constructor(options: NewPasswordOptions, begun: PasswordEffect) {
    this.#options = options;
    this.#started = begun;
  }

  async perform(commit: Commit): Promise<CoreResponse> {
    const { effect, origin, kind, change, entry } = this.#started;
    const { openMount: mount, clientWaitsMs } = origin;
    let completed: CompletedChange;
    const hold = new AbortController();
    if (mount.engine.awaitsReplication) void this.#holdChange(hold.signal);
    try {
      const conditions = { clientWaitsMs, purpose: "change" } as const;
      completed = await this.#options.externalCalls
        .run(mount, change, (call) => this.#send(call), conditions)
        .finally(() => hold.abort(PAUSE_ABORTED));
    } catch (error) {
      if (error instanceof IneffectiveChange) return this.#keepOlder(error, commit);
      throw failureOf(error, await this.#isUndone(error, commit));
    }
    try {
      return await commit(async (call, transaction) => {
        if (!this.#credentials(transaction).settle(kind, change.name, entry.next ?? "", completed)) {
          throw new VaultError(
            "outcome_unknown",
            "write outcome unknown: the password was set again in the meantime",
          );
        }
        return { response: await effect.commitOutcome(mount.instance, undefined, call) };
      });
    } catch (error) {
      await this.#doubt();
      throw failureOf(error, false);
    }
  }

  /** The request may run for longer than the leader waits before it repeats the change. */
  async #holdChange(signal: AbortSignal): Promise<void> {
    const { transactor, pause } = this.#options;
    const { kind, change, entry } = this.#started;
    for (;;) {
      await pause(ABANDONED_AFTER_MS / 2, signal);
      if (signal.aborted) return;
      // Without this commit, the leader only repeats the change early.
      await transactor
        .run((now) => this.#credentials(now).postpone(kind, change.name, entry.next ?? ""))
        .catch(() => undefined);
    }
  }

  async #send(call: ExternalCall): Promise<CompletedChange> {
    const { effect, origin, kind, change, entry } = this.#started;
    const { openMount: mount } = origin;
    const { name } = change;
    if (!isStillPending(call, kind, name, entry.next)) return {};
    const send = async () => effect.execute(mount.instance, call, { untilWallMs: Number.POSITIVE_INFINITY });
    return sendAndConfirm(this.#options, { mount, kind, name, entry, waits: true, send }, call);
  }

  /** The change stays pending, and the request fails unless only a replica or pooler is behind. */
  async #keepOlder(error: IneffectiveChange, commit: Commit): Promise<CoreResponse> {
    const { transactor, logger } = this.#options;
    const { origin, kind, change, entry } = this.#started;
    const fields = { mount: pathFromRoot(origin.openMount.entry), kind, name: change.name };
    logger.warn("a rotation has had no effect yet, so the previous password stays in use", fields);
    // Without this commit, the leader's retry finds the same.
    await transactor
      .run((now) => this.#credentials(now).keepOlder(kind, change.name, entry.next ?? ""))
      .catch(() => this.#doubt());
    if (!error.isLagging) throw failureOf(error, false);
    return commit((call) => {
      call.warn(LAGGING);
      return { response: {} };
    }).catch(() => Promise.reject(failureOf(error, false)));
  }

  /** Discards the new value, if it is certainly not active. */
  async #isUndone(error: unknown, commit: Commit): Promise<boolean> {
    const { effect, origin, kind, change, entry } = this.#started;
    const isUnused = error instanceof RejectedCallError ? error.rejection !== "half done" : !wasSent(error);
    let isForgotten = false;
    try {
      if (isUnused)
        await commit(async (call, transaction) => {
          isForgotten = this.#credentials(transaction).withdraw(kind, change.name, entry.next ?? "");
          if (isForgotten) await effect.undo?.(origin.openMount.instance, call);
          return { response: undefined, isUndo: true };
        });
    } catch (failure) {
      this.#options.logger.warn("retrying a rejected password", { kind, error: String(failure) });
    }
    if (!isForgotten) await this.#doubt(error instanceof RejectedCallError);
    return isForgotten;
  }

  /** Lets the leader or the next request retry the change without waiting. The client may be gone. */
  async #doubt(isRejected = false): Promise<void> {
    const { kind, change, entry } = this.#started;
    try {
      await this.#options.transactor.run((now) =>
        this.#credentials(now).doubt(kind, change.name, entry.next ?? "", isRejected),
      );
    } catch (error) {
      this.#options.logger.debug("the next change of a password waits for this one", {
        kind,
        error: String(error),
      });
    }
  }

  #credentials(transaction: Transaction): MountCredentials {
    const { namespace, openMount: mount } = this.#started.origin;
    return new MountCredentials({ transaction, namespace, mount, wallMs: this.#options.wallMs() });
  }
}
