// This node's list of conditions, on the first request thread (docs/decisions/conditions.md).
import { memberFindings, storedFindings } from "#core/verification/conditions/cluster-rules.ts";
import {
  type Condition,
  type ConditionScope,
  distinct,
  finding,
  Starts,
} from "#core/verification/conditions/condition.ts";
import { nodeFindings } from "#core/verification/conditions/node-rules.ts";
import type { Logger } from "#lib/base/logger.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { pause } from "../../system-clock.ts";
import type { ThreadCore } from "../thread-core.ts";
import { NodeFactReader } from "./node-facts.ts";
import { storedFacts } from "./stored-facts.ts";
import { ThrottledScan } from "./throttled-scan.ts";
import { workFindings } from "./work-findings.ts";

/** Only to learn when a condition began: every reader gets current facts. */
const POLL_MS = 10_000;
/** Well within the time for which other members and scrapes wait. */
const SCAN_WAIT_MS = 500;
const SCRAPE_WAIT_MS = 250;

export class NodeConditions {
  readonly #data: RequestThreadData;
  readonly #core: ThreadCore;
  readonly #logger: Logger;
  readonly #facts: NodeFactReader;
  readonly #starts = new Starts();
  readonly #stored: ThrottledScan<readonly Condition[]>;
  readonly #stop: () => void;
  #reading: Promise<readonly Condition[]> | undefined;
  #shown: readonly Condition[] = [];

  constructor(data: RequestThreadData, core: ThreadCore) {
    const { thread, telemetry } = core;
    const starts = new Starts();
    this.#data = data;
    this.#core = core;
    this.#logger = thread.logger.named("conditions");
    this.#facts = new NodeFactReader(data, core);
    this.#stored = new ThrottledScan({
      scan: async () => starts.follow(storedFindings(await storedFacts(core)), thread.clock.wallMs()),
      failed: (error) => this.#logFailure(error),
      nowMs: thread.monotonicMs,
      timeout: () => pause(SCAN_WAIT_MS),
    });
    this.#stop = alignedInterval(POLL_MS, () => void this.#live().catch((error) => this.#logFailure(error)));
    telemetry.instruments.meter.gauges(() => this.#gauges());
  }

  async read(scope: ConditionScope): Promise<readonly Condition[]> {
    const live = await this.#live();
    if (scope === "live") return live;
    const all = this.#core.node.leader().isSelf ? [...live, ...(await this.#ofStoredData())] : live;
    this.#shown = distinct(all);
    return this.#shown;
  }

  /** If the list takes longer, the scrape shows the previous one. Never rejects. */
  async beforeScrape(): Promise<void> {
    await Promise.race([this.read("all").catch((error) => this.#logFailure(error)), pause(SCRAPE_WAIT_MS)]);
  }

  close(): void {
    this.#stop();
  }

  /** Simultaneous callers share one reading. */
  #live(): Promise<readonly Condition[]> {
    this.#reading ??= this.#readLive().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #readLive(): Promise<readonly Condition[]> {
    const facts = await this.#facts.read();
    const { membership, node } = this.#core;
    const own = nodeFindings(facts).map((one) => ({ ...one, node: this.#name }));
    const judgesMembers = node.leader().isSelf || facts.standing === "leaderless";
    const ofMembers = judgesMembers ? memberFindings(membership.withClusterPort) : [];
    return this.#starts.follow([...own, ...ofMembers, ...workFindings(this.#core, this.#name)], facts.nowMs);
  }

  async #ofStoredData(): Promise<readonly Condition[]> {
    const found = await this.#stored.read();
    if (found) return found;
    const unchecked = finding("node-unchecked", {
      node: this.#name,
      cause: "the leader has not finished reading the cluster's data",
      remedy: "Run the command again, and check the node's log if this persists.",
    });
    return [{ ...unchecked, sinceMs: this.#core.thread.clock.wallMs() }];
  }

  get #name(): string {
    const { incarnation, nodeId } = this.#data.record;
    return this.#core.membership.nameOf(incarnation) ?? nodeId;
  }

  #gauges(): GaugeReading[] {
    const groups = Map.groupBy(this.#shown, ({ name, severity }) => `${name} ${severity}`);
    return Array.from(groups.values(), (group) => {
      const { name: condition, severity } = group[0] as Condition;
      return gauge("coffer.conditions", group.length, { condition, severity });
    });
  }

  #logFailure(error: unknown): void {
    if (!this.#core.thread.barrier.isSealed)
      this.#logger.warn("could not check the conditions", { error: String(error) });
  }
}
