// Starts the parts of a server in the order of their dependencies.

import { setTimeout as delay } from "node:timers/promises";
import type { JoinTarget } from "#cluster/membership/joining/join-target.ts";
import { RejectionLog } from "#cluster/membership/network/rejection-log.ts";
import { currentPlace, isElsewhere, recordedPlace, recordPlace } from "#cluster/membership/node-place.ts";
import { OwnIdentity } from "#cluster/membership/own-identity.ts";
import { nodeFiles } from "#config/files/file-access.ts";
import type { DeviceRequest } from "#core/audit/device-record.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import { LoginFailures } from "#core/lockout/login-failures.ts";
import { SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import { isSelfInitPending } from "#core/sealing/self-init-record.ts";
import type { HostPort } from "#lib/address/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import { COFFER_COMMIT } from "#lib/base/version.ts";
import { removeStaleSocket } from "#lib/http/unix-socket.ts";
import { gauge } from "#lib/metrics/reading.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { ReplaceableStore } from "#storage/replaceable-store.ts";
import { logTimeNow } from "#storage/shared/log-time.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { DiskWatch } from "../disk/disk-watch.ts";
import { watchForEmptying } from "../disk/emptied-directory.ts";
import { checkIdentityFiles } from "../disk/identity-files.ts";
import { readStartTls } from "../listener-certificates/served-listener.ts";
import { MeteredSealManager } from "../observability/metrics/seal.ts";
import {
  MainObservability,
  type MainObservabilityOptions,
} from "../observability/threads/main-observability.ts";
import { sizeReader } from "../registration/stateful-set.ts";
import { SelfInitializer } from "../self-init/self-initializer.ts";
import { ServedCluster, type ServedClusterOptions } from "../self-init/served-cluster.ts";
import { pause, systemClock } from "../system-clock.ts";
import { failureOf } from "../threads/thread-failure.ts";
import { hsmCaller } from "../token-modules.ts";
import { limitClientChains } from "./client-chains.ts";
import { FirstRecords } from "./cluster/first-records.ts";
import { retryTargets } from "./cluster/join-targets.ts";
import { NodeCluster, openStateStore } from "./cluster/node-cluster.ts";
import { NodeJoining } from "./cluster/node-joining.ts";
import { CrashAnnouncer } from "./crash-announcer.ts";
import { createQuorum, mainMethods } from "./main-methods.ts";
import { NodeSeal } from "./node-seal.ts";
import { auditSettings, declaredSchedules, reportAuditProblems } from "./node-settings.ts";
import { NodeThreads, type NodeThreadsOptions } from "./node-threads.ts";
import type { OpenedSeals } from "./open-seals.ts";
import { assertPortsFree } from "./process.ts";
import { logPlan } from "./resource-plan.ts";
import { prepareCertificates, RunningServer, type ServerParts } from "./running-server.ts";
import type { RequestThreadInput } from "./thread-data.ts";

const CLEANUP_MS = 5000;

export interface StartOptions
  extends Omit<RequestThreadInput, "identity" | "startTls" | "declaredSchedules"> {
  /** Opens the configured seals that unseal automatically. @throws when one cannot be opened */
  readonly openSeals: (logger: Logger) => Promise<OpenedSeals>;
  /** What earlier processes have left outside the storage. */
  readonly earlier: Pick<ServedClusterOptions, "path" | "release" | "hasSavedConfig">;
  /** A thread failed: reports the reason, stops the others with `abandon`, and exits the process. */
  readonly fail: (reason: string, abandon: () => Promise<void>) => void;
  readonly logger: Logger;
}

/** Starts all threads and listens. @throws when a port is in use or the data cannot be opened */
export async function startServer(
  options: StartOptions & { reportFailure(error: unknown): void },
): Promise<RunningServer> {
  const { config, settings, memory, logger } = options;
  const { dataDirectory } = settings;
  logPlan(settings.plan, logger);
  const targets = retryTargets(config.storage);
  const addresses = await prepareListeners(options);
  const status = new NodeStatus(memory.status);
  const disk = await watchDisk(options, status);
  checkIdentityFiles(dataDirectory, logger);
  const identity = await OwnIdentity.open(settings);
  noteIdentity(options, identity, status);
  const seals = await options.openSeals(logger);
  // Rejects invalid blocks before any thread starts.
  const { declared: auditDevices } = auditSettings(config);
  reportAuditProblems(config, logger);
  await prepareCertificates(config, dataDirectory, logger);
  const startTls = readStartTls(config.listeners, dataDirectory);
  const loginFailures = new LoginFailures(() => systemClock.monotonicMs());
  let store: OpenedState["store"] | undefined;
  const observability = createObservability(options, identity.record.nodeId, {
    lockedUsers: () => loginFailures.locked().reduce((sum, { names }) => sum + names.length, 0),
    isSelfInitPending: () => store !== undefined && isSelfInitPending(store),
  });
  observability.meter.gauges(() => [gauge("coffer.config_fallback", status.get("usesSavedConfig"))]);
  const { threads, fail, crash, announcer } = await startThreads({
    ...options,
    identity,
    startTls,
    observability,
  });
  try {
    store = await threads.openState(() => openStateStore(dataDirectory, memory.state));
    const opened = { identity, status, seals, auditDevices, threads, store, observability, fail, announcer };
    const created = createParts(options, opened, readServedCluster(options, opened));
    const initializers = createInitializers(options, opened, { ...created, targets });
    const parts = { dataDirectory, memory, disk, threads, observability, ...initializers, ...created };
    const directoryWatch = config.storage.path ? watchForEmptying(dataDirectory, fail) : undefined;
    const server = new RunningServer({ ...parts, directoryWatch }, config.kmsLibraries);
    await threads.serve({
      addresses,
      methods: mainMethods(parts, {
        loginFailures,
        observability,
        rejections: rejectionLog(logger),
        callHsm: hsmCaller(() => server),
        stepDown: ({ to }) => server.stepDown(to),
      }),
      beforeListening: async () => {
        if (!identity.isRemoved) await parts.seal.begin(parts.sealManager);
      },
    });
    process.on("uncaughtException", (error) => crash(failureOf(error).stack ?? String(error), false));
    if (!identity.isRemoved) beginMembership(parts, targets, announcer);
    return server;
  } catch (error) {
    // First, because Node can abort while it terminates a thread that is reading HTTP/2 frames.
    options.reportFailure(error);
    await abandonStart(threads);
    throw error;
  }
}

function noteIdentity(
  { config, settings, logger }: StartOptions,
  identity: OwnIdentity,
  status: NodeStatus,
): void {
  if (identity.isRemoved) status.set("removed", 1);
  if (config.storage.path === undefined || config.storage.sharedStore !== undefined) return;
  const { dataDirectory, addresses } = settings;
  const [before, now] = [recordedPlace(dataDirectory), currentPlace(dataDirectory, addresses.clusterAddr)];
  if (identity.record.cluster && before && isElsewhere(before, now)) {
    logger.info("this node's data last ran at another place", {
      before: JSON.stringify(before),
      now: JSON.stringify(now),
    });
    status.set("moved", 1);
    return;
  }
  try {
    recordPlace(dataDirectory, now);
  } catch (error) {
    // A node must start on a full disk.
    logger.warn("cannot record this node's place", { error: String(error) });
  }
}

async function startThreads(
  options: StartOptions & Omit<NodeThreadsOptions, "fail" | "crash" | "declaredSchedules">,
): Promise<Pick<OpenedState, "threads" | "fail" | "announcer"> & Pick<NodeThreadsOptions, "crash">> {
  const { settings, identity, memory } = options;
  const announcer = new CrashAnnouncer({
    dataDirectory: settings.dataDirectory,
    record: identity.record,
    memory,
  });
  await announcer.readCredentials();
  const fail = (reason: string): void => options.fail(reason, () => threads.abandon());
  const crash = (reason: string, hasTasks: boolean): void => {
    const announced = announcer.announce(hasTasks);
    options.fail(reason, () => announced.then(() => threads.abandon()));
  };
  const threads = new NodeThreads({
    ...options,
    declaredSchedules: declaredSchedules(options.config),
    fail,
    crash,
  });
  return { threads, fail, crash, announcer };
}

function beginMembership(
  { joining, selfInit, cluster, threads }: Pick<ServerParts, "joining" | "selfInit" | "cluster" | "threads">,
  targets: readonly JoinTarget[],
  announcer: CrashAnnouncer,
): void {
  // A member that has lost its data may be about to get it from these addresses.
  if (targets.length === 0) cluster.served.report();
  joining.begin(targets);
  selfInit?.start();
  cluster.membership.rotateCertificate(async () => {
    await Promise.all([threads.credentialsChanged(), announcer.readCredentials()]);
  });
}

/** A cleanup that fails or hangs must not hide why the start failed. */
async function abandonStart(threads: NodeThreads): Promise<void> {
  await Promise.race([threads.abandon().catch(() => {}), delay(CLEANUP_MS, undefined, { ref: false })]);
}

interface OpenedState {
  readonly identity: OwnIdentity;
  readonly status: NodeStatus;
  readonly seals: OpenedSeals;
  readonly auditDevices: readonly DeviceRequest[];
  readonly threads: NodeThreads;
  readonly store: ReplaceableStore<LevelStore>;
  readonly observability: MainObservability;
  readonly fail: (reason: string) => void;
  readonly announcer: CrashAnnouncer;
}

/** The parts that read or change the state. */
function createParts(
  { config, settings, memory, logger }: StartOptions,
  { identity, status, seals, threads, store, observability: { meter }, fail, announcer }: OpenedState,
  served: ServedCluster,
): Pick<ServerParts, "seal" | "quorum" | "sealManager" | "cluster" | "joining"> {
  const commit = (proposal: SealedProposal) => threads.commitSealed(proposal);
  const { site } = settings;
  const seal = new NodeSeal({
    ...seals,
    store,
    memory,
    commit,
    site,
    writeSiteRootKey: (made) => threads.storeSiteRootKey(made),
    meter,
    usesVaultUnits: config.telemetry.usesVaultUnits,
    logger: logger.named("core"),
  });
  const quorum = createQuorum({ memory, store, seal: seal.seal, commit });
  const keys = new KeyMemory(memory.keys);
  const quiesce = () => {
    quorum.forget();
    return threads.forgetKeys();
  };
  const guarding = { store, keys, status, seal: seal.seal, site, migration: seal.migration, quiesce };
  const sealManager = new MeteredSealManager(
    { ...guarding, whyStaySealed: () => served.whyStaySealed, logger: logger.named("core") },
    meter,
  );
  const cluster = new NodeCluster({
    settings,
    identity,
    store,
    storeMemory: memory.state,
    port: threads.clusterPort,
    status,
    seal: () => sealManager.seal(),
    sealIfForeign: () => sealManager.sealIfForeign(),
    unseal: () => seal.unsealAgain(),
    served,
    clusterChanged: (view) => announcer.setView(view),
    fail,
    logger: logger.named("cluster"),
  });
  // The seal's background tasks read the store, which closes with the cluster.
  threads.closeBeforeState(() => seal.close().finally(() => cluster.close()));
  const joining = new NodeJoining({
    sealType: config.seal.type,
    seal: seal.seal,
    site,
    sealManager,
    cluster,
    status,
    logger: logger.named("join"),
  });
  return { seal, quorum, sealManager, cluster, joining };
}

function readServedCluster(
  { config, earlier, logger }: StartOptions,
  { identity, store, status }: OpenedState,
): ServedCluster {
  const isShared = config.storage.sharedStore !== undefined;
  // Storage in memory is empty at every start.
  const path = isShared || config.storage.path ? earlier.path : undefined;
  return new ServedCluster({
    path,
    // Raft nodes ask each other, and the record would outlive the volumes that hold their cluster.
    release: isShared ? earlier.release : undefined,
    hasSavedConfig: earlier.hasSavedConfig,
    isShared,
    hasState: () => store.get(SEAL_CONFIG_KEY) !== undefined,
    createdId: () => identity.record.cluster?.clusterId,
    noteUnwritten: (count) => status.set("unwrittenRecords", count),
    pause,
    logger,
  });
}

/** The parts that create a cluster. */
function createInitializers(
  options: StartOptions,
  opened: OpenedState,
  {
    seal,
    sealManager,
    cluster,
    targets,
  }: Pick<ServerParts, "seal" | "sealManager" | "cluster"> & { targets: readonly JoinTarget[] },
): Pick<ServerParts, "firstRecords" | "selfInit"> {
  const firstRecords = new FirstRecords({
    membership: cluster.membership,
    sealManager,
    seal: seal.seal,
    clusterName: options.config.node.clusterName,
    auditDevices: opened.auditDevices,
    logTimeMs: () => logTimeNow(opened.status, systemClock),
    logger: options.logger,
  });
  return {
    firstRecords,
    selfInit: createSelfInit(options, opened, { firstRecords, targets, served: cluster.served }),
  };
}

function createSelfInit(
  { config, settings, earlier, logger }: StartOptions,
  { identity, store, threads }: OpenedState,
  {
    firstRecords,
    targets,
    served,
  }: { firstRecords: FirstRecords; targets: readonly JoinTarget[]; served: ServedCluster },
): SelfInitializer | undefined {
  if (!config.selfInit || config.selfInit.isDev || config.storage.cluster?.joinsAsNonVoter) return undefined;
  return new SelfInitializer({
    declared: config.selfInit,
    // Without the release's record, empty external storage may as well be a misspelled table.
    awaitsRequest: config.storage.sharedStore !== undefined && earlier.release === undefined,
    peers: targets,
    readSize: config.storage.sharedStore ? undefined : sizeReader(config.serviceRegistration),
    identity,
    site: settings.site,
    store,
    served,
    inputs: { environment: process.env, files: nodeFiles },
    initialize: async (request) => threads.commitInit(await firstRecords.prepare(request, { selfInit: {} })),
    logger: logger.named("self-init"),
  });
}

function watchDisk({ config, settings, logger }: StartOptions, status: NodeStatus): Promise<DiskWatch> {
  const { storage } = config;
  return DiskWatch.begin({
    dataDirectory: settings.dataDirectory,
    reserveBytes: storage.diskReserveBytes,
    holdsFile: storage.path !== undefined,
    status,
    logger: logger.named("disk"),
  });
}

function createObservability(
  { config, settings, memory, logger }: StartOptions,
  nodeId: string,
  readings: Pick<MainObservabilityOptions, "lockedUsers" | "isSelfInitPending">,
): MainObservability {
  const { cofferVersion, vaultVersion } = settings.facts;
  return new MainObservability({
    memory,
    clock: systemClock,
    logger: logger.named("metrics"),
    dataDirectory: settings.dataDirectory,
    nodeId,
    versions: { coffer: cofferVersion, commit: COFFER_COMMIT, vault: vaultVersion },
    maxMounts: config.telemetry.maximumGaugeCardinality,
    ...readings,
  });
}

function rejectionLog(logger: Logger): RejectionLog {
  const forwarding = logger.named("forwarding");
  return new RejectionLog(
    (rejection) => forwarding.warn("rejected a connection from another node", { ...rejection }),
    () => systemClock.monotonicMs(),
  );
}

/** @returns the addresses that the request threads share. @throws Error if an address is in use */
async function prepareListeners({ config, settings, logger }: StartOptions): Promise<HostPort[]> {
  const { isClustered, listen, listenForwarding } = settings.addresses;
  const api = config.listeners.filter(({ socket }) => !socket).map(({ address }) => address);
  await assertPortsFree(isClustered ? [...api, listen, listenForwarding] : api);
  for (const { socket } of config.listeners) if (socket) await removeStaleSocket(socket.socketPath);
  if ((config.node.requestThreads ?? 1) > settings.plan.requestThreads)
    logger.warn("request_threads is ignored: on this system, only one thread can listen on a port");
  if (!limitClientChains())
    logger.warn("this build of Node.js cannot limit the depth of client certificate chains");
  return isClustered ? [...api, listenForwarding] : api;
}
