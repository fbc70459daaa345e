// Who may tell whom that it was removed, and which keys authenticate a DR failover.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isAuthentic, signed, withFailoverKey } from "#cluster/membership/lineage/failover-signature.ts";
import { proven, relationOf } from "#cluster/membership/lineage/lineage.ts";
import {
  acceptsRemoval,
  mayLearnOf,
  missedFailover,
  standingOf,
} from "#cluster/membership/lineage/standing.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";

const OLD: Lineage = { clusterId: "c", lineageId: "old" };
const END = { id: "old", forkIndex: 70, terms: [], atMs: 1, by: "node4" };
const NEW: Lineage = { clusterId: "c", lineageId: "new", replaced: [END] };
const RECOVERED: Lineage = { clusterId: "c", lineageId: "recovered", recoveredFrom: ["old"] };

test("the old primary never tells its successor that it was removed", () => {
  assert.equal(standingOf(OLD, { lineage: NEW, known: "removed" }), "undecided");
  const ofOldVersion = { clusterId: "c", lineageId: "new" };
  assert.equal(standingOf(OLD, { lineage: ofOldVersion, known: "removed" }), "undecided");
});

test("a node accepts a removal from its own lineage", () => {
  assert.equal(acceptsRemoval(NEW, NEW), true);
});

test("a replaced node does not seal before it has saved its lost writes", () => {
  assert.equal(acceptsRemoval(OLD, NEW), false);
});

test("an old primary that was recovered during the partition is replaced too", () => {
  assert.equal(relationOf(RECOVERED, NEW), "replaced");
  assert.equal(standingOf(RECOVERED, { lineage: NEW, known: "recorded" }), "undecided");
  assert.equal(standingOf(RECOVERED, { lineage: OLD, known: "recorded" }), "removed");
});

test("a stranger learns of a failover only if it knows the replaced lineage", () => {
  assert.equal(mayLearnOf(NEW, { lineage: OLD, known: undefined }), true);
  assert.equal(mayLearnOf(NEW, { lineage: { ...OLD, lineageId: "guess" }, known: undefined }), false);
});

const key = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const KEYS = { rootKey: key(1), firstKey: key(2) };
const FOREIGN = { rootKey: key(3), firstKey: key(4) };
const SIGNED = signed(KEYS, NEW);

test("a failover is authentic after a root key change", () => {
  assert.equal(isAuthentic(SIGNED, { ...KEYS, rootKey: key(9) }, undefined), true);
});

test("the recorded key authenticates it on a sealed node, and after a restore of another cluster", () => {
  const record = withFailoverKey(withFailoverKey(undefined, KEYS.firstKey), FOREIGN.firstKey);
  assert.equal(isAuthentic(SIGNED, undefined, record), true);
  assert.equal(isAuthentic(SIGNED, FOREIGN, record), true);
});

test("a failover that was altered, or signed with other keys, is not authentic", () => {
  const record = withFailoverKey(undefined, KEYS.firstKey);
  assert.equal(isAuthentic(signed(FOREIGN, NEW), KEYS, record), false);
  assert.equal(isAuthentic({ ...SIGNED, replaced: [{ ...END, forkIndex: 1 }] }, KEYS, record), false);
  for (const signature of ["", "zz", "00"])
    assert.equal(isAuthentic({ ...NEW, signature }, KEYS, record), false);
});

test("a stored failover without a signature is authentic under its root key", () => {
  assert.equal(isAuthentic(proven(KEYS.rootKey, NEW), KEYS, undefined), true);
});

test("a recovered node presents its earlier failover only to the lineages that must stop for it", () => {
  const own = { clusterId: "c", lineageId: "recovered", recoveredFrom: ["new"] };
  const rival = { ...NEW, lineageId: "rival" };
  const later = { ...NEW, lineageId: "later", replaced: [END, { ...END, id: "new" }] };
  assert.deepEqual(
    [OLD, rival, NEW, later, { ...OLD, lineageId: "guess" }].map((lineage) =>
      missedFailover(own, [NEW], { lineage, known: undefined }),
    ),
    [NEW, NEW, undefined, undefined, undefined],
  );
});
