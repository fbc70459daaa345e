// Tracks when a leader last confirmed this node's state. A disconnected DR secondary, or a node without a
// quorum, keeps serving reads for as long as `stale_reads` allows.
import type { AuditLog } from "#core/model/audit-log.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { confirmCurrentState } from "#core/state/current-state.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import type { MemberLinks } from "./member-links.ts";

/**
 * - `none`: the node may not serve stale reads.
 * - `led`: it may, but has a leader, which serves whatever the node cannot confirm.
 * - `cut-off`: it serves them once its state is unconfirmed. A DR secondary that hears the primary may still
 *   be unable to reach it, so it is always in this state.
 */
export type StaleStanding = "none" | "led" | "cut-off";

export interface StaleService {
  /** `waiting`: reads wait for a leader or for stale reads to begin, so the node stays ready. */
  readonly phase: "waiting" | "serving";
  readonly ageMs: number;
}

interface Confirmation {
  readonly atMs: number;
  readonly ask: number;
  readonly couldForward: boolean;
}

export interface ConfirmationHistory {
  readonly confirmation: Confirmation | undefined;
  readonly asks: number;
}

export interface ConfirmedStateOptions {
  /** The configured limit; 0: no stale reads. */
  readonly limitMs: number;
  readonly standing: () => StaleStanding;
  /** Settles once the state is as recent as the leader's was. `false`: this could not be confirmed. */
  readonly gate: () => MaybePromise<boolean>;
  /** This node leads, or reaches the leader's forwarding port. */
  readonly canForward: () => boolean;
  readonly canAudit: () => boolean;
  readonly nowMs: () => number;
  /** Only one request thread logs. */
  readonly logger: Logger | undefined;
}

const STALE_READS_BEGIN =
  "serving stale reads: no leader confirms this node's data, so revoked tokens may still work; restore the quorum or the network, or seal this node";

const ASK_MS = 1000;
/** Longer than an election and its probes. Until then, requests wait for the leader. */
const CUT_MS = 5000;
/** A process that was paused has an old state too, but must first look for a leader. */
const CUT_ASKS = CUT_MS / ASK_MS;

type Settings = Pick<RequestThreadData, "staleReadsMs" | "staleReadsWithoutQuorum" | "sharesStore">;

export function confirmedStateOf(
  thread: Pick<CoreResources, "status" | "consensus" | "clock" | "logger">,
  settings: Settings & Pick<RequestThreadData, "index">,
  { audit, links }: { audit: AuditLog; links: Pick<MemberLinks, "reaches"> },
): ConfirmedState {
  const { status } = thread;
  return new ConfirmedState({
    limitMs: settings.staleReadsMs,
    standing: () => staleStanding(thread, settings),
    gate: () => confirmCurrentState(thread),
    canForward: () => status.isOpenLeader || links.reaches(status.get("leader")),
    canAudit: () => status.get("unsealed") === 1 && status.get("auditBlocked") === 0 && hasAllDevices(audit),
    nowMs: () => thread.clock.monotonicMs(),
    logger: settings.index === 0 ? thread.logger : undefined,
  });
}

function hasAllDevices(audit: AuditLog): boolean {
  try {
    return !audit.lacksLeaderDevices;
  } catch {
    // The devices cannot be read, as when another thread has just sealed the node.
    return false;
  }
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
  #confirmation: Confirmation | undefined;
  #asks = 0;
  #wasServing = false;

  constructor(options: ConfirmedStateOptions) {
    this.#options = options;
    if (options.limitMs > 0) this.#timer = setInterval(() => void this.ask(), ASK_MS).unref();
  }

  /** Decides both readiness and whether reads are served. `undefined`: the node needs a leader to serve. */
  get withoutLeader(): StaleService | undefined {
    const { limitMs, nowMs, standing, canAudit } = this.#options;
    if (this.#confirmation === undefined) return undefined;
    const { atMs, ask, couldForward } = this.#confirmation;
    const ageMs = nowMs() - atMs;
    const phase = this.#asks - ask >= CUT_ASKS ? "serving" : "waiting";
    // A leader that confirms the state, but cannot be forwarded to, keeps stale reads from starting.
    const isAllowed = phase === "serving" ? standing() === "cut-off" : standing() !== "none" && couldForward;
    return isAllowed && ageMs <= limitMs && canAudit() ? { phase, ageMs } : undefined;
  }

  /** The age of the state, if reads are served from it now. */
  get staleMs(): number | undefined {
    const service = this.withoutLeader;
    return service?.phase === "serving" ? service.ageMs : undefined;
  }

  get history(): ConfirmationHistory {
    return { confirmation: this.#confirmation, asks: this.#asks };
  }

  /** A thread that starts during an outage serves stale reads for as long as the others. */
  inherit({ confirmation, asks }: ConfirmationHistory): void {
    this.#confirmation = confirmation;
    this.#asks = asks;
  }

  async ask(): Promise<void> {
    const { gate, nowMs, standing, canForward } = this.#options;
    const atMs = nowMs();
    const ask = ++this.#asks;
    this.#logChange();
    if (standing() === "none" || !(await gate())) return;
    this.#confirmation = { atMs, ask, couldForward: canForward() };
  }

  #logChange(): void {
    const { logger, limitMs } = this.#options;
    const isServing = this.staleMs !== undefined;
    if (isServing === this.#wasServing) return;
    this.#wasServing = isServing;
    if (isServing) logger?.warn(STALE_READS_BEGIN, { limit_seconds: limitMs / 1000 });
    else logger?.info("no longer serving stale reads");
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
