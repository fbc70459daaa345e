// Builds the core of one request thread, from the bottom up.

import { ArchiveDelivery } from "#backup/archive-delivery.ts";
import { loadedPaths } from "#backup/loaded/loaded-paths.ts";
import { LoadedSnapshots } from "#backup/loaded/loaded-snapshots.ts";
import type { SnapshotPlaces } from "#backup/schedule/cluster-snapshots.ts";
import { scheduledSnapshots } from "#backup/schedule/open-storage.ts";
import { schedulePaths } from "#backup/schedule/schedule-paths.ts";
import { snapshotFilePaths } from "#backup/schedule/snapshot-file-paths.ts";
import { SnapshotService } from "#backup/snapshot-service.ts";
import { Failover } from "#cluster/membership/lineage/failover.ts";
import { snapshotPaths } from "#cluster/membership/paths/snapshot-paths.ts";
import type { EffectsOwner } from "#core/effects/effects-owner.ts";
import type { FailureCounters } from "#core/lockout/failure-counters.ts";
import type { CallHsm } from "#core/managed-keys/managed-keys.ts";
import {
  type CoreResources,
  createCoreResources,
  type ThreadDependencies,
} from "#core/pipeline/core-resources.ts";
import { isPaused } from "#core/state/pause-record.ts";
import { LastUses } from "#core/tokens/last-uses.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { STARTS_PER_TURN } from "#lib/queues/admission-queue.ts";
import { HandlerQueue } from "#lib/queues/handler-queue.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import { alignedDelayMs } from "#raft/grpc/aligned-interval.ts";
import { KeyWorkQueue } from "#sdk/framework/key-work-queue.ts";
import { PasswordQueue } from "#sdk/framework/password-queue.ts";
import type { KeyWork, PasswordHasher } from "#sdk/logical/mount-context.ts";
import type { Consensus } from "#storage/consensus.ts";
import type { KvStore } from "#storage/kv-store.ts";
import { importPaths } from "#vault-import/import-paths.ts";
import { cleanUpOnRelease } from "#vault-import/release-cleanup.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import { openSeal } from "../main/open-seals.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import { RequestInstruments } from "../observability/threads/request-instruments.ts";
import { RequestTelemetry } from "../observability/threads/request-telemetry.ts";
import { pauseWith } from "../system-clock.ts";
import { SlotShares } from "../threads/slot-shares.ts";
import { waitsForThreadSlots } from "../threads/thread-demand.ts";
import { ActivitySearch } from "./activity-search.ts";
import { assemble } from "./assemble.ts";
import { createAuditBroker } from "./audit.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import { ClusterFigures } from "./cluster-figures.ts";
import { ClusterConditions } from "./conditions/cluster-conditions.ts";
import { ResponseWatch } from "./conditions/response-watch.ts";
import { createCrashGuard } from "./crash-guard-wiring.ts";
import { confirmedStateOf } from "./forwarding/confirmed-state.ts";
import { MemberLinks } from "./forwarding/member-links.ts";
import { KeyThreads } from "./key-threads.ts";
import { SiteSteps } from "./members/failover-steps.ts";
import { createMembership } from "./membership-parts.ts";
import { mountCode } from "./mount-code.ts";
import { serverCloudAccess } from "./own-cloud-identity.ts";
import { PluginLink } from "./plugins/plugin-link.ts";
import { RemoteNode } from "./remote-node.ts";
import type { AssembleOptions, ServerServices } from "./server-services.ts";
import { snapshotPlaces } from "./snapshot-places.ts";

interface SharedWorkers {
  passwords: PasswordHasher;
  keyWork: KeyWork;
  loginFailures: FailureCounters;
  callHsm: CallHsm;
}

/** Shared by all request threads: slots for password hashes and private keys, and failed login counts. */
function sharedWorkers(
  main: Rpc<MainMethods>,
  keyThreads: KeyThreads,
  { memory, plan, index }: RequestThreadData,
  host: QueueHost,
): SharedWorkers {
  const loginFailures: FailureCounters = {
    isLocked: (login) => main.call("isLoginLocked", login),
    failed: (login) => main.call("loginFailed", login),
    succeeded: (login) => main.call("loginSucceeded", login),
    unlock: (login) => main.call("unlockLogin", login),
    locked: () => main.call("lockedLogins"),
  };
  // A library serves one call at a time, so a few are enough to keep it busy.
  const hsm = new HandlerQueue(host, "hsm", STARTS_PER_TURN);
  return {
    passwords: new PasswordQueue({
      host,
      slots: memory.passwordSlots,
      slowSlots: memory.slowPasswordSlots,
      isBcryptPassword: keyThreads.isBcryptPassword,
    }),
    keyWork: new KeyWorkQueue(memory.keyWorkSlots, {
      host,
      keyThreads: index === 0 ? plan.firstKeyThreads : plan.keyThreads,
      generateRsa: keyThreads.generate,
      isBusy: busyWatch(),
    }),
    loginFailures,
    callHsm: (library, question) =>
      hsm.run(() => main.call("callHsm", { library, question }), { server: library }) as Promise<never>,
  };
}

/** Issuing certificates alone takes a tenth of a thread's time; with concurrent reads, more than half. */
const BUSY_SHARE = 0.3;
const LEAST_WINDOW_MS = 50;

/** Reports whether this thread was busy since the last call. */
function busyWatch(): () => boolean {
  let before = performance.eventLoopUtilization();
  let isBusy = false;
  return () => {
    const now = performance.eventLoopUtilization();
    const { active, idle, utilization } = performance.eventLoopUtilization(now, before);
    if (active + idle < LEAST_WINDOW_MS) return isBusy;
    before = now;
    isBusy = utilization > BUSY_SHARE;
    return isBusy;
  };
}

export interface ThreadCoreOptions {
  readonly data: RequestThreadData;
  readonly store: KvStore;
  readonly consensus: Consensus;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly main: Rpc<MainMethods>;
  readonly peers: ClusterEndpoint;
}

export type ThreadCore = ReturnType<typeof createThreadCore>;

export function createThreadCore(options: ThreadCoreOptions) {
  const { data, main, peers } = options;
  const { members } = peers;

  // Storage, barrier, cache, and the way to commit.
  const keyThreads = new KeyThreads();
  const instruments = new RequestInstruments(options);
  const { admission } = instruments;
  const hasWaiters = (): boolean => waitsForThreadSlots(admission);
  const slotShares = new SlotShares({ plan: data.plan, threadIndex: data.index, hasWaiters });
  const dependencies = dependenciesOf(options, keyThreads, admission, slotShares);
  const thread = createCoreResources(instruments.measuring(dependencies));

  // Cluster membership.
  const { verifier, membership } = createMembership(thread, options);
  const links = new MemberLinks({ data, thread, peers, verifier, meter: instruments.forwards });
  const siteSteps = new SiteSteps({ thread, main, peers, links });
  const failover = new Failover({ data, thread, cluster: peers, verifier, steps: siteSteps });
  const audit = createAuditBroker(thread, data, instruments.audit);
  const confirmed = confirmedStateOf(thread, data, { audit, links });
  const node = new RemoteNode({ data, thread, audit, main, members, verifier, links, confirmed });

  /** Changed by SIGHUP. */
  const auditRules = { ...data.audit };
  const activity = new ActivitySearch({ data, peers, links, audit, keyThreads });
  const figures = new ClusterFigures({ main, peers, links });
  const telemetry = new RequestTelemetry({ data, main, thread, instruments, audit, verifier, figures });
  const conditions = new ClusterConditions({ thread, main, membership, links });
  const lastUses = new LastUses(thread);

  const plugins = new PluginLink(data);
  const effectsOwner = (): EffectsOwner => parts.effectServices.effectsOwner;
  const delivery = new ArchiveDelivery({ data, thread, members, calls: links.calls });
  const snapshots = new SnapshotService({ data, thread, peers, verifier, delivery, effectsOwner });
  const ofCluster = { node, members, membership, failover, conditions };
  const own = { ...ofCluster, thread, audit, auditRules, activity, telemetry, lastUses, plugins };
  const { parts, loaded, places } = withArchives(data, { snapshots, peers, delivery }, { data, ...own });
  return {
    ...own,
    admission,
    slotShares,
    parts,
    loaded,
    places,
    responses: new ResponseWatch(thread, main, parts.pipeline),
    ...createCrashGuard({ thread, data, peers, conditions }),
    keyThreads,
    verifier,
    links,
    confirmed,
    siteSteps,
    figures,
    snapshots,
    delivery,
  };
}

/** Adds the archive paths. Imports and loaded snapshots get separate cores. */
function withArchives(
  { index, dataDirectory, maxEntryBytes, record, declaredSchedules }: RequestThreadData,
  {
    snapshots,
    peers,
    delivery,
  }: { snapshots: SnapshotService; peers: ClusterEndpoint; delivery: ArchiveDelivery },
  options: Omit<AssembleOptions, "archivePaths">,
): { readonly parts: ServerServices; readonly loaded: LoadedSnapshots; readonly places: SnapshotPlaces } {
  const { thread, members } = options;
  const archives = {
    thread,
    index,
    dataDirectory,
    maxEntryBytes,
    record,
    assemble: (staged: CoreResources) =>
      assemble({ ...options, thread: staged, archivePaths: [], isAudited: false }),
  };
  const imports = async () => {
    const { ImportService } = await import("#vault-import/import-service.ts");
    return new ImportService({
      ...archives,
      peers,
      delivery,
      mounts: parts.mounts,
      openSeal: (named) => openSeal(named, thread.logger),
    });
  };
  const loaded = new LoadedSnapshots({
    ...archives,
    requireFreePorts: async (snapshot, entry) =>
      (await mountCode.kmip()).requireFreePorts(
        { thread, mounts: parts.mounts, namespacePorts: options.data.kmipNamespacePorts },
        snapshot,
        entry,
      ),
    live: () => parts,
  });
  const clusterId = () => members.ids?.clusterId;
  const scheduled = scheduledSnapshots(dataDirectory, serverCloudAccess());
  const places = snapshotPlaces(thread, peers, { self: record.nodeId, scheduled });
  const whyStopped = () =>
    isPaused(thread) ? "background work is paused" : parts.effectServices.effectsOwner.copyReason();
  const archivePaths = [
    ...snapshotPaths(snapshots),
    ...schedulePaths(dataDirectory, loaded, declaredSchedules),
    ...snapshotFilePaths(places, whyStopped),
    ...loadedPaths({ loaded, clusterId, scheduled }),
    ...importPaths(imports),
  ];
  const parts: ServerServices = assemble({ ...options, archivePaths, loadedSnapshots: loaded });
  cleanUpOnRelease(archives, parts);
  return { parts, loaded, places };
}

function dependenciesOf(
  { data, main, store, consensus, logger, clock, peers }: ThreadCoreOptions,
  keyThreads: KeyThreads,
  host: QueueHost,
  slotShares: SlotShares,
): ThreadDependencies {
  return {
    store,
    consensus,
    logger,
    clock,
    pause,
    memory: data.memory,
    lockouts: data.lockouts,
    systemLimits: data.systemLimits,
    origin: data.origin,
    cacheBytes: data.plan.cacheBytes,
    outbound: { host, maxCalls: () => data.plan.outboundCalls * slotShares.count },
    ...sharedWorkers(main, keyThreads, data, host),
    recordDamaged: (key) => peers.state.checkRecord(key),
    rootKeyLost: () => void main.call("rootKeyLost").catch(() => {}),
  };
}

/** Aligned, so that the thread wakes up once for all waiting tasks. */
const pause: Pause = pauseWith((done, ms) => setTimeout(done, alignedDelayMs(ms)));
