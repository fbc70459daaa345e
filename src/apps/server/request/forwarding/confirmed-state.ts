// Tracks when a leader last confirmed this node's state. A disconnected DR secondary keeps serving reads for
// as long as `stale_reads` allows.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";

export interface ConfirmedStateOptions {
  /** The configured limit; 0: no stale reads. */
  readonly limitMs: number;
  /** Whether this node is in a DR secondary. Elsewhere, reads require a quorum. */
  readonly isFollowing: () => boolean;
  /** Settles once the state is as recent as the leader's was. `false`: this could not be confirmed. */
  readonly gate: () => MaybePromise<boolean>;
  readonly nowMs: () => number;
}

export function confirmedStateOf(
  { status, consensus, monotonicMs }: Pick<CoreResources, "status" | "consensus" | "monotonicMs">,
  { staleReadsMs: limitMs }: Pick<RequestThreadData, "staleReadsMs">,
): ConfirmedState {
  const isFollowing = () => status.siteRole === "following" && status.get("repairsState") === 0;
  return new ConfirmedState({
    limitMs,
    isFollowing,
    gate: () => consensus.followerGate(),
    nowMs: monotonicMs,
  });
}

const ASK_MS = 1000;
/** Longer than an election and its probes. Until then, requests wait for the leader. */
const CUT_MS = 5000;

export class ConfirmedState {
  readonly #options: ConfirmedStateOptions;
  readonly #timer: NodeJS.Timeout | undefined;
  /** `undefined` after a start: the state may be of any age. */
  #confirmedAtMs: number | undefined;

  constructor(options: ConfirmedStateOptions) {
    this.#options = options;
    if (options.limitMs > 0) this.#timer = setInterval(() => void this.ask(), ASK_MS).unref();
  }

  /** The age of the state that is served without a leader; `undefined`: there is one, or it is too old. */
  get staleMs(): number | undefined {
    const { limitMs, nowMs, isFollowing } = this.#options;
    if (this.#confirmedAtMs === undefined || !isFollowing()) return undefined;
    const ageMs = nowMs() - this.#confirmedAtMs;
    return ageMs > CUT_MS && ageMs <= limitMs ? ageMs : undefined;
  }

  async ask(): Promise<void> {
    const { gate, nowMs, isFollowing } = this.#options;
    const askedAtMs = nowMs();
    if (isFollowing() && (await gate())) this.#confirmedAtMs = askedAtMs;
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
