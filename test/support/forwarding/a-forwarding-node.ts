// The parts of a request thread that forwarding uses: an unsealed standby whose leader is node 2.
import type { ForwardingNode } from "#apps/server/request/forwarding/forwarding-node.ts";
import { CrashReports } from "#cluster/forwarding/crash-reports.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

export const SELF = 1;
export const THERE = { id: 2, apiAddress: "https://b:8200", isRedirectOnly: false };

type Part = "thread" | "data" | "paths" | "pipeline" | "links" | "leaderRequests" | "snapshots" | "confirmed";

/** @param given members that replace the defaults. Getters stay getters. */
export function aForwardingNode(given: Partial<Record<Part | "queues", object>> = {}): ForwardingNode {
  const part = (name: Part, defaults: object = {}) =>
    Object.defineProperties(defaults, Object.getOwnPropertyDescriptors(given[name] ?? {}));
  const crashes = new CrashReports(CrashReports.memory());
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const clock = { monotonicMs: () => 0 };
  return {
    thread: part("thread", { status, clock, barrier: { isSealed: false }, pause: async () => {} }),
    data: part("data", { readsOnStandbys: false, storageType: "raft" }),
    parts: {
      pipeline: part("pipeline"),
      tokens: { countsUses: () => false },
      paths: part("paths", {
        of: () => undefined,
        loginMountOf: () => undefined,
        onlyReads: ({ operation }: Request) => isReadOperation(operation),
        isRepeatable: () => false,
        isTransactional: () => false,
      }),
    },
    links: part("links", {
      isLeading: false,
      leader: THERE,
      guess: { current: () => undefined },
      crashes,
      hasCrashed: crashes.watch(SELF),
      meter: { refusedResend: () => {}, staleRead: () => {} },
    }),
    leaderRequests: part("leaderRequests"),
    queues: given.queues ?? { delaysForwarding: false, countForwarded: (response: unknown) => response },
    snapshots: part("snapshots"),
    confirmed: part("confirmed"),
  } as unknown as ForwardingNode;
}
