// The consensus thread's metrics: its meter, gauges of Raft, and log lines about leadership.
import type { MessagePort } from "node:worker_threads";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { GaugeReading, Reading } from "#lib/metrics/reading.ts";
import type { NodeRole } from "#raft/node/ports.ts";
import type { OrderedLog } from "#storage/ordered-log.ts";
import type { RaftReplicatedNodeOptions } from "#storage/raft/raft-replicated-node.ts";
import type { ReplicatedNodeOptions } from "#storage/replicated/replicated-node-options.ts";
import { Rpc } from "../../links/rpc.ts";
import { ConsensusMeters } from "../metrics/raft.ts";
import { type RaftFigures, raftGauges } from "../metrics/raft-gauges.ts";
import { meterLog, ThreadMeter } from "./thread-meter.ts";

/** Called by the main thread. */
export type ConsensusTelemetryMethods = { readMeter(): Reading };

export class ConsensusTelemetry {
  readonly meters: ConsensusMeters;
  readonly #meter: ThreadMeter;
  #peerName: (raftId: number) => string = String;
  readonly #rpc: Rpc<Record<string, never>>;

  constructor(options: { port: MessagePort; clock: Clock; logger: Logger; maxMounts: number }) {
    const { port, logger } = options;
    const meter = new ThreadMeter({ ...options, thread: "consensus" });
    meterLog(meter, logger);
    this.#meter = meter;
    this.meters = new ConsensusMeters({ ...options, meter, peerName: (raftId) => this.#peerName(raftId) });
    const methods: ConsensusTelemetryMethods = { readMeter: () => meter.read() };
    this.#rpc = new Rpc(port, methods);
  }

  /** @param figures read at each scrape. @param peerName the name of a member that operators see */
  show(
    figures: () => Omit<RaftFigures, "sinceHeardMs" | "peerName">,
    peerName: (raftId: number) => string,
  ): void {
    this.#peerName = peerName;
    const sinceHeardMs = (peer: number): number | undefined => this.meters.sinceHeardMs(peer);
    this.#meter.gauges(() => raftGauges({ ...figures(), sinceHeardMs, peerName }));
  }

  gauges(read: () => GaugeReading[]): void {
    this.#meter.gauges(read);
  }

  close(): void {
    this.#meter.close();
    this.#rpc.close();
  }
}

type Reports = Pick<ReplicatedNodeOptions<OrderedLog>, "onRole" | "onVerified">;

export interface NodeReportsOptions {
  readonly logger: Logger;
  /** The name of the member that operators see. */
  readonly nameOf: (member: number) => string;
  readonly onVerified: () => void;
}

/** Reports events of the node in the log. */
export function nodeReports({ logger, nameOf, onVerified }: NodeReportsOptions): Reports {
  return {
    onRole: leaderReports(logger, nameOf),
    onVerified: (records) => {
      onVerified();
      logger.info("verified the hash of the state", { records });
    },
  };
}

const WAITS = {
  "log-unconfirmed":
    "waiting for voters: this node cannot vote until a majority confirms that its log is complete",
  "no-majority": "waiting for voters: electing a leader needs a majority",
};

/** Logs the events that only Raft has. */
export function raftReports(
  logger: Logger,
  meters: Pick<ConsensusMeters, "alarm">,
  nameOf: NodeReportsOptions["nameOf"],
  isRemoved: () => boolean,
): Pick<RaftReplicatedNodeOptions, "onAlarm" | "onStuck" | "onWaiting"> {
  return {
    onWaiting: ({ state, voters }) => {
      // The others may well have a leader, which a recovery of this node would split.
      if (isRemoved()) return;
      logger.warn(
        `${WAITS[state]}; start or reconnect the missing voters, including any that was just removed, or, if they are permanently lost, run "coffer operator raft recover"`,
        { voters: voters.map(nameOf).join(", ") },
      );
    },
    onAlarm: (alarm) => {
      meters.alarm(alarm);
      logger.error("raft alarm", { ...alarm });
    },
    onStuck: (stillMs) =>
      logger.warn(
        "stepping down: members respond to heartbeats, but writes do not reach a majority; check whether large packets are lost (MTU)",
        { seconds: Math.round(stillMs / 1000) },
      ),
  };
}

/** Logs one line when another node leads, or none does. Steps of an election are logged at level `debug`. */
function leaderReports(logger: Logger, nameOf: NodeReportsOptions["nameOf"]): (role: NodeRole) => void {
  let known = { leader: 0, term: 0 };
  return ({ role, term, leader, reason }) => {
    logger.debug("raft role", { role, term });
    const isNews = leader !== known.leader || (leader !== 0 && term !== known.term);
    if (!isNews) return;
    known = { leader, term };
    const fields = { term, ...(reason !== undefined && { reason }) };
    if (role === "leader") logger.info("this node is the leader", fields);
    else if (leader !== 0) logger.info("another node is the leader", { leader: nameOf(leader), ...fields });
    else logger.info("the cluster has no leader: starting an election", fields);
  };
}
