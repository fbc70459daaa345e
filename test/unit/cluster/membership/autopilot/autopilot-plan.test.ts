// When autopilot gives votes and takes members out.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type AutopilotConfig,
  autopilotFault,
  DEFAULT_AUTOPILOT,
} from "#cluster/membership/autopilot/autopilot-config.ts";
import {
  autopilotStep,
  healthOf,
  type ObservedMember,
} from "#cluster/membership/autopilot/autopilot-plan.ts";

const LAST = 5000;
const MINUTE = 60_000;
const CLEANS = { cleansUpDeadServers: true, minQuorum: 3, deadMs: MINUTE } as const;

function member(incarnation: number, more: Partial<ObservedMember> = {}): ObservedMember {
  return {
    incarnation,
    isLeader: incarnation === 1,
    isVoter: true,
    wantsVote: true,
    match: LAST,
    heardMsAgo: 0,
    connectedForMs: MINUTE,
    ...more,
  };
}

const dead = (incarnation: number, more: Partial<ObservedMember> = {}) =>
  member(incarnation, { heardMsAgo: 2 * MINUTE, connectedForMs: 0, ...more });

function step(members: readonly ObservedMember[], given: Partial<AutopilotConfig> = {}) {
  const config = { ...DEFAULT_AUTOPILOT, ...given };
  return autopilotStep(
    members.map((one) => healthOf(one, config, LAST)),
    config,
    LAST,
  );
}

const learner = (more: Partial<ObservedMember> = {}) => member(4, { isVoter: false, ...more });
const three = [member(1), member(2), member(3)];
const promotes4 = { kind: "promote", incarnations: [4] };

test("a new member gets its vote once it has been healthy for the stabilization time", () => {
  const given = { stabilizationMs: 20_000 };
  assert.equal(step([...three, learner({ connectedForMs: 19_999 })], given), undefined);
  assert.deepEqual(step([...three, learner({ connectedForMs: 20_000 })], given), promotes4);
});

test("with fewer than three voters it gets its vote as soon as it has caught up", () => {
  const isNew = { connectedForMs: 1 };
  assert.deepEqual(step([member(1), learner(isNew)]), promotes4);
  assert.equal(step([member(1), learner({ ...isNew, match: LAST - 101 })]), undefined);
});

test("a member that wants no vote, lags or is silent gets no vote", () => {
  assert.equal(step([...three, learner({ wantsVote: false })]), undefined);
  assert.equal(step([...three, learner({ match: LAST - 1001 })]), undefined);
  assert.equal(step([...three, learner({ heardMsAgo: 10_000 })]), undefined);
});

test("dead members are removed only if cleanup is enabled, and after its threshold", () => {
  const members = [...three, dead(4)];
  assert.equal(step(members, { deadMs: MINUTE }), undefined);
  assert.deepEqual(step(members, CLEANS), { kind: "remove", incarnation: 4 });
  assert.equal(step(members, { ...CLEANS, deadMs: 3 * MINUTE }), undefined);
});

test("cleanup never goes below min_quorum", () => {
  assert.equal(step([...three, dead(4)], { ...CLEANS, minQuorum: 4 }), undefined);
  assert.equal(step([member(1), member(2), dead(3)], CLEANS), undefined);
});

test("a dead non-voter is always removed, but no voter while half of them are dead", () => {
  const mute = dead(4, { isVoter: false, wantsVote: false });
  assert.deepEqual(step([member(1), member(2), dead(3), mute], CLEANS), { kind: "remove", incarnation: 4 });
  assert.equal(step([...three, dead(4), dead(5), dead(6)], CLEANS), undefined);
});

test("settings that would remove healthy members are rejected", () => {
  const faultOf = (given: Partial<AutopilotConfig>) => autopilotFault({ ...DEFAULT_AUTOPILOT, ...given });
  assert.match(faultOf({ ...CLEANS, minQuorum: 2 }) ?? "", /min_quorum must be set/);
  assert.match(faultOf({ ...CLEANS, deadMs: MINUTE - 1 }) ?? "", /less than 1m/);
  assert.equal(faultOf(CLEANS), undefined);
});

test("cleanup keeps an unreachable site, and removes a dead node of a reachable one", () => {
  const remote = { isVoter: false, wantsVote: false, site: "zurich" };
  const cleanup = (other: ObservedMember) => step([...three, dead(4, remote), other], CLEANS);
  assert.equal(cleanup(dead(5, remote)), undefined);
  assert.equal(
    cleanup(member(5, { ...remote, connectedForMs: 100 })),
    undefined,
    "the partition has just healed",
  );
  assert.deepEqual(cleanup(member(5, remote)), { kind: "remove", incarnation: 4 });
});

test("a node in an interrupted failover is not healthy", () => {
  assert.equal(healthOf(learner({ isFailoverPending: true }), DEFAULT_AUTOPILOT, LAST).isHealthy, false);
});
