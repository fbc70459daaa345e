import assert from "node:assert/strict";
import { test } from "node:test";
import { inState, STATE } from "#engines/kmip/objects/managed-object.ts";
import { objectId } from "#engines/kmip/objects/object-id.ts";
import { ObjectStore } from "#engines/kmip/objects/object-store.ts";

for (const [count, isSuccessorCreated, isRepeated] of [
  [3, false, true],
  [200, true, true],
  [200, false, false],
] as const)
  test(`a search that skips the newest of ${count} keys ${isSuccessorCreated ? "with" : "without"} a successor is ${isRepeated ? "" : "not "}repeated`, async (t) => {
    const idAt = (ms: number) => objectId(ms + 1, 0, new Uint8Array(10));
    const ids = Array.from({ length: count }, (_, at) => idAt(at));
    const storage = {
      requireConsistentLists: t.mock.fn(),
      list: async (_folder: string, { after = "" }) => ids.filter((id) => id > after),
      read(_kind: unknown, key: string) {
        const isNewest = key.endsWith(idAt(count - 1));
        if (isNewest && isSuccessorCreated) ids.push(idAt(count));
        return { attributes: inState([], isNewest ? STATE.deactivated : STATE.active), aheadSeconds: 0 };
      },
    };
    const objects = new ObjectStore(storage as never, { logMs: 0, wallMs: 0 });
    await objects.locate({ criteria: inState([], STATE.active), offset: 0, limit: 1 });
    assert.equal(storage.requireConsistentLists.mock.callCount(), Number(isRepeated));
  });
