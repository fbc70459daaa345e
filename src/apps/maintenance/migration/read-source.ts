// Copies the state of a stopped cluster out of its storage, and changes nothing there.
import { setTimeout as delay } from "node:timers/promises";
import { applyEntries } from "#apps/maintenance/recovery/apply-entries.ts";
import type { StoppedNode } from "#apps/maintenance/recovery/stopped-node.ts";
import { StatePartError } from "#cluster/state-transfer/state-codec.ts";
import { fetchState, findState } from "#cluster/state-transfer/stored-state.ts";
import { sameBytes, utf8Text } from "#lib/base/bytes.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { BEGINNING } from "#storage/raft/recovery/plan-recovery.ts";
import { ConfirmedWrites } from "#storage/shared-log/confirmed-writes.ts";
import { leaseOverMs } from "#storage/shared-log/lease.ts";
import { decodeLease } from "#storage/shared-log/lease-record.ts";
import { describeLost, placeholders } from "#storage/shared-log/lost-entries.ts";
import { LEASE_KEY, leaseTimesOf, type SharedStore } from "#storage/shared-log/shared-store.ts";
import { StoreLog } from "#storage/shared-log/store-log.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import type { WorkDirectory } from "./work-directory.ts";

export interface MigrationSource {
  /** Changes whenever the source's state does. */
  readonly mark: string;
  /** @param work caches earlier reads. @throws Error if the source has changed */
  copyTo(target: LevelStore, work: WorkDirectory): Promise<StateMachine>;
}

export function sourceOfNode(node: StoppedNode): MigrationSource {
  const { term, index } = node.end;
  return { mark: `${node.record.incarnation} ${term} ${index}`, copyTo: (target) => node.copyTo(target) };
}

/** @param warn of a lost part of the log. @throws Error when the store has no cluster, or one that runs */
export async function sourceOfStore(
  store: SharedStore,
  warn: (text: string) => void,
): Promise<MigrationSource> {
  const lease = await requireStopped(store);
  const copyTo: MigrationSource["copyTo"] = async (target, work) => {
    const machine = await copyOfStore(store, target, { work, warn });
    const now = await store.get(LEASE_KEY);
    if (now === undefined || !sameBytes(now, lease))
      throw new Error("a node was started during the migration: stop all nodes first");
    return machine;
  };
  return { mark: utf8Text(lease), copyTo };
}

async function copyOfStore(
  store: SharedStore,
  target: LevelStore,
  { work, warn }: { readonly work: WorkDirectory; readonly warn: (text: string) => void },
): Promise<StateMachine> {
  const found = await findState(store);
  if (found) {
    await fetchState(work.reading(store), found.state, target).catch((error) => {
      // A cached part may be damaged, so the next run reads all parts again.
      if (error instanceof StatePartError) work.dropParts();
      throw error;
    });
  }
  const machine = await StateMachine.open(target);
  if (!found) await target.write(machine.begin(BEGINNING.index, BEGINNING.term));
  const writes = new ConfirmedWrites({
    store,
    nowMs: () => performance.now(),
    responded: () => {},
    mayRepeat: async () => false,
  });
  const log = new StoreLog(store, writes);
  for (let isMore = true; isMore;) {
    const { groups, mayHaveMore } = await log.read(machine.position, true);
    for (const entries of groups) {
      const lost = placeholders(machine.position, (entries[0]?.index ?? 0) - 1);
      if (lost.length > 0) warn(describeLost(lost));
      await applyEntries(machine, [...lost, ...entries]);
    }
    isMore = mayHaveMore;
  }
  if (log.isIncomplete) warn("the shared store has lost parts of large log entries: what they wrote is gone");
  return machine;
}

/** A leader renews its lease several times before it expires. @returns the stored lease */
async function requireStopped(store: SharedStore): Promise<Uint8Array> {
  const lease = await store.get(LEASE_KEY);
  if (lease === undefined) throw new Error("it contains no cluster");
  const record = decodeLease(lease);
  if (record.isReleased) return lease;
  await delay(leaseOverMs(record, leaseTimesOf(store)));
  const now = await store.get(LEASE_KEY);
  if (now === undefined || !sameBytes(now, lease)) throw new Error("its nodes are running: stop them first");
  return lease;
}
