import type { LocalServer } from "#apps/local/local-server.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { LocalCluster } from "../local-cluster.ts";

export interface FaultContext {
  readonly cluster: LocalCluster;
  /** Separate for each fault, so that omitting others does not change what it draws. */
  readonly random: SeededRandom;
  /** The leader the first time that a kind of fault occurs, and then half of the time. */
  readonly victim: LocalServer;
  /** Describes the fault for the report, when it starts. */
  readonly say: (what: string) => void;
  readonly interrupted: AbortSignal;
  /** Returns early on Ctrl-C. */
  readonly wait: (ms: number) => Promise<void>;
}

/**
 * Breaks something, and resolves when that is over. The run then restarts stopped nodes and heals all links.
 */
export interface Fault {
  /** No other fault may occur at the same time. */
  readonly isAlone?: boolean;
  /** What it acts on, if that exists only once. Two such faults never overlap. */
  readonly target?: string;
  readonly needs?: "proxies" | "small disks" | "raft storage" | "verified reads" | "previous release";
  /** All nodes stay up and connected, so every request must get a response. */
  readonly keepsNodesUp?: boolean;
  readonly run: (context: FaultContext) => Promise<void>;
}

export type Faults = Readonly<Record<string, Fault>>;
