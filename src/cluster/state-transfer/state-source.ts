// Freezes this node's state for a member that needs all of it. The membership at the state's index is known
// to the consensus thread, which counts an entry as applied a moment after the store has it.
import { setTimeout as delay } from "node:timers/promises";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";
import { APPLIED_STATE_KEY, decodeAppliedState } from "#storage/state/applied-state.ts";
import type { FrozenState } from "./state-service.ts";

const MAX_POLLS = 50;
const POLL_MS = 10;

export interface StateSourceOptions {
  readonly store: () => LevelStore;
  readonly membershipAt: (index: number) => Promise<Membership | undefined>;
}

/**
 * @returns `undefined` when there is no state, or it is not complete, or it was replaced before its members
 * were known
 */
export async function freezeState({
  store,
  membershipAt,
}: StateSourceOptions): Promise<FrozenState | undefined> {
  const frozenStore = store();
  const records = frozenStore.freeze();
  try {
    const found = await snapshotOf(records, membershipAt);
    // The members of another state, perhaps of another lineage, say nothing about this one.
    if (found !== undefined && store() === frozenStore) return frozen(records, found);
  } catch (error) {
    await records.close();
    throw error;
  }
  await records.close();
  return undefined;
}

async function snapshotOf(records: RecordSnapshot, membershipAt: StateSourceOptions["membershipAt"]) {
  const bytes = await records.getRaw(APPLIED_STATE_KEY);
  if (bytes === undefined) return undefined;
  const { index, term } = decodeAppliedState(bytes);
  for (let poll = 0; poll < MAX_POLLS; poll++) {
    const membership = await membershipAt(index);
    if (membership !== undefined) return { index, term, membership };
    await delay(POLL_MS);
  }
  return undefined;
}

function frozen(records: RecordSnapshot, snapshot: FrozenState["snapshot"]): FrozenState {
  return {
    snapshot,
    pages: () => records.intactPages(),
    [Symbol.asyncDispose]: () => records.close(),
  };
}
