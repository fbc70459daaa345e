// The real lifecycle and runner over a replicated node that only records what is asked of it.
import { setImmediate as turn } from "node:timers/promises";
import type { Halt } from "#cluster/membership/node-file.ts";
import { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import { NodeRunner } from "#cluster/repair/node-runner.ts";
import type { OrderedLog } from "#storage/ordered-log.ts";
import type { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

export interface StubHooks {
  /** Resolves when a halted node has applied its committed entries. */
  readonly drain?: () => Promise<unknown>;
  /** Resolves when log and state are recovered for a rejoin. */
  readonly recover?: () => Promise<unknown>;
  /** A node rejoins Raft. */
  readonly run?: () => unknown;
  /** Whether the node leads, and waits for its successor in a handover. */
  readonly isLeader?: () => boolean;
}

export interface StubRunner {
  readonly status: NodeStatus;
  readonly lifecycle: NodeLifecycle;
  readonly runner: NodeRunner;
  /** Such as "start 1" and "abandon 1", where 1 is the first node. */
  readonly calls: string[];
}

/** @param halt as the previous process has recorded it */
export async function stubRunner(hooks: StubHooks = {}, halt?: Halt): Promise<StubRunner> {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const lifecycle = new NodeLifecycle(status, halt);
  const calls: string[] = [];
  let draining: Promise<unknown> | undefined;
  let created = 0;
  const makeNode = (number: number) => ({
    log: {
      get role() {
        return { role: hooks.isLeader?.() ? "leader" : "follower", leader: 1 };
      },
      transferLeadership: () => true,
    },
    clock: { forget: () => {} },
    proposals: { figures: { uncertain: 0 } },
    start: () => {
      calls.push(`start ${number}`);
      if (number > 1) hooks.run?.();
    },
    stopServing: () => {
      if (lifecycle.halt) draining = hooks.drain?.();
    },
    applyCommitted: () => draining !== undefined,
    abandon: () => calls.push(`abandon ${number}`),
    close: (done: () => void) => {
      calls.push(`close ${number}`);
      done();
    },
  });
  const runner = new NodeRunner({
    lifecycle,
    create: async () => {
      if (created > 0) await hooks.recover?.();
      return makeNode(++created) as never as ReplicatedNode<OrderedLog>;
    },
    replaced: () => {},
    abandoned: async () => {},
    work: () => {},
    pause: async () => {
      await (draining ?? turn());
      draining = undefined;
    },
  });
  await runner.start(undefined);
  return { status, lifecycle, runner, calls };
}
