// Keeps a request that may have ended a node from reaching further nodes (docs/decisions/forwarding.md).
import { VaultError } from "#lib/base/vault-error.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import type { CrashWatch } from "./crash-reports.ts";
import { ForwardError } from "./outcome.ts";

const REFUSALS = {
  crash: "a node exited because of an internal error while it had this request",
  "second-loss": "two leaders were lost while they had this request",
} as const;

export type ResendRefusal = keyof typeof REFUSALS;

export interface ResendGuardOptions {
  /** Absent: no node reports its crash. */
  readonly watchCrash?: (id: number) => CrashWatch;
  /** This node is exiting because of its own error. */
  readonly hasCrashed?: CrashWatch;
  readonly countRefusal?: (reason: ResendRefusal) => void;
}

/** Follows one request. */
export class ResendGuard {
  readonly #options: ResendGuardOptions;
  /** The nodes that may have received the request. */
  #receivers: Map<number, { readonly hasCrashed: CrashWatch | undefined; isLost: boolean }> | undefined;

  constructor(options: ResendGuardOptions) {
    this.#options = options;
  }

  /** Runs one attempt at node `id`. @throws its error, or that of `requireHarmless` */
  async attempt<T>(id: number, send: () => Promise<T>): Promise<T> {
    const hasCrashed = this.#options.watchCrash?.(id);
    try {
      return await send();
    } catch (error) {
      const fate = fateOf(error);
      if (fate === undefined) throw error;
      this.#receivers ??= new Map();
      const receiver = this.#receivers.get(id) ?? { hasCrashed, isLost: false };
      receiver.isLost ||= fate === "lost";
      this.#receivers.set(id, receiver);
      this.requireHarmless();
      throw error;
    }
  }

  /** @throws VaultError outcome_unknown, even for a read, because clients retry after a 500 or 503 */
  requireHarmless(): void {
    const reason = this.#refusal();
    if (reason === undefined) return;
    this.#options.countRefusal?.(reason);
    throw new VaultError("outcome_unknown", `outcome unknown: ${REFUSALS[reason]}, so it was not resent`);
  }

  #refusal(): ResendRefusal | undefined {
    if (this.#options.hasCrashed?.()) return "crash";
    if (this.#receivers === undefined) return undefined;
    const receivers = [...this.#receivers.values()];
    if (receivers.some(({ hasCrashed }) => hasCrashed?.())) return "crash";
    // A killed node cannot be told from a lost machine, which must not fail the request.
    return receivers.filter(({ isLost }) => isLost).length > 1 ? "second-loss" : undefined;
  }
}

/** `undefined`: the request has not reached the node, or is not resent anyway. */
function fateOf(error: unknown): "declined" | "lost" | undefined {
  if (error instanceof InterruptedAfterUse) return "lost";
  if (!(error instanceof ForwardError)) return undefined;
  if (error.response !== undefined) return "declined";
  return error.outcome === "not-executed" ? undefined : "lost";
}
