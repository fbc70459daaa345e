// The background work that only the first request thread of a node does: the tasks of the leader, the
// certificates of listeners, the listeners for KMIP, and joining through a shared store.
import { SnapshotSchedules } from "#backup/schedule/snapshot-schedules.ts";
import { Autopilot } from "#cluster/membership/autopilot/autopilot.ts";
import { admissionTask, StoreApplication } from "#cluster/membership/joining/store-admission.ts";
import { ownRecordTask } from "#cluster/membership/own-record.ts";
import { nodeFiles } from "#config/files/file-access.ts";
import { LeaderTask } from "#core/state/leader-task.ts";
import { isPaused } from "#core/state/pause-record.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import type { WriteAsNode } from "../listener-certificates/issue-certificate.ts";
import { ListenerCertificates } from "../listener-certificates/listener-certificates.ts";
import type { ServedListener } from "../listener-certificates/served-listener.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import { memberGauges } from "../observability/metrics/members.ts";
import { snapshotMeter } from "../observability/metrics/snapshots.ts";
import { sizeReader } from "../registration/stateful-set.ts";
import { DeclaredRequests } from "../self-init/declared-requests.ts";
import { requestSender } from "../self-init/send-request.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import { KmipListeners } from "./kmip/kmip-listeners.ts";
import { type BackgroundTask, LeaderTaskRunner } from "./leader-task-runner.ts";
import { leaderTasks } from "./leader-tasks.ts";
import { admissionOptions } from "./membership-parts.ts";
import { settleMove } from "./moved-node.ts";
import type { NodeRequester } from "./node-requester.ts";
import { NodeVerification } from "./node-verification.ts";
import { serverCloudAccess } from "./own-cloud-identity.ts";
import type { ThreadCore } from "./thread-core.ts";

interface NodeTasksOptions {
  readonly data: RequestThreadData;
  readonly peers: ClusterEndpoint;
  readonly core: ThreadCore;
  readonly askAsNode: NodeRequester;
  readonly writeAsNode: WriteAsNode;
}

export class NodeTasks {
  readonly #options: NodeTasksOptions;
  readonly #application: StoreApplication | undefined;
  readonly #leaderTasks: LeaderTaskRunner;
  readonly #certificates: ListenerCertificates;
  readonly #verification: NodeVerification;
  readonly #kmip: KmipListeners;
  readonly #closing = new AbortController();

  constructor(options: NodeTasksOptions) {
    this.#options = options;
    const { data, peers, core, askAsNode, writeAsNode } = options;
    const { thread, verifier, membership, parts, node, telemetry, audit } = core;
    const { changes } = membership;
    thread.status.set("pausedAtStart", data.pausesBackgroundWork ? 1 : 0);
    const admission = admissionOptions(thread, { data, peers }, { changes, verifier });
    if (data.sharesStore) this.#application = new StoreApplication(admission);
    else telemetry.instruments.meter.gauges(() => memberGauges(peers.members.members));
    const isHeld = (): boolean => parts.effectServices.effectsOwner.copyReason() !== undefined;
    const isMember = (nodeId: string): boolean => peers.members.named(nodeId) !== undefined;
    const schedules = createSchedules(data, core);
    this.#leaderTasks = this.#startLeaderTasks(
      data.sharesStore ? admissionTask(admission) : ownRecordTask(admission),
      schedules,
    );
    void settleMove(data, core, peers, this.#closing.signal);
    this.#certificates = this.#startCertificates();
    this.#kmip = new KmipListeners({
      thread,
      mounts: parts.mounts,
      ask: askAsNode,
      isHeld,
      ports: data,
      members: peers.members,
      self: data.record.incarnation,
    });
    this.#verification = new NodeVerification({
      data,
      thread,
      peers,
      node,
      membership,
      parts,
      telemetry,
      audit,
      writeAsNode,
      checkSnapshots: async (isLeader, closing) =>
        isHeld() ? {} : schedules.checkNewest(isLeader, isMember, closing),
    });
  }

  /** After SIGHUP. */
  reloadListeners(listeners: readonly ServedListener[]): void {
    this.#certificates.reload(listeners);
  }

  closeKmip(): Promise<void> {
    return this.#kmip.close();
  }

  /** A pending renewal may wait for the leader until the connection to it is closed. */
  endRenewals(): Promise<void> {
    return this.#certificates.close();
  }

  /** Must be called after `endRenewals`. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#application?.close();
    await this.#verification.close();
    await this.#leaderTasks.close();
  }

  #startLeaderTasks(admission: BackgroundTask, schedules: SnapshotSchedules): LeaderTaskRunner {
    const { data, peers, core } = this.#options;
    const { thread, parts, audit, telemetry, node, verifier, membership, links, plugins } = core;
    const autopilot = new Autopilot({
      thread,
      cluster: peers,
      changes: membership.changes,
      verifier,
      handOver: membership.handOver,
      intervalMs: data.autopilotIntervalMs,
      readSize: sizeReader(data.serviceRegistration),
      logger: thread.logger.named("autopilot"),
    });
    const cluster = () => node.cluster() ?? { name: "", id: "" };
    const tasks = leaderTasks({
      admission,
      schedules,
      thread,
      parts,
      audit,
      telemetry,
      autopilot,
      holders: links,
      selfInit: selfInitTask(data, core),
      plugins: plugins.serve({ thread, parts, cluster }),
    });
    return new LeaderTaskRunner({
      thread,
      tasks,
      crashGuard: core.crashGuard,
      isPaused: () => isPaused(thread),
      copyReason: () => parts.effectServices.effectsOwner.copyReason(),
    });
  }

  #startCertificates(): ListenerCertificates {
    const { data, core, writeAsNode } = this.#options;
    const { thread, parts } = core;
    const { listeners, dataDirectory, facts } = data;
    return new ListenerCertificates({
      ...thread,
      listeners,
      dataDirectory,
      apiAddr: facts.apiAddress,
      isSealed: () => thread.barrier.isSealed,
      findAuthority: async (issuer) => {
        const { findAuthority } = await import("../listener-certificates/issuing-authority.ts");
        return findAuthority(thread, parts.mounts, issuer);
      },
      write: writeAsNode,
      random: () => (secureRandom.bytes(1)[0] ?? 0) / 255,
      logger: thread.logger.named("tls"),
    });
  }
}

function selfInitTask(data: RequestThreadData, { thread, parts }: ThreadCore): BackgroundTask {
  const requests = new DeclaredRequests({
    ...thread,
    requests: data.declaredRequests,
    inputs: { environment: process.env, files: nodeFiles },
    send: requestSender(parts.pipeline, thread, data.addresses),
    logger: thread.logger.named("self-init"),
  });
  return new LeaderTask((signal, guard) => requests.run(signal, guard));
}

function createSchedules(data: RequestThreadData, core: ThreadCore): SnapshotSchedules {
  const { thread, snapshots, loaded, audit, members, telemetry } = core;
  return new SnapshotSchedules({
    ...data,
    thread,
    snapshots,
    loaded,
    audit,
    places: core.places,
    nodeId: data.record.nodeId,
    lineageId: () => members.ids?.lineageId,
    cloud: serverCloudAccess(),
    probeSeal: (wrappedRootKey) => core.node.probeSeal(wrappedRootKey),
    freeBytes: freeBytesAt,
    meter: snapshotMeter(telemetry.instruments.meter),
    logger: thread.logger.named("snapshots"),
  });
}
