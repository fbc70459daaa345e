import type { Meter } from "#lib/metrics/meter.ts";

export type ResendRefusal = "crash" | "second-loss";

/** Forwarded requests and pings to the leader, under Vault's names, and reads without a leader. */
export class ForwardMeter {
  readonly #timer;
  readonly #errors;
  readonly #echo;
  readonly #echoErrors;
  readonly #staleReads;
  readonly #meter: Meter;

  constructor(meter: Meter) {
    this.#meter = meter;
    this.#timer = meter.timer("ha.rpc.client.forward");
    this.#errors = meter.counter("ha.rpc.client.forward.errors");
    this.#echo = meter.timer("ha.rpc.client.echo");
    this.#echoErrors = meter.counter("ha.rpc.client.echo.errors");
    // Both series start at zero, so that `increase` sees the first stale read.
    this.#staleReads = {
      served: meter.counter("coffer.stale_reads", { outcome: "served" }),
      rejected: meter.counter("coffer.stale_reads", { outcome: "rejected" }),
    };
  }

  staleRead(outcome: "served" | "rejected"): void {
    this.#staleReads[outcome].add();
  }

  /** @param roundTripMs undefined: no response */
  echoed(roundTripMs: number | undefined): void {
    if (roundTripMs === undefined) this.#echoErrors.add();
    else this.#echo.observe(roundTripMs);
  }

  refusedResend(reason: ResendRefusal): void {
    this.#meter.counter("coffer.forward_not_resent", { reason }).add();
  }

  async measure<T>(forward: () => Promise<T>): Promise<T> {
    const startedMs = performance.now();
    try {
      const response = await forward();
      this.#timer.observe(performance.now() - startedMs);
      return response;
    } catch (error) {
      this.#errors.add();
      throw error;
    }
  }
}
