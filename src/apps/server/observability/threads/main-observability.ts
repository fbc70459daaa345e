// The main thread's metrics: it reads the meters of all threads and adds figures of the node as a whole.
import type { OwnReport } from "#core/verification/conditions/cluster-report.ts";
import type { ConditionScope } from "#core/verification/conditions/condition.ts";
import { ResponseHistory } from "#core/verification/conditions/request-rules.ts";
import { assert } from "#lib/base/assert.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { gauge, type Reading } from "#lib/metrics/reading.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { SharedMemory } from "../../threads/shared-memory.ts";
import { nodeGauges } from "../metrics/node.ts";
import { meterProcess } from "../metrics/process.ts";
import { meterEncryptions, StorageGauges } from "../metrics/storage.ts";
import type { NamedProfile } from "../profiling/pprof.ts";
import { ProfileQueue } from "../profiling/profile-queue.ts";
import { type ProfileRequest, type ThreadProfile, takeProfile } from "../profiling/take-profile.ts";
import { type CollectedReadings, MeterCollector, type MeteredThread } from "./meter-collector.ts";
import { meterLog, ThreadMeter } from "./thread-meter.ts";

/** Longer than a healthy thread needs to read its meter. */
const TIMEOUT_MS = 1000;

export interface MainObservabilityOptions {
  memory: SharedMemory;
  clock: Clock;
  logger: Logger;
  dataDirectory: string;
  /** The node name that operators see. */
  nodeId: string;
  versions: { coffer: string; commit: string; vault: string };
  maxMounts: number;
  lockedUsers(): number;
  isSelfInitPending(): boolean;
}

/** The calls that a request thread handles for metrics. */
export interface ObservedRequestThread extends MeteredThread {
  readConditions(scope: ConditionScope): Promise<OwnReport>;
  describeInFlight(): Promise<JsonObject>;
  takeProfile(request: ProfileRequest): Promise<ThreadProfile>;
}

export class MainObservability {
  readonly meter: ThreadMeter;
  readonly responses = new ResponseHistory();
  readonly #options: MainObservabilityOptions;
  readonly #collector = new MeterCollector({ timeout: patience });
  readonly #storage: StorageGauges;
  readonly #requestThreads: ObservedRequestThread[] = [];
  readonly #profiles = new ProfileQueue();

  constructor(options: MainObservabilityOptions) {
    const { clock, logger, dataDirectory } = options;
    this.#options = options;
    this.meter = new ThreadMeter({ ...options, thread: "main" });
    this.#storage = new StorageGauges(dataDirectory, () => clock.monotonicMs());
    meterLog(this.meter, logger);
    meterProcess(this.meter, clock.wallMs());
    this.#showNode();
  }

  addThread(thread: MeteredThread): void {
    this.#collector.add(thread);
  }

  addRequestThread(thread: ObservedRequestThread): void {
    this.#requestThreads.push(thread);
    this.#collector.add(thread);
  }

  async collect(): Promise<CollectedReadings> {
    const [{ readings, lateThreads }] = await Promise.all([
      this.#collector.collect(),
      this.#refreshStorage(),
    ]);
    return { readings: [...readings, this.#read(lateThreads)], lateThreads };
  }

  async readConditions(scope: ConditionScope): Promise<OwnReport> {
    const first = this.#requestThreads.find(({ name }) => name === "request-0");
    assert(first !== undefined, "the first request thread runs before any request is served");
    return await first.readConditions(scope);
  }

  /** The in-flight requests of all threads that respond in time, by ID. */
  async collectInFlight(): Promise<JsonObject> {
    const found: JsonObject[] = [];
    const responses = this.#requestThreads.map(async (thread) => found.push(await thread.describeInFlight()));
    await Promise.race([Promise.allSettled(responses), patience()]);
    return Object.assign({}, ...found) as JsonObject;
  }

  /** Profiles the main and request threads. @throws VaultError too_many_requests */
  collectProfiles(request: ProfileRequest): Promise<NamedProfile[]> {
    return this.#profiles.run(request, () =>
      Promise.all([
        takeProfile(request).then((taken) => ({ thread: "main", taken })),
        ...this.#requestThreads.map(async (thread) => ({
          thread: thread.name,
          taken: await thread.takeProfile(request),
        })),
      ]),
    );
  }

  close(): void {
    this.meter.close();
  }

  #read(lateThreads: number): Reading {
    const reading = this.meter.read();
    const late = gauge("coffer.metrics_late_threads", lateThreads);
    return { ...reading, gauges: [...reading.gauges, late] };
  }

  #showNode(): void {
    const { memory, versions } = this.#options;
    const status = new NodeStatus(memory.status);
    this.meter.gauges(() => nodeGauges({ ...this.#options, status }));
    this.meter.gauges(() => this.#storage.gauges);
    this.meter.gauges(() => [gauge("coffer.build_info", 1, versions)]);
    this.meter.gauges(() => [gauge("coffer.threads", this.#requestThreads.length, { kind: "request" })]);
    const late = this.meter.counter("coffer.metrics_late_readings");
    this.meter.tallies(() => late.setTotal(this.#collector.lateReadings));
    meterEncryptions(this.meter, memory);
  }

  async #refreshStorage(): Promise<void> {
    try {
      await Promise.race([this.#storage.refresh(), patience()]);
    } catch (error) {
      this.#options.logger.warn("could not read file sizes", { error: String(error) });
    }
  }
}

function patience(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS).unref());
}
