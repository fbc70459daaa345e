// Builds a consistent state from what is left of a damaged one, when no member has a better copy.

import { EXPIRY_PREFIX } from "#storage/key-areas.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { APPLIED_STATE_KEY, encodeAppliedState, LAST_OWN_KEY } from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { isIntact, storedElement } from "#storage/state/stored-value.ts";
import { applyLog } from "./apply-entries.ts";

export interface Salvage {
  /** The result matches the hash that the log produced, so nothing is lost. */
  readonly isComplete: boolean;
  /** Keys of the unreadable records that the log could not restore. */
  readonly dropped: readonly string[];
}

/** Copies the intact records into the empty `target`, and replays all of the log over them. */
export async function salvageState(
  damaged: LevelStore,
  log: ReaderLogPort,
  target: LevelStore,
): Promise<Salvage> {
  const unreadable: string[] = [];
  await using records = damaged.freeze();
  for await (const page of records.salvagedPages()) {
    const { kept = [], lost = [] } = Object.groupBy(page, ([key, bytes]) =>
      key.startsWith("!") || isIntact(key, bytes) ? "kept" : "lost",
    );
    unreadable.push(...lost.map(([key]) => key));
    await target.write(kept.map(([key, value]) => ({ key, value })));
  }
  const machine = await StateMachine.open(target);
  machine.replayFrom(log.firstIndex - 1);
  await applyLog(machine, log, machine.applied.index);
  const hash = new SetHash();
  let expiring = 0;
  for await (const page of target.rawPages("", LAST_OWN_KEY))
    for (const [key, bytes] of page) {
      hash.add(storedElement(bytes));
      if (key.startsWith(EXPIRY_PREFIX)) expiring++;
    }
  const value = encodeAppliedState({ ...machine.applied, setHash: hash.encode(), expiring });
  await target.write([{ key: APPLIED_STATE_KEY, value }]);
  return {
    isComplete: hash.equals(SetHash.decode(machine.applied.setHash)),
    dropped: unreadable.filter((key) => target.getRaw(key) === undefined),
  };
}
