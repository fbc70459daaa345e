// What monitoring that knows Vault's replication reads of the sites.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterStatus, MemberView } from "#cluster/membership/cluster-view.ts";
import { replicationBody } from "#cluster/membership/replication-status.ts";

const member = (incarnation: number, site: string | undefined, isVoter: boolean) =>
  ({
    incarnation,
    site,
    isVoter,
    clusterAddr: `n${incarnation}:8201`,
    apiAddr: `http://n${incarnation}`,
  }) as MemberView;

const members = [member(1, "geneva", true), member(2, "zurich", false), member(3, "zurich", false)];
const progress = [
  { incarnation: 1, match: -1, isConnected: true, connectedMs: 9, heardMsAgo: 40, roundTripMs: 12.4 },
  { incarnation: 2, match: 7, isConnected: false, connectedMs: 0, heardMsAgo: 90_000, roundTripMs: 12 },
  { incarnation: 3, match: 9, isConnected: true, connectedMs: 9, heardMsAgo: 1000, roundTripMs: 14 },
];

function bodyOf(self: number, of: readonly MemberView[] = members, isLinked = true, pullsState = false) {
  const status = { leader: 1, committed: 9, progress: isLinked ? progress : [] } as Partial<ClusterStatus>;
  const seen = { clusterId: "c", applied: 8, pullsState, wallMs: 1_000_000 };
  return replicationBody({ ...seen, self, members: of, status: status as ClusterStatus });
}

test("the voters' site is the primary, and names a node that is connected for each other site", () => {
  const { mode, known_secondaries: known, last_dr_wal: last, secondaries } = bodyOf(1);
  assert.deepEqual([mode, known, last], ["primary", ["zurich"], 9]);
  const [secondary] = secondaries as Record<string, unknown>[];
  assert.equal(secondary?.api_address, "http://n3");
  assert.match(String(secondary?.cluster_address), /^https:\/\/n3/);
  assert.equal(secondary?.connection_status, "connected");
  assert.equal(secondary?.last_heartbeat_duration_ms, "14");
  assert.equal(secondary?.last_heartbeat, "1970-01-01T00:16:39Z");
});

test("another site is a secondary, which is idle without its leader", () => {
  const { mode, state, secondary_id: id, last_remote_wal: last, connection_state: connection } = bodyOf(3);
  assert.deepEqual([mode, state, id, last, connection], ["secondary", "stream-wals", "zurich", 8, "ready"]);
  assert.equal(bodyOf(3, members, false).state, "idle");
  assert.equal(bodyOf(3, members, true, true).state, "merkle-sync", "the log no longer has what it lacks");
});

test("a cluster in one place replicates to none", () => {
  assert.deepEqual(bodyOf(1, [member(1, undefined, true), member(2, undefined, true)]), { mode: "disabled" });
  assert.deepEqual(bodyOf(1, [member(1, "geneva", true), member(2, "geneva", true)]), { mode: "disabled" });
});

test("a standby, which exchanges no messages with the secondary, reports its last ping", () => {
  const pinged = progress.map((one) => ({ ...one, heardMsAgo: 56_000, reachedMsAgo: 200 }));
  const status: Partial<ClusterStatus> = { leader: 9, committed: 9, progress: pinged };
  const seen = { clusterId: "c", applied: 8, pullsState: false, wallMs: 1_000_000 };
  const { secondaries } = replicationBody({ ...seen, self: 1, members, status: status as ClusterStatus });
  assert.equal((secondaries as Record<string, unknown>[])[0]?.replication_primary_canary_age_ms, "200");
});
