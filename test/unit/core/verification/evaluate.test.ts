// What an operator is told after the nodes have checked themselves.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ClusterFacts, evaluate, recommendations } from "#core/verification/evaluate.ts";
import { awaitedMembers, type CheckedMember, silentMembers } from "#core/verification/missing-reports.ts";
import type { NodeReport } from "#core/verification/verification-record.ts";

const NOW_MS = Date.UTC(2026, 11, 24);
const DAY_MS = 86_400_000;

const HEALTHY: NodeReport = {
  records: 1000,
  bytes: 1e6,
  damaged: [],
  isWhole: true,
  stateHashes: { 1600: "aa", 1616: "ab" },
  clockMs: 500,
  freeBytes: 100e9,
  version: "1.0",
  settings: { log_level: "x" },
  hasAudit: true,
  failingSeals: [],
  certificateEnds: {},
};

const facts: ClusterFacts = {
  members: new Map(["one", "two", "three"].map((node) => [node, { isSealed: false }])),
  irrevocableLeases: 0,
  holdReason: undefined,
  lacksRecoveryKeys: false,
  nowMs: NOW_MS,
};

function judged(changes: Record<string, Partial<NodeReport>>, of: ClusterFacts = facts): string[] {
  const reports = Object.fromEntries(
    [...of.members.keys()].map((node) => [node, { ...HEALTHY, ...changes[node] }]),
  );
  return evaluate({ id: "1", startedAtMs: NOW_MS, reports }, of).map(
    ({ status, name, message }) => `${status} ${name}: ${message}`,
  );
}

test("a mount on its previous password is named", () => {
  const passwordFallbacks = [{ mount: "database/", kind: "root", name: "shop", sinceWallMs: 0 }];
  assert.deepEqual(judged({}, { ...facts, passwordFallbacks }), [
    "warn database/ shop: the last root rotation is not in effect: only the previous password has worked since 1970-01-01T00:00:00.000Z",
  ]);
});

test("nodes that are well need nothing", () => {
  assert.deepEqual(judged({}), []);
});

test("the advice for a hold does not repeat the command in its reason", () => {
  const held = { ...facts, holdReason: 'on hold: run "vault write -f sys/leases/release"' };
  const [finding] = evaluate({ id: "1", startedAtMs: NOW_MS, reports: {} }, held);
  assert.equal(`${finding?.message} ${finding?.advice}`.match(/leases\/release/g)?.length, 1);
});

test("a mount with a secret that expires within 30 days is one warning, whichever nodes report it", () => {
  const inDays = (days: number): number => (NOW_MS + days * DAY_MS) / 1000;
  const secretExpiries = {
    "old/": inDays(-1),
    "team/kv/": inDays(3),
    "later/": inDays(31),
    "a/": inDays(0.5),
    "b/": inDays(1.5),
  };
  assert.deepEqual(judged({ one: { secretExpiries }, two: { secretExpiries } }), [
    "warn old/: a secret has expired",
    "warn team/kv/: a secret expires in 3 days",
    "warn a/: a secret expires within a day",
    "warn b/: a secret expires in 1 day",
  ]);
});

test("of three nodes, the one whose data differ is named", () => {
  assert.deepEqual(judged({ two: { stateHashes: { 1600: "aa", 1616: "ff" } } }), [
    "fail two: its data differs from that of the other nodes",
  ]);
});

test("nodes are compared at the last entry that both have passed", () => {
  assert.deepEqual(judged({ two: { stateHashes: { 1600: "aa", 1632: "cc" } } }), []);
});

test("of two nodes that differ, both are named", () => {
  const members = new Map([...facts.members].slice(0, 2));
  const findings = judged({ two: { stateHashes: { 1616: "ff" } } }, { ...facts, members });
  assert.equal(findings.length, 2);
});

test("damage of one node's disk is named with the records", () => {
  assert.deepEqual(judged({ one: { damaged: ["policy/root/acl/ops"], isWhole: false } }), [
    "fail one: damaged records: policy/root/acl/ops",
  ]);
  assert.deepEqual(judged({ one: { isWhole: false } }), ["fail one: records are missing, or outdated"]);
});

test("a clock that is wrong is named, whichever node was first", () => {
  assert.deepEqual(judged({ one: { clockMs: 63_500 } }), [
    "warn one: its clock is 63.0 s ahead of the others",
  ]);
  assert.deepEqual(judged({ three: { clockMs: -4500 } }), [
    "warn three: its clock is 5.0 s behind the others",
  ]);
});

test("settings and versions that differ are named", () => {
  assert.deepEqual(judged({ three: { settings: { log_level: "x", ui: "y" }, version: "1.1" } }), [
    "warn three: configured differently from one: ui",
    "warn three: runs version 1.1, and one runs 1.0",
  ]);
});

test("seals are compared within each DR site", () => {
  const members = new Map([
    ["one", { isSealed: false, site: "geneva" }],
    ["two", { isSealed: false, site: "zurich" }],
    ["three", { isSealed: false, site: "zurich" }],
  ]);
  const seals = (type: string) => ({ settings: { seals: type } });
  assert.deepEqual(judged({ one: seals("a"), two: seals("b"), three: seals("a") }, { ...facts, members }), [
    "warn three: configured differently from two: seals",
  ]);
});

test("certificates are named before they end, and fail in the last week", () => {
  const certificateEnds = {
    "the listener :8200": NOW_MS + 20 * DAY_MS,
    "the listener :8300": NOW_MS + 3 * DAY_MS,
    "the listener :8400": NOW_MS + 40 * DAY_MS,
  };
  assert.deepEqual(judged({ one: { certificateEnds } }), [
    "warn one: the certificate of the listener :8200 expires in 20 days",
    "fail one: the certificate of the listener :8300 expires in 3 days",
  ]);
});

test("a sealed member and a silent one are told apart", () => {
  const members = new Map([...facts.members, ["four", { isSealed: true }]]);
  const reports = { one: HEALTHY, two: HEALTHY };
  const silent = silentMembers({ id: "1", startedAtMs: NOW_MS, reports }, { ...facts, members });
  assert.deepEqual(
    silent.map(({ name, message }) => `${name}: ${message}`),
    ["three: not checked: it did not report", "four: not checked: it is sealed"],
  );
});

test("leases without accounts, and accounts without leases, are named, and a server that is away is one finding", () => {
  const none = { count: 0, first: [] };
  const well = {
    mount: "database/",
    connection: "main",
    leases: 900,
    compared: 900,
    lost: none,
    unleased: none,
  };
  const accounts = [
    well,
    { ...well, lost: { count: 1, first: ["database/creds/reader/a"] } },
    { ...well, unleased: { count: 12, first: ["v-1", "v-2"] } },
    { ...well, compared: 0, problem: "the server did not respond within 30 s" },
    { ...well, leases: 0, compared: 0, problem: "nobody misses a server without leases" },
    { ...well, listingRejection: "403" },
    { ...well, connection: "plugin", compared: 0, isMute: true as const },
  ];
  const reports = { one: HEALTHY, two: HEALTHY, three: HEALTHY };
  const findings = evaluate({ id: "1", startedAtMs: NOW_MS, reports, accounts }, facts);
  assert.deepEqual(
    findings.map(({ status, name, message }) => `${status} ${name}: ${message}`),
    [
      "warn database/ main: leases whose accounts no longer exist: database/creds/reader/a",
      "warn database/ main: accounts without a lease, which will never be revoked: v-1, v-2 and 10 more",
      "warn database/ main: its accounts were not compared with leases: the server did not respond within 30 s",
      "skipped database/ main: accounts without a lease were not looked for: 403",
      "skipped database/ plugin: it cannot list its accounts",
    ],
  );
});

function withSecond(member: CheckedMember, afterMs = 0) {
  const members = new Map([
    ["one", { isSealed: false }],
    ["two", member],
  ]);
  const check = { id: "1", startedAtMs: NOW_MS, reports: { one: HEALTHY } };
  const now = { members, nowMs: NOW_MS + afterMs };
  return [awaitedMembers(check, now), silentMembers(check, now).map(({ message }) => message)];
}

test("a check does not wait for a member that cannot report, and says why", () => {
  assert.deepEqual(withSecond({ isSealed: true, isConnected: false }), [
    [],
    ["not checked: it is unreachable"],
  ]);
});

test("a check waits for a connected member only until its deadline", () => {
  const member = { isSealed: false, isConnected: true };
  assert.deepEqual(withSecond(member, 30_000)[0], ["two"]);
  assert.deepEqual(withSecond(member, 40_000), [[], ["not checked: it did not report"]]);
});

test("replacing a damaged node is advised only if another one is intact", () => {
  const damaged = { ...HEALTHY, isWhole: false };
  const adviceWith = (two: NodeReport) =>
    evaluate({ id: "1", startedAtMs: NOW_MS, reports: { one: damaged, two } }, facts)[0]?.advice ?? "";
  assert.match(adviceWith(HEALTHY), /^Replace the node/);
  assert.match(adviceWith(damaged), /do not empty any data directory/);
});

test("a node with a corrupt table does not shorten the deadline of the others", () => {
  const reports = { one: { ...HEALTHY, records: 0, bytes: 0, isWhole: false } };
  const check = { id: "1", startedAtMs: NOW_MS - 60_000, reports };
  assert.deepEqual(awaitedMembers(check, facts), ["two", "three"]);
});

test("a node whose data has a Shamir seal despite auto-unseal fails", () => {
  assert.deepEqual(judged({ two: { needsSealMigration: true } }), [
    "fail two: auto-unseal is configured, but the data has a Shamir seal",
  ]);
});

const DAILY = { name: "daily", intervalMs: DAY_MS, ageMs: 0, error: "", checkMs: 15_000, overdueMs: 0 };

test("a check also waits for the time that the snapshot checks may take", () => {
  const check = { id: "1", startedAtMs: NOW_MS - 40_000, reports: { one: HEALTHY, two: HEALTHY } };
  assert.deepEqual(awaitedMembers(check, { ...facts, snapshots: [DAILY, DAILY] }), ["three"]);
});

test("a schedule whose first snapshot is overdue causes a warning", () => {
  const after = (overdueMs: number) =>
    judged({}, { ...facts, snapshots: [{ ...DAILY, ageMs: undefined, overdueMs }] });
  assert.deepEqual(
    [after(5000), after(61_000)],
    [[], ["warn snapshots daily: no snapshot has been saved yet"]],
  );
});

test("the age of an overdue snapshot is shown to the second", () => {
  const snapshots = [{ ...DAILY, intervalMs: 60_000, ageMs: 150_400 }];
  assert.deepEqual(judged({}, { ...facts, snapshots }), ["fail snapshots daily: the newest is 2m30s old"]);
});

test("a node that does not verify its reads gets a recommendation, which changes no status", () => {
  const reports = { one: HEALTHY, two: { ...HEALTHY, whyReadsAreUnverified: "no binding" } };
  const shown = recommendations({ id: "1", startedAtMs: NOW_MS, reports }, facts);
  assert.deepEqual(
    shown.map(({ status, name }) => [status, name]),
    [["warn", "two"]],
  );
  assert.match(shown[0]?.message ?? "", /^reads are not verified.*: no binding$/);
  assert.deepEqual(judged({ two: reports.two }), []);
});
