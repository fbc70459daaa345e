// Metrics of the process under the names that every Prometheus client library uses.
import type { Meter } from "#lib/metrics/meter.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { listProc, readProc } from "#lib/process/platform.ts";

const MICROSECONDS_PER_SECOND = 1e6;
const KIB = 1024;

export function meterProcess(meter: Meter, startedAtMs: number): void {
  const cpu = meter.counter("process.cpu_seconds");
  meter.tallies(() => {
    const { user, system } = process.cpuUsage();
    cpu.setTotal((user + system) / MICROSECONDS_PER_SECOND);
  });
  meter.gauges(() => [
    gauge("runtime.sys_bytes", process.memoryUsage.rss()),
    gauge("process.resident_memory_bytes", process.memoryUsage.rss()),
    gauge("process.start_time_seconds", startedAtMs / 1000),
    ...linuxGauges(),
  ]);
}

/** Figures of /proc, which only Linux has. */
function linuxGauges(): GaugeReading[] {
  const anonymous = /^RssAnon:\s+(\d+) kB$/m.exec(readProc("self/status") ?? "")?.[1];
  const files = /^Max open files\s+(\d+)/m.exec(readProc("self/limits") ?? "")?.[1];
  const open = listProc("self/fd");
  return [
    ...(open === undefined ? [] : [gauge("process.open_fds", open.length)]),
    ...(anonymous === undefined ? [] : [gauge("process.resident_anonymous_bytes", Number(anonymous) * KIB)]),
    ...(files === undefined ? [] : [gauge("process.max_fds", Number(files))]),
  ];
}
