// What a member gives away is one state with its own members, whatever happens to the node's state meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import { freezeState } from "#cluster/state-transfer/state-source.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { encodeAppliedState, INITIAL_STATE } from "#storage/state/applied-state.ts";

const MEMBERSHIP = { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };

function aStore() {
  const seen = { isClosed: false };
  const records = {
    getRaw: () => encodeAppliedState({ ...INITIAL_STATE, index: 9, term: 2 }),
    close: async () => {
      seen.isClosed = true;
    },
  };
  return { seen, store: { freeze: () => records } as never as LevelStore };
}

test("a state stands for the entry that it was applied up to", async () => {
  const { store } = aStore();
  const state = await freezeState({ store: () => store, membershipAt: async () => MEMBERSHIP });
  assert.deepEqual(state?.snapshot, { index: 9, term: 2, membership: MEMBERSHIP });
});

test("a state is not given away when another one takes its place before its members are known", async () => {
  const [old, next] = [aStore(), aStore()];
  let current = old.store;
  const state = await freezeState({
    store: () => current,
    membershipAt: async () => {
      current = next.store;
      return MEMBERSHIP;
    },
  });
  assert.equal(state, undefined);
  assert.equal(old.seen.isClosed, true);
});
