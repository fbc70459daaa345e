// What a replaced node's snapshot takes from the entries that it has not applied.
import assert from "node:assert/strict";
import { test } from "node:test";
import { tailOf } from "#cluster/membership/lineage/log-tail.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { ROOT_KEY_KEY } from "#core/state/seal-keys.ts";
import type { Entry } from "#raft/core/entry.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import type { Write } from "#storage/kv-store.ts";
import { switchWrite } from "#storage/snapshot/restore-progress.ts";

const put = (key: string, byte = 1): Write => ({ key, value: Uint8Array.of(byte) });

function writesOf(...proposals: Write[][]) {
  const entries = proposals.map((writes, index): Entry => {
    const data = encodePayload({ origin: 1, sequence: index, sentAtMs: 0 }, writes);
    return { index, term: 1, kind: "data", data };
  });
  return [...(tailOf([entries])?.writes ?? [])].map(([key, value]) => [key, value?.[0]]);
}

test("the last write or deletion of a key wins", () => {
  const writes = writesOf([put("a"), put("b")], [put("a", 2), { key: "b", value: undefined }]);
  assert.deepEqual(Object.fromEntries(writes), { a: 2, b: undefined });
});

test("an uncommitted restore or rekey is omitted, and later writes are kept", () => {
  const rekey = [put(ROOT_KEY_KEY), put(ROOT_KEY_UPGRADE_KEY)];
  assert.deepEqual(writesOf([switchWrite("ab", "replaced")], rekey, [put("a")]), [["a", 1]]);
});
