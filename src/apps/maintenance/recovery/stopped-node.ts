// Reads a stopped node's data, and can turn it into a single-node cluster after permanent quorum loss.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { NodeFile, type NodeRecord } from "#cluster/membership/node-file.ts";
import { writePeers } from "#cluster/membership/peer-list.ts";
import { assert } from "#lib/base/assert.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import {
  adoptStateDirectory,
  keepDamagedState,
  requireNamedState,
  stateDirectory,
} from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { requireIntactManifest } from "#storage/level/manifest-damage.ts";
import { StateMark } from "#storage/level/open-level.ts";
import { requireNoRepair, takeRepairLock } from "#storage/level/repair-lock.ts";
import { DEFAULT_LOG_LIMITS } from "#storage/log/log-limits.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";
import { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { openState } from "#storage/raft/recovery/open-state.ts";
import { decodeNodeMark } from "#storage/raft/recovery/recovery-marks.ts";
import { membershipAtEnd, workToSoleVoter } from "#storage/raft/recovery/sole-voter.ts";
import { StateMachine } from "#storage/state/state-machine.ts";

import { applyLog } from "./apply-entries.ts";
import { type Salvage, salvageState } from "./salvage-state.ts";

const CACHE_BYTES = 1 << 20;
/** Files of Vault's `raft` and `file` storage backends. */
const OF_VAULT = ["vault.db", "core/_keyring"];

interface OpenedParts {
  readonly directory: string;
  readonly file: NodeFile;
  /** `undefined`: it may be too damaged to open. */
  readonly store: LevelStore | undefined;
  readonly lock: AsyncDisposable;
  readonly log: SegmentedLog;
  readonly membership: Membership;
}

export class StoppedNode implements AsyncDisposable {
  readonly #parts: OpenedParts;

  private constructor(parts: OpenedParts) {
    this.#parts = parts;
  }

  /** @throws Error when the directory holds no node's data, it is damaged, or the node's process runs */
  static async open(directory: string, { allowsDamage = false } = {}): Promise<StoppedNode> {
    const isThere = (name: string): boolean => existsSync(join(directory, name));
    if (!isThere("node.json"))
      throw new Error(
        OF_VAULT.some(isThere)
          ? "this is the data of a Vault or an OpenBao: use `coffer import`"
          : "it contains no data of a node",
      );
    const disk = new NodeDisk();
    await requireNoRepair(directory);
    requireNamedState(directory);
    if (!allowsDamage) await requireIntactManifest(disk, stateDirectory(directory));
    // LevelDB's lock fails if the node runs, and keeps the node from starting meanwhile.
    const store = allowsDamage
      ? undefined
      : await LevelStore.open({
          directory: stateDirectory(directory),
          cacheBytes: CACHE_BYTES,
          mustExist: true,
        });
    const lock = store ?? (await takeRepairLock(directory));
    let log: SegmentedLog | undefined;
    try {
      log = SegmentedLog.open({ disk, directory: join(directory, "log"), whenAbsent: "refuse" });
      const membership = await readMembership(log, store);
      const file = NodeFile.open(disk, directory, { nodeId: undefined, random: secureRandom });
      return new StoppedNode({ directory, file, store, lock, log, membership });
    } catch (error) {
      log?.close();
      await lock[Symbol.asyncDispose]();
      throw error;
    }
  }

  get record(): NodeRecord {
    return this.#parts.file.record;
  }

  /** The last entry. The node with the latest term, then the highest index, holds the most data. */
  get end(): { readonly term: number; readonly index: number } {
    const { state } = this.#parts.log;
    return { term: state.term(state.lastIndex) ?? 0, index: state.lastIndex };
  }

  /**
   * Replays the whole log into an empty store, without changing this node.
   * @throws Error if the log ends with a snapshot restore, which needs a running node
   */
  async copyTo(target: LevelStore): Promise<StateMachine> {
    const { store, log } = this.#parts;
    assert(store !== undefined, "a damaged state is not copied");
    await using records = store.freeze();
    for await (const page of records.pages())
      await target.write(page.map(([key, value]) => ({ key, value })));
    const machine = await StateMachine.open(target);
    const port = portOf(log);
    const from = port.mark?.index ?? machine.position;
    machine.replayFrom(Math.min(from, machine.position));
    await applyLog(machine, port, port.lastIndex);
    return machine;
  }

  /** The node has found damage in its state. */
  get isDamaged(): boolean {
    return new StateMark(new NodeDisk(), stateDirectory(this.#parts.directory), "DAMAGED").isSet;
  }

  /**
   * Replaces the state with what can be read of it, and keeps the original. The node becomes the sole member
   * first, since the result may differ from the state of other nodes.
   */
  async salvage(): Promise<Salvage> {
    const { directory, log } = this.#parts;
    const damaged = stateDirectory(directory);
    const salvage = await salvageState(directory, portOf(log));
    this.becomeSoleMember();
    adoptStateDirectory(directory, salvage.directory);
    await keepDamagedState(directory, damaged);
    return salvage;
  }

  /** Makes this node the only member and commits all of its log. Former members can no longer connect. */
  becomeSoleMember(): void {
    const { directory, file, log, membership } = this.#parts;
    const { incarnation, cluster } = file.record;
    assert(cluster !== undefined, "a node without a cluster has no quorum to lose");
    // Written first: after a crash, the node has no quorum and no peers, and the command can run again.
    const { introduction: _, isRemoved: __, halt: ___, leadsFrom: ____, ...kept } = file.record;
    // Without the root key, the new epoch cannot be signed: former members are rejected and unchanged.
    const recoveredFrom = [...(cluster.recoveredFrom ?? []), cluster.lineageId];
    file.replace({
      ...kept,
      ...(cluster.replaced?.length && { earlierFailovers: [...(kept.earlierFailovers ?? []), cluster] }),
      cluster: { clusterId: cluster.clusterId, lineageId: randomUuid(), recoveredFrom },
    });
    log.write([workToSoleVoter(portOf(log), membership, { survivor: incarnation })]);
    writePeers(directory, []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#parts.log.close();
    await this.#parts.lock[Symbol.asyncDispose]();
  }
}

/** Includes changes of entries that were never committed. */
async function readMembership(log: SegmentedLog, store: LevelStore | undefined): Promise<Membership> {
  const port = portOf(log);
  const start = store
    ? await openState({ log: port, store, beginWith: undefined })
    : port.mark && decodeNodeMark(port.mark.data);
  const membership = start && membershipAtEnd(port, start.membership);
  if (!membership?.voters.length) throw new Error("it has not received its cluster's data yet");
  return membership;
}

function portOf(log: SegmentedLog): ReaderLogPort {
  return new ReaderLogPort({
    reader: log.reader,
    segmentBytes: DEFAULT_LOG_LIMITS.segmentBytes,
    writer: {
      pendingBytes: 0,
      write: (work, done) => {
        log.write([work]);
        done();
      },
      flush: () => {},
    },
  });
}
