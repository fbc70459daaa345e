// A Raft-backed replicated node, used by the server and the simulator.
import { ReplicatedNode } from "../replicated/replicated-node.ts";
import {
  DEFAULT_NODE_LIMITS,
  type NodeMeter,
  type ReplicatedNodeOptions,
} from "../replicated/replicated-node-options.ts";
import { type RaftLimits, RaftLog, type RaftLogOptions, type RaftMeter } from "./raft-log.ts";

export type RaftReplicatedNode = ReplicatedNode<RaftLog>;

export type RaftReplicatedNodeOptions = Omit<ReplicatedNodeOptions<RaftLog>, "openLog" | "meter"> &
  Omit<RaftLogOptions, "meter"> & { readonly meter?: NodeMeter & RaftMeter };

const MIB = 1024 * 1024;

export const DEFAULT_RAFT_LIMITS: RaftLimits = {
  ...DEFAULT_NODE_LIMITS,
  core: {},
  timing: {},
  cacheBytes: 8 * MIB,
};

export function makeRaftNode(options: RaftReplicatedNodeOptions): RaftReplicatedNode {
  return new ReplicatedNode({ ...options, openLog: (user) => new RaftLog(options, user) });
}
