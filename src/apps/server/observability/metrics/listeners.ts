import type { Counter } from "#lib/metrics/counter.ts";
import type { Meter } from "#lib/metrics/meter.ts";

const HEALTH = "/v1/sys/health";

interface StatusCounters {
  readonly ofNode: Counter;
  readonly ofListener: Counter;
}

/** Responses by status: of the node under Vault's name, and of each listener under Coffer's. */
export class HttpMeters {
  readonly #meter: Meter;
  readonly #listener: string;
  /** By status, created with the first response. */
  readonly #counters: (StatusCounters | undefined)[] = [];

  /** @param listener the address, for the label */
  constructor(meter: Meter, listener: string) {
    this.#meter = meter;
    this.#listener = listener;
    // Common statuses begin at 0, because no rate can be computed from a series that begins with an event.
    for (const status of [200, 204, 400, 403, 404, 500, 503]) this.#of(status);
  }

  responded(status: number, url = ""): void {
    const { ofNode, ofListener } = this.#counters[status] ?? this.#of(status);
    ofListener.add();
    // A health check reports a state, such as sealed or standby, as an error status. No request has failed.
    if (status < 400 || !url.startsWith(HEALTH)) ofNode.add();
  }

  #of(status: number): StatusCounters {
    const code = String(status);
    const counters = {
      ofNode: this.#meter.counter("core.response_status_code", {
        code,
        type: `${Math.floor(status / 100)}xx`,
      }),
      ofListener: this.#meter.counter("coffer.http_responses", { code, listener: this.#listener }),
    };
    this.#counters[status] = counters;
    return counters;
  }
}
