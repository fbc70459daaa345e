// What a request has changed so far. Standbys and clients resend a request after "not executed", so one that
// had an effect must not report that. For example, the node may be sealed between the commit and the audit
// entry of the response.
import { saysNotExecuted, VaultError } from "#lib/base/vault-error.ts";

const USE_CONSUMED = "the request was not completed, but it has consumed one use of the token";
const EXECUTED = "the request was executed, but its response is lost";

/** In rising order: a request reports the last one that applies. A commit proves the node's leadership. */
export const REQUEST_EFFECTS = {
  /** Under a previous leader. */
  "earlier-token-use": { rank: 1, isCommit: false, text: USE_CONSUMED },
  "token-use": { rank: 1, isCommit: true, text: USE_CONSUMED },
  "sub-request": { rank: 2, isCommit: false, text: "the request was partly executed" },
  unknown: { rank: 3, isCommit: false, text: "write outcome unknown" },
  "external-call": { rank: 4, isCommit: false, text: EXECUTED },
  /** A change that the request's transaction does not carry, such as the removal of a member. */
  "own-action": { rank: 4, isCommit: false, text: EXECUTED },
  commit: { rank: 4, isCommit: true, text: EXECUTED },
} as const;

export type RequestEffect = keyof typeof REQUEST_EFFECTS;

export class RequestProgress {
  readonly #parent: RequestProgress | undefined;
  #effect: RequestEffect | undefined;
  #provesLeadership = false;

  /** @param parent of the request that issued this one */
  constructor(parent?: RequestProgress) {
    this.#parent = parent;
  }

  get hasEffect(): boolean {
    return this.#effect !== undefined;
  }

  get provesLeadership(): boolean {
    return this.#provesLeadership;
  }

  /** Whether the handler's work is done, whatever happens to the response. */
  get isExecuted(): boolean {
    return this.#effect === "commit" || this.#effect === "external-call" || this.#effect === "own-action";
  }

  /** Whether a client's request has only consumed a token use, so that another leader may resume it. */
  get isResumable(): boolean {
    return !this.#parent && (this.#effect === "token-use" || this.#effect === "earlier-token-use");
  }

  record(effect: RequestEffect): void {
    const { rank, isCommit } = REQUEST_EFFECTS[effect];
    if (!this.#effect || rank >= REQUEST_EFFECTS[this.#effect].rank) this.#effect = effect;
    this.#provesLeadership ||= isCommit;
    this.#parent?.record("sub-request");
  }

  /** Notes the effect that an error reports, in case another error replaces it. */
  recordError(error: unknown): void {
    if (error instanceof VaultError && error.code === "outcome_unknown") this.record("unknown");
  }

  /** The error to report: after an effect, never one that causes a resend. */
  failure(error: unknown): unknown {
    return this.#effect ? failureAfter(this.#effect, error) : error;
  }
}

export function failureAfter(effect: RequestEffect, error: unknown): unknown {
  if (!saysNotExecuted(error)) return error;
  return new VaultError("outcome_unknown", `${REQUEST_EFFECTS[effect].text}: ${error.message}`);
}

/** The leader was replaced after it had consumed a use of the token, and before any other effect. */
export class InterruptedAfterUse extends VaultError {
  /** For `Request.consumedUse`. */
  readonly use: Uint8Array;

  constructor(use: Uint8Array, reason: string) {
    super("outcome_unknown", `${USE_CONSUMED}: ${reason}`);
    this.use = use;
  }
}
