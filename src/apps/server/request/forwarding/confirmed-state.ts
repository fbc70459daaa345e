// How old this node's state may be: since when no leader has confirmed that it is the latest. A site whose
// link is cut goes on answering reads for as long as `stale_reads` allows.

import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";

export interface ConfirmedStateOptions {
  /** The configured limit; 0: outdated answers are never given. */
  readonly limitMs: number;
  /**
   * Whether this node belongs to a site that follows another one. Elsewhere there is a quorum, or nothing may
   * be read.
   */
  readonly isFollowing: () => boolean;
  /** Settles once the state is as recent as the leader's was. `false`: this could not be confirmed. */
  readonly gate: () => MaybePromise<boolean>;
  readonly nowMs: () => number;
}

/** Of a request thread. */
export function confirmedStateOf(
  { status, consensus, monotonicMs }: Pick<CoreResources, "status" | "consensus" | "monotonicMs">,
  { staleReadsMs: limitMs }: Pick<RequestThreadData, "staleReadsMs">,
): ConfirmedState {
  const isFollowing = () => status.siteRole === "following";
  return new ConfirmedState({
    limitMs,
    isFollowing,
    gate: () => consensus.followerGate(),
    nowMs: monotonicMs,
  });
}

const ASK_MS = 1000;
/** Longer than an election and the questions around it: until then requests wait for the leader. */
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

  /** The age of what is answered now without a leader; `undefined`: there is one, or the state is too old. */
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
