// Metrics of audit, under Vault's names. The failures show a 0 from the start, for alerts.
import { statfsSync } from "node:fs";
import type { WrittenLog } from "#core/audit/audit-broker.ts";
import type { AuditMeter } from "#core/audit/audit-device.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";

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

export function auditVolumeGauges({ device, file }: WrittenLog): GaugeReading[] {
  const volume = volumeOf(file);
  if (!volume) return [];
  return [
    gauge("coffer.audit_volume_free_bytes", volume.freeBytes, { device }),
    gauge("coffer.audit_volume_size_bytes", volume.sizeBytes, { device }),
  ];
}

export function volumeOf(file: string | undefined): { freeBytes: number; sizeBytes: number } | undefined {
  if (file === undefined) return undefined;
  try {
    const { bavail, blocks, bsize } = statfsSync(file);
    return { freeBytes: bavail * bsize, sizeBytes: blocks * bsize };
  } catch {
    // The device reports a file that it cannot open.
    return undefined;
  }
}
