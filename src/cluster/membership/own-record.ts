// A cluster migrated from another storage backend has no member records, so its first leader writes its own.
// The other nodes join.
import { PeriodicLeaderTask } from "#core/state/leader-task.ts";
import type { MembershipDependencies } from "./dependencies.ts";
import type { JoinRequest } from "./joining/join-protocol.ts";
import { memberKey, writeMember } from "./member.ts";
import type { MembershipChanges } from "./membership-changes.ts";

export interface OwnRecordOptions {
  readonly thread: MembershipDependencies;
  readonly changes: MembershipChanges;
  readonly request: () => Omit<JoinRequest, "isNonVoter">;
}

const LOOK_MS = 60_000;

export function ownRecordTask({ thread, changes, request }: OwnRecordOptions): PeriodicLeaderTask {
  const { store, logger, pause } = thread;
  const work = async (): Promise<void> => {
    const { incarnation, nodeId, clusterAddr, forwardingAddr, pins } = request();
    const contact = { incarnation, clusterAddr, forwardingAddr, pins };
    await changes.run((transaction) => {
      if (store.get(memberKey(incarnation)) !== undefined) return undefined;
      writeMember(transaction, { ...contact, nodeId, wantsVote: true, joinedAtMs: transaction.nowMs });
      return [{ action: "update", nodeId: incarnation }];
    });
  };
  return new PeriodicLeaderTask({ name: "this node's own record", everyMs: LOOK_MS, work, logger, pause });
}
