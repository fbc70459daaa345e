// The leader's first request thread, with a real store and barrier. The test decides what Raft reports.
import type { AutopilotOptions } from "#cluster/membership/autopilot/autopilot.ts";
import type { ClusterStatus, MemberProgress, MemberView } from "#cluster/membership/cluster-view.ts";
import { memberKey, memberRecord, writeMember } from "#cluster/membership/member.ts";
import { MembershipChanges, type MembershipSteps } from "#cluster/membership/membership-changes.ts";
import type { Check, Outcome } from "#storage/consensus.ts";
import { decodePayload } from "#storage/entry-payload.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { transact } from "../../../core/tokens/stage/token-state.ts";

export type Described = Partial<MemberView & MemberProgress>;
export const PIN = "ab".repeat(32);

function recordOf(incarnation: number, described: Described) {
  const {
    nodeId = `coffer-${incarnation - 1}`,
    clusterAddr = `${nodeId}:8201`,
    wantsVote = true,
  } = described;
  const { site, redirectAddr, joinedAtMs = 0 } = described;
  return {
    incarnation,
    nodeId,
    clusterAddr,
    forwardingAddr: clusterAddr,
    pins: [PIN],
    site,
    redirectAddr,
    wantsVote,
    joinedAtMs,
  };
}

/** @param described healthy voters by default. Their IDs count from 1, and the first one leads. */
export async function aLeader(...described: Described[]) {
  const core = await aCore();
  const { node, store, clock, logger } = core;
  node.status.set("leader", 1);
  await transact(core, (transaction) => {
    for (const [at, one] of described.entries()) writeMember(transaction, recordOf(at + 1, one));
  });
  const healthy = {
    isVoter: true,
    isSealed: false,
    isConnected: true,
    match: 500,
    connectedMs: 60_000,
    heardMsAgo: 0,
  };
  const members = described.map(
    (one, at) => ({ ...healthy, ...recordOf(at + 1, one), ...one }) as MemberView & MemberProgress,
  );
  /** Each change of the membership, as text. */
  const changed: string[] = [];
  /** The outcomes of the next changes, instead of a commit. */
  const faults: Outcome[] = [];
  const status = { leader: 1, leadingMs: 10 ** 9, lastIndex: 500, committed: 500, membersIndex: 7 };
  const calls: Record<string, (argument: never) => unknown> = {
    clusterView: () => ({ ids: { clusterId: "c", lineageId: "l" }, members }),
    clusterStatus: () =>
      ({
        ...status,
        isOpenLeader: node.status.isOpenLeader,
        progress: members.slice(1),
        membership: { voters: members.flatMap((one) => (one.isVoter ? one.incarnation : [])) },
      }) as unknown as ClusterStatus,
    async changeMembership({
      steps,
      payload,
      membersIndex,
      ...rest
    }: {
      steps: MembershipSteps;
      payload: Uint8Array;
      checks: Check[];
      epoch: number;
      membersIndex: number;
    }) {
      if (membersIndex < status.membersIndex) return { kind: "busy", reason: "the members have changed" };
      const outcome =
        faults.shift() ??
        (await core.consensus.propose({ ...rest, id: node.nextId(), writes: decodePayload(payload).writes }));
      if (outcome.kind !== "committed") return outcome;
      changed.push(steps.map(({ action, nodeId }) => `${action} ${nodeId}`).join(", "));
      status.membersIndex++;
      return outcome;
    },
  };
  const { barrier, cache } = core.thread;
  const parts = {
    logger,
    thread: {
      ...{ store, barrier, cache, clock, logger, status: node.status },
      logTimeMs: () => clock.logTimeMs(),
      nextId: () => node.nextId(),
      pause: async (ms: number) => clock.tick(ms),
    },
    cluster: {
      consensus: { call: async (name: string, argument: never) => calls[name]?.(argument) },
      members: {
        members,
        member: (id: number) => members.find(({ incarnation }) => incarnation === id),
        named: (name: string) => members.find(({ nodeId }) => nodeId === name),
      },
    },
    verifier: { isGenuine: (id: number) => id <= members.length },
  } as unknown as Pick<AutopilotOptions, "logger" | "thread" | "cluster" | "verifier">;
  const changes = new MembershipChanges(parts.thread, parts.cluster.consensus);
  const stored = (id: number) => {
    const record = store.get(memberKey(id));
    return record && memberRecord.decode(record.value);
  };
  return { core, parts: { ...parts, changes }, members, status, calls, changed, faults, stored };
}
