// Telemetry of a request thread: the node's API paths, its part of a scrape, and the leader's usage counts.

import type { OpenAccess } from "#config/listener/open-access.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import { LeaderTask } from "#core/state/leader-task.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { WorkGuard } from "#core/state/work-guard.ts";
import { activityPaths } from "#core/telemetry/activity-paths.ts";
import { ClientActivity } from "#core/telemetry/client-activity.ts";
import { counterPaths } from "#core/telemetry/counter-paths.ts";
import { nodeTelemetryPaths } from "#core/telemetry/node-telemetry-paths.ts";
import { JobFigures, MountFigures } from "#core/telemetry/stored-figures.ts";
import { UsageCount, type UsageFigures } from "#core/telemetry/usage-count.ts";
import { noteVersion, versionHistoryPath } from "#core/telemetry/version-history.ts";
import type { StoredFacts } from "#core/verification/conditions/cluster-rules.ts";
import type { ChainValidity } from "#core/verification/conditions/node-rules.ts";
import { valueKey } from "#engines/kv/v1/kv-v1.ts";
import { keyPath } from "#engines/kv/v2/stored-keys.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { gauge, type Reading } from "#lib/metrics/reading.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { MainMethods } from "../../links/main-messages.ts";
import type { Rpc } from "../../links/rpc.ts";
import { LogLevels } from "../../logging/log-levels.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { ListenerAccess } from "../../request/listener-access.ts";
import { LogMonitors } from "../log-monitors.ts";
import { auditVolumeGauges } from "../metrics/audit.ts";
import { CertificateFigures } from "../metrics/certificates.ts";
import { MountScan } from "../metrics/mount-scan.ts";
import { type OldestRevocation, OverdueLeases } from "../metrics/overdue-leases.ts";
import { PreviousPasswords } from "../metrics/previous-passwords.ts";
import { SecretExpiryFigures } from "../metrics/secret-expiry.ts";
import { meterCache } from "../metrics/storage.ts";
import { jobGauges, mountGauges, usageGauges } from "../metrics/usage.ts";
import { ClusterName, NodeTelemetry } from "../node-telemetry.ts";
import type { RequestInstruments } from "./request-instruments.ts";

const RETRY_MS = 5000;

/** Counts what is stored and records the running version, on the leader's first request thread. */
class TelemetryTasks {
  readonly #thread: CoreResources;
  readonly #data: RequestThreadData;
  readonly #count: UsageCount | undefined;
  readonly counting: LeaderTask;
  readonly noting: LeaderTask;

  constructor(thread: CoreResources, data: RequestThreadData, meter: Meter) {
    this.#thread = thread;
    this.#data = data;
    this.#count = this.#makeCount(meter);
    this.counting = new LeaderTask(async (signal, guard) => this.#count?.run(signal, guard));
    this.noting = new LeaderTask((signal, guard) => this.#noteVersion(signal, guard));
  }

  /** Undefined: not counted, or not on this node. */
  get latest(): UsageFigures | undefined {
    return this.#count?.latest;
  }

  #makeCount(meter: Meter): UsageCount | undefined {
    const { usageGaugePeriodMs, leaseMetricsEpsilonMs, leaseMetricsBuckets } = this.#data.telemetry;
    if (usageGaugePeriodMs === undefined) return undefined;
    const timer = meter.timer("coffer.usage_count");
    return new UsageCount({
      ...this.#thread,
      logger: this.#thread.logger.named("usage"),
      secretsOf,
      onCounted: (tookMs, { irrevocableLeases }) => {
        timer.observe(tookMs);
        this.#thread.status.set("irrevocable", irrevocableLeases);
      },
      periodMs: usageGaugePeriodMs,
      expiryEpsilonMs: leaseMetricsEpsilonMs,
      expiryBuckets: leaseMetricsBuckets,
    });
  }

  async #noteVersion(signal: AbortSignal, guard: WorkGuard): Promise<void> {
    const { transactor, logger, pause } = this.#thread;
    const { vaultVersion: version, buildDate } = this.#data.facts;
    while (!signal.aborted) {
      try {
        await guard.round(() => noteVersion(transactor, { version, buildDate }), signal);
        return;
      } catch (error) {
        logger.debug("could not record the version; will retry", { error: String(error) });
        await pause(RETRY_MS, signal);
      }
    }
  }
}

/** The prefix under which a mount has one key for each secret. */
function secretsOf({ kind, type, options }: MountEntry): string | undefined {
  if (kind !== "secret" || !isKvType(type)) return undefined;
  return options?.version === "2" ? keyPath("") : valueKey("");
}

export interface RequestTelemetryOptions {
  data: RequestThreadData;
  main: Rpc<MainMethods>;
  thread: CoreResources;
  instruments: RequestInstruments;
  audit: Pick<AuditBroker, "deviceCount" | "logs">;
  verifier: { readonly forgeries: number };
  figures: { everywhere(): Promise<JsonObject> };
}

interface Listeners {
  readonly certificates: ReadonlyMap<string, ChainValidity>;
}

interface NodeFigures {
  readonly overdue: OverdueLeases;
  readonly scan: MountScan;
  readonly jobs: JobFigures;
  readonly certificates: CertificateFigures;
  readonly secrets: SecretExpiryFigures;
}

export class RequestTelemetry {
  readonly instruments: RequestInstruments;
  /** Works on the leader's first thread only. */
  readonly tasks: TelemetryTasks;
  /** Counts who uses the cluster. */
  readonly clients: ClientActivity;
  readonly #options: RequestTelemetryOptions;
  readonly #monitors: LogMonitors;
  readonly #node: NodeTelemetry;
  /** Figures of the node as a whole, which only the first thread shows. */
  readonly #figures: NodeFigures | undefined;
  #listeners: Listeners | undefined;
  #configuration: JsonObject;

  constructor(options: RequestTelemetryOptions) {
    const { data, thread, instruments } = options;
    const { meter } = instruments;
    this.#options = options;
    this.instruments = instruments;
    this.#configuration = data.configuration;
    this.clients = new ClientActivity({ ...thread, logger: thread.logger.named("clients") });
    this.tasks = new TelemetryTasks(thread, data, meter);
    const levels = new LogLevels(data.memory.logLevels);
    this.#monitors = new LogMonitors({ levels, dropped: meter.counter("coffer.monitor_dropped_lines") });
    this.#node = this.#makeNodeTelemetry(levels);
    meterCache(meter, thread.cache);
    meter.gauges(() => [gauge("coffer.monitors", this.#monitors.count)]);
    if (data.index === 0) this.#figures = this.#showNode();
  }

  get systemPaths(): AnyPath<unknown>[] {
    const { cache } = this.#options.thread;
    return [
      ...nodeTelemetryPaths(this.#node),
      versionHistoryPath(cache),
      ...counterPaths(),
      ...activityPaths(),
    ];
  }

  accessOf(access: OpenAccess, paths: DeclaredPaths): ListenerAccess {
    return new ListenerAccess({ access, paths, telemetry: this.#node, inFlight: this.instruments.inFlight });
  }

  /** Shows when the certificates of listeners expire, on the first thread only. */
  showListeners(listeners: Listeners): void {
    const { data, instruments } = this.#options;
    if (data.index !== 0) return;
    this.#listeners = listeners;
    instruments.meter.gauges(() =>
      Array.from(listeners.certificates, ([listener, { endMs }]) =>
        gauge("coffer.listener_certificate_end_time_seconds", endMs / 1000, { listener }),
      ),
    );
  }

  /** This thread's part of a scrape. @param refreshing other work that its gauges wait for */
  async read(refreshing?: Promise<void>): Promise<Reading> {
    await Promise.all([refreshing, this.#figures?.jobs.refresh(), this.#figures?.scan.beforeScrape()]);
    return this.instruments.meter.read();
  }

  describeInFlight(): JsonObject {
    return this.instruments.inFlight.describe();
  }

  /** When certificates of listeners and issuers expire, by what they are for: Unix time in milliseconds. */
  async certificateEnds(): Promise<Readonly<Record<string, number>>> {
    const { issuers } = await this.scanMounts();
    return Object.fromEntries([
      ...Array.from(this.listenerCertificates, ([address, { endMs }]) => [`the listener ${address}`, endMs]),
      ...issuers.map(({ issuer, mount, endMs }) => [`the issuer ${issuer} of ${mount}`, endMs]),
    ]);
  }

  /** By listener address, on the first thread. */
  get listenerCertificates(): Listeners["certificates"] {
    return this.#listeners?.certificates ?? new Map();
  }

  /** On the first thread. */
  async scanMounts(): Promise<{ issuers: StoredFacts["issuers"]; revocation: OldestRevocation }> {
    const { certificates, overdue, scan } = this.#figures ?? {};
    await scan?.run();
    return { issuers: certificates?.issuers ?? [], revocation: overdue?.oldest ?? { lateMs: 0 } };
  }

  /** The earliest `expires_at` of KV mounts, as Unix time in seconds. */
  async secretExpiries(): Promise<Readonly<Record<string, number>>> {
    return Object.fromEntries((await this.#figures?.secrets.read()) ?? []);
  }

  /** The response of sys/config/state/sanitized. */
  get configuration(): JsonObject {
    return this.#configuration;
  }

  /** SIGHUP. */
  reload(configuration: JsonObject): void {
    this.#configuration = configuration;
  }

  /** Closes endless responses, such as sys/monitor, when the node stops. */
  endStreams(): void {
    this.#monitors.close();
  }

  close(): void {
    this.endStreams();
    this.clients.close();
    this.instruments.meter.close();
  }

  /** Gauges of the node as a whole, which only the first thread shows. */
  #showNode(): NodeFigures {
    const { data, thread, instruments, audit, verifier } = this.#options;
    const mounts = new MountFigures(thread);
    const jobs = new JobFigures(thread.store);
    const local = {
      ...thread,
      wallMs: () => thread.clock.wallMs(),
      logger: thread.logger.named("usage"),
      maxSeries: data.telemetry.maximumGaugeCardinality,
    };
    const [certificates, secrets] = [new CertificateFigures(local), new SecretExpiryFigures(local)];
    const { maximumGaugeCardinality: maxSeries, labelsLeaseNamespaces } = data.telemetry;
    instruments.meter.gauges(() => [gauge("coffer.raft_forged_members", verifier.forgeries)]);
    instruments.meter.gauges(() =>
      thread.barrier.isSealed
        ? []
        : [gauge("coffer.audit_devices", audit.deviceCount), ...audit.logs.flatMap(auditVolumeGauges)],
    );
    instruments.meter.gauges(() => mountGauges(mounts.latest));
    instruments.meter.gauges(() => jobGauges(jobs.latest));
    instruments.meter.gauges(() => [...certificates.gauges, ...secrets.gauges]);
    instruments.meter.gauges(() => {
      const { latest } = this.tasks;
      const nowMs = thread.monotonicMs();
      return latest ? usageGauges(latest, { nowMs, maxSeries, labelsLeaseNamespaces }) : [];
    });
    const overdue = new OverdueLeases(thread);
    const passwords = new PreviousPasswords(thread);
    instruments.meter.gauges(() => [...overdue.gauges, ...passwords.gauges]);
    // Counting comes first, since it loads the mount table into the cache in time slices.
    const scan = new MountScan({ ...local, figures: [mounts, certificates, secrets, overdue, passwords] });
    return { scan, overdue, jobs, certificates, secrets };
  }

  #makeNodeTelemetry(levels: LogLevels): NodeTelemetry {
    const { data, main, thread } = this.#options;
    const { telemetry } = data;
    const cluster = new ClusterName(thread, data.clusterName);
    return new NodeTelemetry({
      main,
      clock: thread.clock,
      levels,
      monitors: this.#monitors,
      dataDirectory: data.dataDirectory,
      clusterName: () => cluster.current,
      configuration: () => this.#configuration,
      nodeFigures: () => this.#options.figures.everywhere(),
      responses: {
        prefix: telemetry.prefix,
        host: telemetry.labelsHost ? data.hostName : undefined,
        servesByDefault: telemetry.servesByDefault,
        filters: telemetry.filters,
        isTextEnabled: telemetry.prometheusRetentionMs > 0,
      },
    });
  }
}
