// Polls a server's state and records each response with its time.
import { setTimeout as delay } from "node:timers/promises";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { Query } from "#lib/client/server-address.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";

interface Target {
  /** Its file in the archive. */
  readonly file: string;
  readonly often: "once" | "interval" | "metrics-interval";
  /** One path whose response is the sample, or several paths keyed by their field in the sample. */
  readonly paths: string | Readonly<Record<string, string>>;
  readonly query?: Query;
  /** Earlier releases and their policies lack its path, which is a failure only if the user has named it. */
  readonly isOptional?: true;
}

/** Makes every health state a response rather than an error. */
const ANY_HEALTH = [
  "activecode",
  "standbycode",
  "sealedcode",
  "uninitcode",
  "haunhealthycode",
  "removedcode",
].map((name) => [name, "299"] as const);

export const TARGETS: Readonly<Record<string, Target>> = {
  conditions: { file: "conditions.json", often: "interval", paths: "sys/conditions", isOptional: true },
  config: { file: "config.json", often: "once", paths: "sys/config/state/sanitized" },
  host: { file: "host_info.json", often: "interval", paths: "sys/host-info" },
  metrics: { file: "metrics.json", often: "metrics-interval", paths: "sys/metrics" },
  "replication-status": {
    file: "replication_status.json",
    often: "interval",
    paths: { replication: "sys/replication/status", autopilot: "sys/storage/raft/autopilot/state" },
  },
  requests: { file: "requests.json", often: "interval", paths: "sys/in-flight-req" },
  "server-status": {
    file: "server_status.json",
    often: "interval",
    paths: { health: "sys/health", seal: "sys/seal-status", nodes: "sys/ha-status" },
    query: ANY_HEALTH,
  },
};

interface Intervals {
  readonly interval: number;
  readonly "metrics-interval": number;
}

export interface CaptureOptions {
  readonly client: VaultClient;
  readonly intervalsMs: Intervals;
  /** The user has chosen the targets. */
  readonly isNamed: boolean;
  /** Aborts when the collection is over. */
  readonly over: AbortSignal;
  readonly failed: (target: string, error: Error) => void;
}

/** Shorter intervals could overload a server that already has a problem. */
const LEAST_INTERVAL_MS = 1000;

/** @returns the samples, when the time is over */
export async function capture(name: string, options: CaptureOptions): Promise<JsonObject[]> {
  const target = TARGETS[name];
  const samples: JsonObject[] = [];
  if (target === undefined) return samples;
  do {
    try {
      samples.push({ timestamp: new Date().toISOString(), ...(await sampleOf(target, options.client)) });
    } catch (error) {
      const isAbsent = error instanceof ApiError && [403, 404].includes(error.status);
      if (isAbsent && target.isOptional && !options.isNamed) break;
      options.failed(name, error as Error);
    }
  } while (target.often !== "once" && (await hasWaited(options.intervalsMs[target.often], options.over)));
  return samples;
}

async function sampleOf({ paths, query }: Target, client: VaultClient): Promise<JsonObject> {
  const read = async (path: string): Promise<JsonObject> => {
    const response = await client.json({ method: "GET", path, query });
    if (!isJsonObject(response)) return {};
    return isJsonObject(response.data) ? response.data : response;
  };
  if (typeof paths === "string") return await read(paths);
  const members = Object.entries(paths).map(async ([name, path]) => [name, await read(path)] as const);
  return Object.fromEntries(await Promise.all(members));
}

/** @returns whether time remains */
async function hasWaited(intervalMs: number, over: AbortSignal): Promise<boolean> {
  const waitMs = Math.min(Math.max(intervalMs, LEAST_INTERVAL_MS), MAX_TIMER_MS);
  return await delay(waitMs, !over.aborted, { signal: over }).catch(() => false);
}
