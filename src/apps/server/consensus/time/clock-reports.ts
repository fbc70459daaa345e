// Shows clock differences in the log and in metrics.
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { type ClusterTime, STEP_MS } from "#storage/replicated/clock-offset.ts";
import { hostSkewMs } from "#storage/shared/log-time.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

type Standing = "agreed" | "skewed" | "undecided";

const MESSAGES: Readonly<Record<Standing, string>> = {
  agreed: "this node's clock agrees with the cluster's time again",
  skewed: "this node's clock differs from the cluster's time, which it uses instead: check NTP",
  undecided:
    "the members' clocks disagree, and no majority decides: check NTP, and start the missing members",
};
const CHECK_MS = 1000;

export class ClockReports {
  readonly #status: NodeStatus;
  readonly #host: Clock;
  readonly #logger: Logger;
  #checkedAtMs = 0;
  #seen: Standing = "agreed";
  #reported: Standing = "agreed";

  constructor(status: NodeStatus, host: Clock, logger: Logger) {
    this.#status = status;
    this.#host = host;
    this.#logger = logger;
  }

  /** Logs a state once two checks have found it, because a step of all clocks settles in between. */
  tick(): void {
    const nowMs = this.#host.monotonicMs();
    if (nowMs - this.#checkedAtMs < CHECK_MS) return;
    this.#checkedAtMs = nowMs;
    const skewMs = hostSkewMs(this.#status, this.#host);
    const own = Math.abs(skewMs) > STEP_MS ? "skewed" : "agreed";
    const standing = this.#status.get("clocksUndecided") === 1 ? "undecided" : own;
    const isNews = standing === this.#seen && standing !== this.#reported;
    this.#seen = standing;
    if (!isNews) return;
    this.#reported = standing;
    const level = standing === "agreed" ? "info" : "warn";
    this.#logger[level](MESSAGES[standing], { skew_seconds: Math.round(skewMs / 1000) });
  }

  adjusted(before: ClusterTime, after: ClusterTime): void {
    const countedMs = after.logTimeMs - before.logTimeMs;
    if (countedMs > STEP_MS)
      this.#logger.warn("most clocks stepped forward, or their hosts were suspended: TTLs count that time", {
        seconds: Math.round(countedMs / 1000),
      });
    if (Math.abs(after.offset.ms - before.offset.ms) > STEP_MS)
      this.#logger.warn("the offset between log time and the clocks has changed: TTLs are not affected", {
        offset_seconds: Math.round(after.offset.ms / 1000),
      });
  }

  gauges(): GaugeReading[] {
    return [
      gauge("coffer.clock_skew_seconds", hostSkewMs(this.#status, this.#host) / 1000),
      gauge("coffer.clock_offset_seconds", this.#status.get("clockOffsetMs") / 1000),
      gauge("coffer.clock_undecided", this.#status.get("clocksUndecided")),
    ];
  }
}
