// Metrics of audit, under Vault's names. The failures show a 0 from the start, for alerts.
import type { AuditMeter } from "#core/audit/audit-device.ts";
import type { Meter } from "#lib/metrics/meter.ts";

type EntryKind = Parameters<AuditMeter["entries"]>[0];

export class AuditMeters implements AuditMeter {
  readonly #meter: Meter;
  readonly #entries;

  constructor(meter: Meter) {
    this.#meter = meter;
    this.#entries = {
      request: {
        timer: meter.timer("audit.log_request"),
        failures: meter.counter("audit.log_request_failure"),
      },
      response: {
        timer: meter.timer("audit.log_response"),
        failures: meter.counter("audit.log_response_failure"),
      },
    };
  }

  entries(kind: EntryKind, count: number, tookMs: number, isKept: boolean): void {
    const { timer, failures } = this.#entries[kind];
    timer.observe(tookMs, count);
    if (!isKept) failures.add(count);
  }

  /** Called once for each batch, so the time to look up the series does not matter. */
  device(path: string, count: number, tookMs: number, isKept: boolean): void {
    this.#meter.timer("coffer.audit_device_write", { device: path }).observe(tookMs);
    const outcome = isKept ? "kept" : "failed";
    this.#meter.counter("coffer.audit_device_entries", { device: path, outcome }).add(count);
  }
}
