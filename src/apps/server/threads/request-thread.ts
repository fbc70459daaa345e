// Entry point of a request thread: HTTP, core and engines. All request threads share the listening ports.

import { once } from "node:events";
import { flushCompileCache } from "node:module";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import { openCredentials } from "#cluster/membership/network/node-credentials.ts";
import { snapshotFileService } from "#cluster/membership/network/snapshot-files.ts";
import { CORS_KEY, corsRecord, corsRulesOf } from "#core/configuration/cors.ts";
import { CurrentSetting } from "#core/configuration/current-setting.ts";
import { UI_HEADERS_KEY, uiHeadersRecord } from "#core/configuration/ui-headers.ts";
import { blameCurrentWork } from "#core/jobs/running-work.ts";
import { assert } from "#lib/base/assert.ts";
import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { BLOCK_CACHE_BYTES, LevelStore } from "#storage/level/level-store.ts";
import { ReplaceableStore } from "#storage/replaceable-store.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { GrowthMethods, MainMethods, RequestMethods } from "../links/main-messages.ts";
import { RequestProposals } from "../links/proposal-channel.ts";
import { Rpc } from "../links/rpc.ts";
import { openLog } from "../logging/start-logging.ts";
import { cacheBytesOf } from "../main/resource-plan.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import { takeProfile } from "../observability/profiling/take-profile.ts";
import { ClusterEndpoint } from "../request/cluster-endpoint.ts";
import { catchUpWithLeader } from "../request/forwarding/local-requests.ts";
import { ListenerSet } from "../request/listener-set.ts";
import { RequestServer } from "../request/request-server.ts";
import { createThreadCore } from "../request/thread-core.ts";
import { WebUi } from "../request/web-ui.ts";
import { systemClock } from "../system-clock.ts";
import { collectWhenIdle } from "./idle-collection.ts";
import { watchDemand } from "./thread-demand.ts";
import { failureOf, haltThread } from "./thread-failure.ts";
import { reportLiveness } from "./thread-liveness.ts";

rejectCodeFromStrings();
const data = workerData as RequestThreadData;
const { memory, ports } = data;
const logger = openLog(data.log, memory);
parentPort?.postMessage("loaded");
// The main thread says when the state can be opened.
await once(parentPort as MessagePort, "message");
const store = new ReplaceableStore(
  await LevelStore.openNodeState(stateDirectory(data.dataDirectory), BLOCK_CACHE_BYTES, memory.state),
);
const status = new NodeStatus(memory.status);
const consensus = new RequestProposals({ port: ports.consensus, status, maxEntryBytes: data.maxEntryBytes });

let stopDemandWatch: (() => void) | undefined;
const methods: RequestMethods = {
  sealed: () => server.forget(),
  inheritance: () => ({ servedTls: listeners.servedTls, confirmations: core.confirmed.history }),
  inherit: ({ servedTls, confirmations }) => {
    listeners.inherit(servedTls);
    core.confirmed.inherit(confirmations);
    return peers.fetchView();
  },
  rebalance: () => {
    listeners.rebalance();
    server.ofMembers.streams.rebalance();
  },
  threadsChanged: ({ running }) => {
    core.thread.cache.resize(cacheBytesOf(data.plan, running));
    core.slotShares.threadsChanged(running);
    stopDemandWatch?.();
    if (running === data.plan.requestThreads) return;
    stopDemandWatch = watchDemand({
      queues: server.admission,
      pendingForwards: () => server.queues.forwarded,
      connectionsPerThread: () => data.openConnections.reduce((sum, open) => sum + open, 0) / running,
      onDemand: () => void main.call("needThreads", { running }).catch(() => {}),
    });
  },
  listen: async () => {
    const { streams, methods } = server.ofMembers;
    await peers.listen([streams, methods, snapshotFileService(core.places.filesOf(core.places.self))]);
    return listeners.listen();
  },
  commitInit: (made) => core.node.commitInit(made),
  commitSealed: (proposal) => core.node.commitSealed(proposal),
  storeSiteRootKey: (made) => server.storeSiteRootKey(made),
  reload: ({ listeners: configs, requestsLevel, configuration, audit }) => {
    server.reload(configs, audit);
    core.telemetry.reload(configuration);
    return listeners.reload(configs, requestsLevel);
  },
  credentialsChanged: async () => {
    peers.setCredentials(await openCredentials(data.dataDirectory, data.record.nodeId));
    core.links.renewLinks();
  },
  readMeter: () => core.telemetry.read(server.conditions?.beforeScrape()),
  readConditions: (scope) => {
    assert(server.conditions !== undefined, "only the first request thread is asked for conditions");
    return server.conditions.read(scope);
  },
  describeInFlight: () => core.telemetry.describeInFlight(),
  takeProfile,
  closeHandoverGate: () => core.parts.pipeline.handover.close(),
  openHandoverGate: () => core.parts.pipeline.handover.open(),
  drain: async ({ deadlineMs }) => {
    server.endStreams();
    await Promise.all([
      listeners.close(deadlineMs),
      server.closeKmip(),
      server.ofMembers.streams.leave(deadlineMs),
    ]);
    await peers.close();
    await server.close();
    await store.current.close();
  },
};
const credentials = await openCredentials(data.dataDirectory, data.record.nodeId);
// Nothing is awaited from here on: calls may already be queued, and need all of the following.
const main = new Rpc<MainMethods & GrowthMethods>(ports.main, methods);
const peers = new ClusterEndpoint({
  data,
  port: ports.cluster,
  store,
  credentials,
  rejected: (rejection) => void main.call("nodeRejected", rejection).catch(() => {}),
});
const core = createThreadCore({ data, store, consensus, logger, clock: systemClock, main, peers });
const server = new RequestServer(core, { data, peers });
const cors = new CurrentSetting(core.thread, corsRecord, CORS_KEY);
const pageHeaders = new CurrentSetting(core.thread, uiHeadersRecord, UI_HEADERS_KEY);
const webPage =
  data.webPage &&
  new WebUi({
    ...data.webPage,
    apiAddress: data.facts.apiAddress,
    members: () => core.verifier.addresses,
    addedHeaders: () => pageHeaders.value ?? {},
  });
const listeners = new ListenerSet({
  listeners: data.listeners,
  startTls: data.startTls,
  servesSockets: data.index === 0,
  maxConnections: data.plan.maxConnections * data.plan.requestThreads,
  openConnections: data.openConnections,
  logger: logger.named("http"),
  nodeHeaders: data.nodeHeaders,
  requestsLevel: data.requestsLevel,
  telemetry: core.telemetry,
  handler: server.handler,
  responses: core.responses,
  paths: core.parts.paths,
  admission: server.admission,
  largeBodies: server.largeBodies,
  crossOrigin: (origin) => webPage?.crossOriginFor(origin) ?? (cors.value && corsRulesOf(cors.value)),
  refreshCrossOrigin: () => catchUpWithLeader(core.thread),
  webPage,
});
core.telemetry.showListeners(listeners);
reportLiveness(memory.liveness, data.index);
process.on("uncaughtException", (error) => {
  if (data.index === 0) blameCurrentWork(memory.runningWork);
  haltThread(failureOf(error));
});
collectWhenIdle();
parentPort?.postMessage("ready");
// Stores the compiled code for the next start now, since a killed process would not.
flushCompileCache();
