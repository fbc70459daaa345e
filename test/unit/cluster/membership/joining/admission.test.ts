import assert from "node:assert/strict";
import { test } from "node:test";
import { Admission } from "#cluster/membership/joining/admission.ts";
import {
  type JoinResponse,
  joinKey,
  proveAcceptance,
  proveJoin,
} from "#cluster/membership/joining/join-protocol.ts";
import { aLeader, type Described, PIN } from "../stage/a-leader.ts";

const SECRET = new Uint8Array(32).fill(1);
const GONE = { isConnected: false, heardMsAgo: 5000 };
const NEW_NODE = {
  serverId: "new",
  pin: PIN,
  incarnation: "9",
  clusterAddr: "new:8201",
  forwardingAddr: "new:8202",
  site: "",
  isNonVoter: false,
};

/** @param second the member besides the leader, named `coffer-1` */
async function aCluster(second: Described = {}) {
  const leader = await aLeader({}, second);
  const seal = { type: "shamir", shares: 3, threshold: 2 };
  const admission = new Admission({
    ...leader.parts,
    makeJoinSecret: async () => ({ secret: SECRET, blob: Uint8Array.of(1), seal }),
  });
  /** @param tampered changed after the proof */
  const join = async (
    changes: Partial<JoinResponse> = {},
    tampered: Partial<JoinResponse> = {},
    secret = SECRET,
  ) => {
    const node = { ...NEW_NODE, ...changes };
    const challenge = String((await admission.challenge(node)).challenge);
    const request = {
      ...node,
      incarnation: Number(node.incarnation),
      nodeId: node.serverId,
      pins: [node.pin],
      site: node.site || undefined,
    };
    const answer = proveJoin(joinKey(secret), challenge, request).toBase64();
    return {
      asked: { challenge, request },
      body: await admission.answer({ ...node, challenge, answer, ...tampered }),
    };
  };
  return { ...leader, admission, join };
}

test("a node that opens the challenge joins as a non-voter, and gets the members with a proof", async () => {
  const { join, changed, stored, members } = await aCluster();
  const { asked, body } = await join({ site: "zurich" });
  assert.deepEqual([changed, stored(9)?.site, stored(9)?.wantsVote], [["add-learner 9"], "zurich", true]);
  const proof = proveAcceptance(joinKey(SECRET), asked, {
    clusterId: "c",
    lineageId: "l",
    index: 8,
    members,
  });
  assert.deepEqual([body.proof, body.recovery_proof], [proof.toBase64(), undefined]);
});

test("a wrong secret, or any change after the proof, admits no node", async () => {
  const { join, changed } = await aCluster();
  await assert.rejects(join({}, {}, new Uint8Array(32)), /invalid answer given/);
  for (const tampered of [
    { answer: "!" },
    { challenge: "AAAA" },
    { serverId: "other" },
    { pin: "cd".repeat(32) },
    { clusterAddr: "other:1" },
    { site: "a" },
    { isNonVoter: true },
  ])
    await assert.rejects(join({}, tampered), /invalid answer given/);
  assert.deepEqual(changed, []);
});

test("a malformed field is rejected by name", async () => {
  const { join } = await aCluster();
  for (const incarnation of ["0", "1e3", "9".repeat(16)])
    await assert.rejects(join({ incarnation }), /incarnation: expected/);
  await assert.rejects(join({ clusterAddr: "no port" }), /cluster_addr: expected host:port/);
  await assert.rejects(
    join({ forwardingAddr: `${"a.".repeat(150)}a:1` }),
    /forwarding_addr: expected host:port/,
  );
  await assert.rejects(join({}, { pin: "ab" }), /expected 64 hexadecimal digits$/);
});

test("a repeated join changes nothing, and a member that has moved updates its record", async () => {
  const { join, changed, stored } = await aCluster();
  for (const changes of [{}, {}, { clusterAddr: "moved:8201" }]) await join(changes);
  assert.deepEqual([changed, stored(9)?.clusterAddr], [["add-learner 9", "update 9"], "moved:8201"]);
});

test("neither the name nor the data of a member that may be running is accepted", async () => {
  for (const second of [{ heardMsAgo: 5000 }, { ...GONE, heardMsAgo: 4999 }]) {
    const { join } = await aCluster(second);
    for (const serverId of ["coffer-0", "coffer-1"])
      await assert.rejects(join({ serverId }), /is a member, and can be reached/);
    await assert.rejects(join({ incarnation: "2" }), /was copied from the member "coffer-1"/);
    await join({ incarnation: "2", clusterAddr: "coffer-1:8201" });
  }
  const { core, join } = await aCluster(GONE);
  core.consensus.stepDown();
  await assert.rejects(join({ serverId: "coffer-1" }), /can be reached/);
});

for (const [what, second, changes, action] of [
  ["a lost voter", GONE, {}, "add-voter"],
  ["a lost non-voter", { ...GONE, isVoter: false }, {}, "add-learner"],
  ["a lost voter of another site", { ...GONE, site: "zurich" }, {}, "add-learner"],
  ["a lost voter, but wants no vote,", GONE, { isNonVoter: true }, "add-learner"],
] as const)
  test(`a node that has the name of ${what} replaces it with ${action}, and that member cannot return`, async () => {
    const { join, changed } = await aCluster(second);
    await join({ serverId: "coffer-1", ...changes });
    assert.deepEqual(changed, [`remove 2, ${action} 9`]);
    await assert.rejects(join({ incarnation: "2" }), /was removed from the cluster/);
  });

test("a node that asks twice while its namesake falls silent replaces it once", async () => {
  const { join, changed, members, parts } = await aCluster({ ...GONE, heardMsAgo: 0 });
  const silence = Promise.withResolvers<void>();
  let pauses = 0;
  const pause = async () => {
    if (++pauses === 1) await silence.promise;
    else Object.assign(members[1] ?? {}, GONE);
  };
  Object.assign(parts.thread, { pause });
  const first = join({ serverId: "coffer-1" });
  await join({ serverId: "coffer-1" });
  silence.resolve();
  await first;
  assert.deepEqual(changed, ["remove 2, add-voter 9"]);
});

for (const [serverId, change] of [
  ["new", "add-learner 9"],
  ["coffer-1", "remove 2, add-voter 9"],
] as const)
  test(`of two nodes that join as ${serverId} at once, only the first is admitted`, async () => {
    const { join, changed, members, calls, stored } = await aCluster(GONE);
    const { clusterView } = calls;
    // The first node joins right after the second has read the members.
    calls.clusterView = async () => {
      const before = structuredClone(clusterView?.(undefined as never));
      Object.assign(calls, { clusterView });
      await join({ serverId });
      Object.assign(members[1] ?? {}, stored(9), { isConnected: true });
      return before;
    };
    await assert.rejects(join({ serverId, incarnation: "10" }), /is a member/);
    assert.deepEqual(changed, [change]);
  });

test("a member that has just joined gets five seconds to connect before it is replaced", async () => {
  const { join, core, members } = await aCluster({ isConnected: false, heardMsAgo: undefined });
  Object.assign(members[1] ?? {}, { joinedAtMs: core.clock.logTimeMs() });
  const startedMs = core.clock.monotonicMs();
  await join({ serverId: "coffer-1" });
  assert.equal(Math.round((core.clock.monotonicMs() - startedMs) / 1000), 5);
});

test("a change is retried while another is in progress, for at most ten seconds", async () => {
  const { join, faults, changed } = await aCluster();
  for (const [outcomes, error] of [
    [[{ kind: "not-leader" }], /not executed: this node is no longer the leader/],
    [[{ kind: "unknown", reason: "lost" }], /outcome unknown: lost/],
    [Array(502).fill({ kind: "busy", reason: "catching up" }), /not executed: catching up/],
  ] as const) {
    faults.splice(0, faults.length, ...outcomes);
    await assert.rejects(join(), error);
  }
  faults.splice(0, faults.length, { kind: "conflict", key: "a" }, { kind: "busy", reason: "catching up" });
  await join();
  assert.deepEqual(changed, ["add-learner 9"]);
});
