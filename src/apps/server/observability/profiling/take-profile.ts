// Profiles of the calling thread, by V8's own sampling. They contain names of functions, but no values. V8
// stops a thread for some 100 ms when it starts, so the thread that sends heartbeats is left out.
import { type HeapProfiler, type Profiler, Session } from "node:inspector/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { ProfileKind } from "#core/telemetry/telemetry-service.ts";

export type ThreadProfile =
  | { readonly kind: "cpu"; readonly profile: Profiler.Profile }
  | { readonly kind: "heap" | "allocs"; readonly profile: HeapProfiler.SamplingHeapProfile };

export interface ProfileRequest {
  readonly kind: ProfileKind;
  readonly seconds: number;
}

/** Sampling interval: small enough that a few seconds on an idle server show something. */
const HEAP_INTERVAL_BYTES = 16 * 1024;

export async function takeProfile({ kind, seconds }: ProfileRequest): Promise<ThreadProfile> {
  const session = new Session();
  session.connect();
  try {
    if (kind === "cpu") {
      await session.post("Profiler.enable");
      await session.post("Profiler.start");
      await delay(seconds * 1000);
      return { kind, profile: (await session.post("Profiler.stop")).profile };
    }
    const isAll = kind === "allocs";
    await session.post("HeapProfiler.startSampling", {
      samplingInterval: HEAP_INTERVAL_BYTES,
      includeObjectsCollectedByMajorGC: isAll,
      includeObjectsCollectedByMinorGC: isAll,
    });
    await delay(seconds * 1000);
    return { kind, profile: (await session.post("HeapProfiler.stopSampling")).profile };
  } finally {
    session.disconnect();
  }
}
