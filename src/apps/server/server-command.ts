// The `server` command: reads the configuration, starts the node, and runs until a signal stops it.

import { type LoadedConfig, loadConfigHere } from "#config/load-config.ts";
import { sanitizedConfig } from "#config/sanitized.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import { isSelfInitPending } from "#core/sealing/self-init-record.ts";
import { ServiceManager } from "#integrations/systemd/service-manager.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VAULT_VERSION } from "#lib/base/version.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import { thisMachine } from "#lib/process/machine.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { type DataDirectory, prepareDataDirectory, startFailure } from "./disk/data-directory.ts";
import { ConfigFallback } from "./fallback/config-fallback.ts";
import { watchFiles } from "./fallback/watch-files.ts";
import { type RunningLog, startLogging } from "./logging/start-logging.ts";
import { DevMode } from "./main/dev-mode.ts";
import { nodeSettings } from "./main/node-settings.ts";
import { openSeals } from "./main/open-seals.ts";
import { exitNow, writePidFile } from "./main/process.ts";
import { Reloader } from "./main/reload.ts";
import type { RunningServer } from "./main/running-server.ts";
import { banner, reportProblems, reportStart, type StartReportOptions } from "./main/start-report.ts";
import { startServer } from "./main/start-server.ts";
import { stopInTime } from "./main/stop-in-time.ts";
import { whyUnsafe } from "./main/unsafe-installation.ts";
import { beginConsulRegistration } from "./registration/consul-registration.ts";
import { beginRegistration } from "./registration/kubernetes-registration.ts";
import { podDeparture } from "./registration/pod-departure.ts";
import type { PodState } from "./registration/pod-labels.ts";
import { releaseRecord } from "./self-init/release-record.ts";
import { servedClusterPath } from "./self-init/served-cluster.ts";
import { parseServerFlags, type ServerFlags, serverHelp } from "./server-flags.ts";
import { createSharedMemory, type SharedMemory } from "./threads/shared-memory.ts";

const REMOVED = "this node was removed from its cluster: to rejoin, restart it with an empty data directory";

const DRAIN_MS = 10_000;
/** A failed node exits after this time even if a thread hangs. */
const ABANDON_MS = 2000;
/** Snapshot directories that hang can block five threads of libuv's pool, whose default size is four. */
const POOL_THREADS = "8";

/** @returns the exit code */
export async function run(words: readonly string[]): Promise<number> {
  const program = process.env.COFFER_PROGRAM ?? "coffer";
  // LevelDB creates its own files, which only the server's user may read (CVE-2021-38553).
  process.umask(0o077);
  // libuv reads this when the pool is first used.
  process.env.UV_THREADPOOL_SIZE ??= POOL_THREADS;
  let flags: ServerFlags;
  try {
    flags = parseServerFlags(words);
  } catch (error) {
    return reject((error as Error).message);
  }
  if (flags.help) {
    process.stdout.write(serverHelp(program));
    return 0;
  }
  const unsafe = flags.dev || process.env.COFFER_TRIAL === "1" ? undefined : whyUnsafe();
  if (unsafe)
    return reject(
      `Error starting the server: ${unsafe} To try Coffer without real data, set COFFER_TRIAL=1.`,
    );
  const dev = flags.dev ? await DevMode.prepare(flags) : undefined;
  const [devProblem] = dev?.errors ?? [];
  if (devProblem) return reject(formatProblem(devProblem));
  const fallback = new ConfigFallback({
    environment: dev ? {} : process.env,
    load: (tree) => load(flags, dev, false, tree),
    warn: (message) => process.stderr.write(`Warning: ${message}\n`),
  });
  const { loaded } = fallback;
  if (!loaded.config) return reject(loaded.errors[0] ? formatProblem(loaded.errors[0]) : "no configuration");
  return serve({ flags, dev, loaded, config: loaded.config, fallback });
}

interface Started {
  flags: ServerFlags;
  dev: DevMode | undefined;
  loaded: LoadedConfig;
  config: ServerConfig;
  fallback: ConfigFallback;
}

async function serve({ flags, dev, loaded, config, fallback }: Started): Promise<number> {
  const startReloading = awaitHangups();
  let directory: DataDirectory;
  try {
    directory = prepareDataDirectory(config, loaded.tighten);
  } catch (error) {
    return rejectStart((error as Error).message, fallback);
  }
  const settings = nodeSettings(config, await thisMachine(), directory.path);
  const ended = Promise.withResolvers<number>();
  const memory = withReadinessWithheld(createSharedMemory(settings.plan), fallback);
  const failure = failedStart(directory, fallback);
  let log: RunningLog;
  let server: RunningServer;
  let removePidFile: () => void;
  try {
    log = startLogging(memory, config.log);
    report(log.logger, loaded, dev !== undefined);
    server = await startServer({
      settings,
      memory,
      ...configuredParts({ config, loaded, fallback, dev }),
      fail: (reason, abandon) => endFailed(directory, reason, abandon),
      logger: log.logger,
      reportFailure: failure.report,
    });
    removePidFile = writePidFile(config.node.pidFile);
  } catch (error) {
    return failure.end(error);
  }
  const { logger } = log;
  const { kubernetes, consul } = beginRegistrations(server, config, logger.named("registration"));
  const systemd = new ServiceManager({ environment: process.env, logger: logger.named("systemd") });
  const departure = podDeparture(server, { config, dataDirectory: directory.path, logger });
  const stopping = new AbortController();
  const stop = async (): Promise<void> => {
    stopping.abort();
    await kubernetes?.handOver(() => server.handOver());
    const stopped = departure?.around((leave) => server.stop(DRAIN_MS, leave)) ?? server.stop(DRAIN_MS);
    await Promise.all([systemd.stopping(), stopped, kubernetes?.close(), consul?.close()]);
  };
  const abandon = (reason: string): void => endFailed(directory, reason, async () => removePidFile());
  // Registered before any output: a process that reads the banner may stop the server immediately.
  watchSignals({ logger, stop, abandon, ended: ended.resolve });
  startReloading(reloadOf({ flags, dev, loaded, config, fallback, server, log, systemd }));
  process.stdout.write(banner(config, settings));
  void watchFiles(server, fallback, logger, stopping.signal);
  if (server.cluster.membership.isRemoved) logger.error(REMOVED);
  else void reportStart(startReport(server, { config, dev, logger }), stopping.signal);
  void systemd.ready();
  directory.tidy();
  void departure?.deleteFormerData(stopping.signal);
  await Promise.race([dev?.begin(server, config, stopping.signal), ended.promise]);
  const code = await ended.promise.finally(() => stopping.abort());
  removePidFile();
  log.close();
  directory.remove();
  return code;
}

/** Before the listeners open, so that no probe sees a pod ready that should stop its rollout. */
function withReadinessWithheld(memory: SharedMemory, fallback: ConfigFallback): SharedMemory {
  const status = new NodeStatus(memory.status);
  status.set("awaitsFirstAudit", Number(fallback.isEnabled));
  status.set("usesSavedConfig", Number(fallback.reason !== undefined));
  return memory;
}

function configuredParts({
  config,
  loaded,
  fallback,
  dev,
}: Omit<Started, "flags">): Pick<
  Parameters<typeof startServer>[0],
  "config" | "configuration" | "openSeals" | "earlier"
> {
  return {
    config,
    configuration: sanitizedConfig(config, loaded),
    earlier: {
      path: dev ? undefined : servedClusterPath(process.env),
      release: releaseRecord(process.env),
      hasSavedConfig: fallback.wasSaved,
    },
    openSeals: (logger) => openSeals(config, logger),
  };
}

/** Both functions print the cause unless it has been printed, and return the exit code. */
function failedStart(
  directory: DataDirectory,
  fallback: ConfigFallback,
): Record<"report" | "end", (error: unknown) => number> {
  let code: number | undefined;
  const print = (error: unknown): number => {
    code ??= rejectStart(startFailure(error, directory.path), fallback);
    return code;
  };
  const end = (error: unknown): number => {
    directory.remove();
    // Parts that have already started, such as the seal's health check, would keep the process alive.
    setTimeout(() => exitNow(1), ABANDON_MS).unref();
    return print(error);
  };
  return { report: print, end };
}

function rejectStart(reason: string, fallback: ConfigFallback): number {
  fallback.noteFailure(reason);
  return reject(`Error starting the server: ${reason}`);
}

function endFailed(directory: DataDirectory, reason: string, abandon: () => Promise<void>): void {
  process.stderr.write(`coffer: ${reason}\n`);
  directory.remove();
  const exit = (): never => exitNow(1);
  setTimeout(exit, ABANDON_MS);
  abandon().finally(exit);
}

function startReport(
  { sealManager, status, cluster }: RunningServer,
  { config, dev, logger }: Pick<Started, "config" | "dev"> & { logger: Logger },
): StartReportOptions {
  return {
    sealManager,
    status,
    expectsCluster: (config.storage.cluster?.retryJoin ?? []).length > 0 || cluster.served.hasServed,
    isDev: dev !== undefined,
    logger,
    sinceStartMs: () => performance.now(),
  };
}

function beginRegistrations(server: RunningServer, config: ServerConfig, logger: Logger) {
  const state = () => podState(server);
  const { serviceRegistration: settings } = config;
  return {
    kubernetes: beginRegistration({
      settings,
      environment: process.env,
      state,
      version: VAULT_VERSION,
      logger,
    }),
    consul: beginConsulRegistration(config, state, logger),
  };
}

function podState({ status, cluster }: RunningServer): PodState {
  const isPending = isSelfInitPending(cluster.store);
  const isSealed = status.get("unsealed") === 0 || isPending;
  return {
    isSealed,
    isActive: !isSealed && status.isOpenLeader,
    isInitialized: cluster.store.get(SEAL_CONFIG_KEY) !== undefined && !isPending,
  };
}

function load(
  flags: ServerFlags,
  dev: DevMode | undefined,
  reloading: boolean,
  tree?: HclObject,
): LoadedConfig {
  return loadConfigHere({
    paths: flags.config,
    ...(dev && { sources: [dev.source], isDev: true }),
    environment: process.env,
    flags: flags.settings,
    reloading,
    tree,
  });
}

function report(logger: Logger, loaded: LoadedConfig, isDev: boolean): void {
  const { config } = loaded;
  reportProblems(loaded, logger);
  // The output of -dev says this already.
  if (isDev) return;
  if (!config) return;
  const { type, path, cluster, sharedStore } = config.storage;
  if (sharedStore !== undefined) return;
  if (path === undefined) logger.warn(`storage ${type}: all data is lost when this process stops`);
  else if (!cluster) logger.info(`storage ${type}: implemented as storage raft with one voter`);
}

interface SignalInput {
  logger: Logger;
  stop(): Promise<void>;
  abandon(reason: string): void;
  ended(code: number): void;
}

function watchSignals({ logger, stop, abandon, ended }: SignalInput): void {
  let isEnding = false;
  const end = (signal: string): void => {
    if (isEnding) return;
    isEnding = true;
    logger.info("shutting down", { signal });
    void stopInTime(stop, logger, abandon).then(ended);
  };
  process.on("SIGTERM", () => end("SIGTERM"));
  process.on("SIGINT", () => end("SIGINT"));
  // A node of a local cluster exits with its parent, to which it has an IPC channel.
  process.on("disconnect", () => end("disconnect"));
  process.channel?.unref();
  // Without a handler the signal would kill the process. Vault writes its stacks to the log.
  process.on("SIGUSR2", () =>
    logger.warn("stack dumps are not supported: use sys/metrics and sys/in-flight-req"),
  );
}

/** Without a handler SIGHUP would kill a starting server. @returns a function that sets the real handler */
function awaitHangups(): (reload: () => void) => void {
  const { promise, resolve } = Promise.withResolvers<() => void>();
  process.on("SIGHUP", () => void promise.then((reload) => reload()));
  return resolve;
}

interface ReloadInput extends Started {
  server: RunningServer;
  log: RunningLog;
  systemd: ServiceManager;
}

/** @returns what SIGHUP does. Reloads wait for each other, or older settings might be applied last. */
function reloadOf({ systemd, flags, dev, fallback, ...running }: ReloadInput): () => void {
  const reloader = new Reloader({
    ...running,
    load: () => load(flags, dev, true),
    onApplied: (loaded) => {
      fallback.noteReload(loaded);
      running.server.status.set("usesSavedConfig", 0);
      running.server.status.set("hasChangedFiles", 0);
    },
    onPartlyApplied: () => fallback.notePartialReload(),
  });
  const reload = async (): Promise<void> => {
    void systemd.reloading();
    await reloader.reload();
    void systemd.ready();
  };
  let last = Promise.resolve();
  return () => {
    last = last.then(reload);
  };
}

function reject(reason: string): number {
  process.stderr.write(`${reason}\n`);
  return 1;
}
