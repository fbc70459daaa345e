// Tracks when a leader last confirmed this node's state. A disconnected DR secondary, or a node without a
// quorum, keeps serving reads for as long as `stale_reads` allows.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { confirmCurrentState } from "#core/state/current-state.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";

/**
 * - `none`: the node may not serve stale reads.
 * - `led`: it may, but has a leader, which serves whatever the node cannot confirm.
 * - `cut-off`: it serves them once its state is unconfirmed. A DR secondary that hears the primary may still
 *   be unable to reach it, so it is always in this state.
 */
export type StaleStanding = "none" | "led" | "cut-off";

export interface ConfirmedStateOptions {
  /** The configured limit; 0: no stale reads. */
  readonly limitMs: number;
  readonly standing: () => StaleStanding;
  /** Settles once the state is as recent as the leader's was. `false`: this could not be confirmed. */
  readonly gate: () => MaybePromise<boolean>;
  readonly nowMs: () => number;
}

const ASK_MS = 1000;
/** Longer than an election and its probes. Until then, requests wait for the leader. */
const CUT_MS = 5000;
/** A process that was paused has an old state too, but must first look for a leader. */
const CUT_ASKS = CUT_MS / ASK_MS;

type Settings = Pick<RequestThreadData, "staleReadsMs" | "staleReadsWithoutQuorum" | "sharesStore">;

export function confirmedStateOf(
  thread: Pick<CoreResources, "status" | "consensus" | "clock">,
  settings: Settings,
): ConfirmedState {
  return new ConfirmedState({
    limitMs: settings.staleReadsMs,
    standing: () => staleStanding(thread, settings),
    gate: () => confirmCurrentState(thread),
    nowMs: () => thread.clock.monotonicMs(),
  });
}

export function staleStanding(
  { status, clock }: Pick<CoreResources, "status" | "clock">,
  { staleReadsWithoutQuorum, sharesStore }: Omit<Settings, "staleReadsMs">,
): StaleStanding {
  if (status.isRepairing || status.get("stateDamaged") === 1 || status.get("removed") === 1) return "none";
  if (status.siteRole === "following") return "cut-off";
  // DR clusters set `stale_reads` on all sites, so that it still applies to the secondary after a switchover.
  const isAllowed = staleReadsWithoutQuorum ?? status.get("otherSites") === 0;
  if (!isAllowed || sharesStore || status.isHalted) return "none";
  const isHeard = status.get("leader") !== 0 && clock.monotonicMs() - status.get("leaderHeardAtMs") < CUT_MS;
  return status.role === "leader" || isHeard ? "led" : "cut-off";
}

export class ConfirmedState {
  readonly #options: ConfirmedStateOptions;
  readonly #timer: NodeJS.Timeout | undefined;
  /** `undefined` after a start: the state may be of any age. */
  #confirmedAtMs: number | undefined;
  #asks = 0;
  #confirmedAsk = 0;

  constructor(options: ConfirmedStateOptions) {
    this.#options = options;
    if (options.limitMs > 0) this.#timer = setInterval(() => void this.ask(), ASK_MS).unref();
  }

  /** The age of the state that is served without a leader; `undefined`: there is one, or it is too old. */
  get staleMs(): number | undefined {
    return this.#isUnanswered ? this.#usableAgeMs : undefined;
  }

  /** Also true while reads wait for the first stale one, so that the node stays in its load balancer. */
  get servesWithoutLeader(): boolean {
    return this.#usableAgeMs !== undefined;
  }

  get #isUnanswered(): boolean {
    return this.#asks - this.#confirmedAsk >= CUT_ASKS;
  }

  get #usableAgeMs(): number | undefined {
    const { limitMs, nowMs, standing } = this.#options;
    if (this.#confirmedAtMs === undefined) return undefined;
    const ageMs = nowMs() - this.#confirmedAtMs;
    if (ageMs > limitMs) return undefined;
    const isUsable = this.#isUnanswered ? standing() === "cut-off" : standing() !== "none";
    return isUsable ? ageMs : undefined;
  }

  async ask(): Promise<void> {
    const { gate, nowMs, standing } = this.#options;
    const askedAtMs = nowMs();
    const ask = ++this.#asks;
    if (standing() === "none" || !(await gate())) return;
    this.#confirmedAtMs = askedAtMs;
    this.#confirmedAsk = ask;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
