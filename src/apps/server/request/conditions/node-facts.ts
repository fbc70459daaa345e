// Reads what a node knows about itself, from memory and from its disks. It decrypts no mount's data.
import { statSync } from "node:fs";
import { isClusterInitialized } from "#core/sealing/node-port.ts";
import type {
  AuditFacts,
  DiskWrites,
  NodeFacts,
  NodeStanding,
  SealFacts,
  StorageFacts,
} from "#core/verification/conditions/node-rules.ts";
import { QUEUE_NAMES } from "#lib/queues/queue-observer.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import { diskSpaceOf } from "#storage/disk/disk-space.ts";
import { freeRoomAt, sizeOfFiles } from "#storage/disk/free-bytes.ts";
import { damagedStateDirectory, stateDirectory } from "#storage/disk/state-directory.ts";
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { hostSkewMs } from "#storage/shared/log-time.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { describeFault } from "#storage/shared-log/store-health.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { volumeOf } from "../../observability/metrics/audit.ts";
import { pause } from "../../system-clock.ts";
import type { RemoteNode } from "../remote-node.ts";
import type { ThreadCore } from "../thread-core.ts";
import { DiskProbe } from "./disk-probe.ts";

type Data = Pick<RequestThreadData, "dataDirectory" | "storageType" | "sharesStore">;
type Room = Pick<StorageFacts, "freeBytes" | "freeInodes" | "dataBytes">;
type Core = Pick<ThreadCore, "thread" | "node" | "members" | "audit" | "confirmed" | "telemetry">;

/** Measuring it takes a call for each file, and it changes slowly. */
const SIZE_MS = 60_000;
const ROOM_WAIT_MS = 200;

export class NodeFactReader {
  readonly probe: DiskProbe;
  readonly #data: Data;
  readonly #core: Core;
  #size = { bytes: 0, atMs: Number.NEGATIVE_INFINITY };
  #room: Room | undefined;
  #measuring: Promise<Room> | undefined;

  constructor(data: Data, core: Core) {
    this.#data = data;
    this.#core = core;
    this.probe = new DiskProbe(`${data.dataDirectory}/node.json`, core.thread.monotonicMs);
  }

  get writes(): DiskWrites {
    const { status } = this.#core.thread;
    const { waitMs, error } = this.probe;
    return { waitMs: Math.max(waitMs, status.get("logWaitMs")), recentMs: status.get("logWriteMs"), error };
  }

  async read(): Promise<NodeFacts> {
    const { thread, node, confirmed, telemetry } = this.#core;
    const { status, clock } = thread;
    const storage = await this.#storage();
    const isReadable = !storage.isDamaged;
    const seals = await sealFacts(node, { nowMs: clock.wallMs(), isReadable });
    const refusedAtMs = status.get("refusedAtMs");
    const queue = QUEUE_NAMES[status.get("refusedQueue")] ?? "";
    return {
      standing: await this.#standing(isReadable),
      nowMs: clock.wallMs(),
      halt: status.halt,
      configuration: configurationOf(status),
      servesStaleReads: confirmed.staleMs !== undefined,
      seals,
      storage,
      audit: thread.barrier.isSealed ? undefined : this.#audit(),
      skewMs: hostSkewMs(status, thread.hostClock),
      areClocksUndecided: status.get("clocksUndecided") === 1,
      refusal: refusedAtMs === 0 ? undefined : { queue, ageMs: clock.monotonicMs() - refusedAtMs },
      certificates: telemetry.listenerCertificates,
    };
  }

  async #standing(isReadable: boolean): Promise<NodeStanding> {
    const { node, thread, members } = this.#core;
    if (node.removedFromCluster()) return "removed";
    if (node.isSealed() && isReadable && (await node.hasWrongStorage())) return "wrong-storage";
    // The node that creates a cluster leads it before it has any data.
    const isAdmitted =
      !this.#data.sharesStore && members.ids !== undefined && thread.status.role !== "leader";
    if (isReadable && isAdmitted && !node.sealConfig()) return "joining";
    if (isReadable && !(await isClusterInitialized(node))) return "uninitialized";
    if (node.isSealed()) return "sealed";
    const { isSelf, isReachable, apiAddress } = node.leader();
    return isSelf || (isReachable && apiAddress !== "") ? "serving" : "leaderless";
  }

  async #storage(): Promise<StorageFacts> {
    const { dataDirectory, storageType } = this.#data;
    const { status } = this.#core.thread;
    this.#measuring ??= this.#measure().finally(() => {
      this.#measuring = undefined;
    });
    // A node whose disk hangs must still be able to say so.
    const last = this.#room;
    return {
      ...(await (last
        ? Promise.race([this.#measuring, pause(ROOM_WAIT_MS).then(() => last)])
        : this.#measuring)),
      writes: this.writes,
      fault: describeFault(storageType, status.get("storeFault")),
      durabilityRisks: status.get("durabilityRisks"),
      isUnrecorded: status.get("unwrittenRecords") > 0,
      level: diskSpaceOf(status.get("diskRoom")),
      isRestoreWaiting: status.get("restoreWaits") > 0,
      isDamaged: status.get("stateDamaged") === 1 || status.isRepairing,
      repairedAtMs: repairedAtMs(dataDirectory),
      whyReadsAreUnverified: WHY_READS_ARE_UNVERIFIED,
    };
  }

  async #measure(): Promise<Room> {
    const { dataDirectory } = this.#data;
    const { clock } = this.#core.thread;
    if (clock.monotonicMs() - this.#size.atMs > SIZE_MS)
      this.#size = { atMs: clock.monotonicMs(), bytes: await sizeOfFiles(stateDirectory(dataDirectory)) };
    this.#room = { ...(await freeRoomAt(dataDirectory)), dataBytes: this.#size.bytes };
    return this.#room;
  }

  #audit(): AuditFacts | undefined {
    const { thread, audit } = this.#core;
    try {
      thread.cache.refresh();
      return {
        isBlocked: thread.status.get("auditBlocked") > 0,
        failing: audit.failingDevices,
        missing: thread.status.isOpenLeader ? [] : (audit.mismatch?.missing ?? []),
        volumes: audit.logs.flatMap(({ device, file }) => {
          const volume = volumeOf(file);
          return volume?.sizeBytes ? [{ device, freeShare: volume.freeBytes / volume.sizeBytes }] : [];
        }),
      };
    } catch {
      // The node was sealed in the meantime, or its data is damaged. Both are conditions of their own.
      return undefined;
    }
  }
}

function configurationOf(status: NodeStatus): NodeFacts["configuration"] {
  if (status.get("usesSavedConfig") === 1) return "saved";
  return (["current", "outdated", "doubtful"] as const)[status.get("hasChangedFiles")] ?? "current";
}

export async function sealFacts(
  node: Pick<RemoteNode, "sealCondition" | "sealConfig" | "progress">,
  { nowMs, isReadable }: { readonly nowMs: number; readonly isReadable: boolean },
): Promise<SealFacts> {
  const { backends, startFault } = await node.sealCondition();
  return {
    failing: backends.flatMap(({ name, failingForMs }) =>
      failingForMs === undefined ? [] : [{ name, sinceMs: nowMs - failingForMs }],
    ),
    startFault,
    needsMigration:
      isReadable && node.sealConfig()?.type === SHAMIR.type && (await node.progress()).isMigrating,
  };
}

/** When the node last replaced a damaged state, while it keeps the copy. */
export function repairedAtMs(dataDirectory: string): number | undefined {
  return statSync(damagedStateDirectory(dataDirectory), { throwIfNoEntry: false })?.mtimeMs;
}
