// This node's list of conditions, on the first request thread (docs/decisions/conditions.md).
import type { ConsensusCaller } from "#cluster/membership/consensus-methods.ts";
import { Transaction } from "#core/state/transaction.ts";
import { type OwnReport, ofUnreadData } from "#core/verification/conditions/cluster-report.ts";
import { storedFindings } from "#core/verification/conditions/cluster-rules.ts";
import {
  type Condition,
  type ConditionScope,
  distinct,
  type Finding,
  finding,
  Starts,
} from "#core/verification/conditions/condition.ts";
import { memberFindings } from "#core/verification/conditions/member-rules.ts";
import { type NodeFacts, nodeFindings, STALLED_WRITE_MS } from "#core/verification/conditions/node-rules.ts";
import { ofFailingRequests } from "#core/verification/conditions/request-rules.ts";
import { type ObservedCluster, verdictOf } from "#core/verification/conditions/verdict.ts";
import type { Logger } from "#lib/base/logger.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { Observation } from "#raft/grpc/peer-protocol.ts";
import type { StatusCell } from "#storage/shared/node-status.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { pause } from "../../system-clock.ts";
import type { ThreadCore } from "../thread-core.ts";
import { ClusterObserver } from "./cluster-observer.ts";
import { lossRecorder } from "./leader-losses.ts";
import { NodeFactReader } from "./node-facts.ts";
import { storedFacts } from "./stored-facts.ts";
import { ThrottledScan } from "./throttled-scan.ts";
import { workFindings } from "./work-findings.ts";

/** To learn when a condition began, and to announce it. Every reader gets current facts. */
const POLL_MS = 10_000;
/** Changes that affect the verdict are announced within this time. */
const WATCH_MS = 1000;
const WATCHED: readonly StatusCell[] = [
  "unsealed",
  "leader",
  "auditBlocked",
  "diskRoom",
  "stateDamaged",
  "repairsState",
  "halted",
  "moved",
  "storeFault",
];
/** Long enough for a pending probe to count as a slow write. */
const PROBE_WAIT_MS = 600;
/** Well within the time for which other members and scrapes wait. */
const SCAN_WAIT_MS = 500;
const SCRAPE_WAIT_MS = 250;

export class NodeConditions {
  readonly #data: RequestThreadData;
  readonly #core: ThreadCore;
  readonly #logger: Logger;
  readonly #facts: NodeFactReader;
  readonly #observer: ClusterObserver;
  readonly #consensus: ConsensusCaller;
  readonly #starts = new Starts();
  readonly #stored: ThrottledScan<readonly Condition[]>;
  readonly #recordLoss: () => Promise<void>;
  readonly #stop: () => void;
  #reading: Promise<OwnReport> | undefined;
  #watched = { signs: "", atMs: Number.NEGATIVE_INFINITY };
  #announced = "";
  #explained = { isNow: false, untilMs: 0 };
  #shown: readonly Condition[] = [];

  constructor(data: RequestThreadData, core: ThreadCore, consensus: ConsensusCaller) {
    const { thread, telemetry } = core;
    const starts = new Starts();
    this.#data = data;
    this.#core = core;
    this.#logger = thread.logger.named("conditions");
    this.#facts = new NodeFactReader(data, core);
    this.#observer = new ClusterObserver(data, core);
    this.#consensus = consensus;
    this.#stored = new ThrottledScan({
      scan: async () => starts.follow(storedFindings(await storedFacts(core)), thread.clock.wallMs()),
      failed: (error) => this.#logFailure(error),
      nowMs: thread.monotonicMs,
      timeout: () => pause(SCAN_WAIT_MS),
    });
    this.#recordLoss = lossRecorder(thread);
    this.#stop = alignedInterval(WATCH_MS, () => this.#watch());
    telemetry.instruments.meter.gauges(() => this.#gauges());
  }

  async read(scope: ConditionScope): Promise<OwnReport> {
    if (scope === "live") return await this.#live();
    const { probe } = this.#facts;
    const [stored] = await Promise.all([
      this.#core.node.leader().isSelf ? this.#ofStoredData() : undefined,
      probe.waitMs < PROBE_WAIT_MS &&
        Promise.race([probe.run("device"), pause(PROBE_WAIT_MS - probe.waitMs)]),
    ]);
    const live = await this.#live();
    this.#shown = distinct([...live.conditions, ...(stored ?? [])]);
    // A node that has become the leader in the meantime has not read the stored data.
    return { ...live, conditions: this.#shown, leaderTerm: stored && live.leaderTerm };
  }

  /** If the list takes longer, the scrape shows the previous one. Never rejects. */
  async beforeScrape(): Promise<void> {
    await Promise.race([this.read("all").catch((error) => this.#logFailure(error)), pause(SCRAPE_WAIT_MS)]);
  }

  close(): void {
    this.#stop();
  }

  /** Reads the facts when cheap signs of them have changed. A sealed node is idle, and reads them always. */
  #watch(): void {
    const { thread, node } = this.#core;
    const nowMs = thread.monotonicMs();
    const { waitMs, error } = this.#facts.writes;
    const cells = WATCHED.map((cell) => thread.status.get(cell));
    const signs = JSON.stringify([cells, this.#observer.links(), waitMs >= STALLED_WRITE_MS, error]);
    if (thread.status.isOpenLeader && !node.isSealed()) {
      this.#stored.keepRecent();
      this.#recordLoss().catch((error) => this.#logFailure(error));
    }
    const isDue = nowMs - this.#watched.atMs >= POLL_MS;
    if (!isDue && signs === this.#watched.signs && !node.isSealed()) return;
    if (isDue) void this.#facts.probe.run("file system");
    this.#watched = { signs, atMs: isDue ? nowMs : this.#watched.atMs };
    this.#live().catch((error) => this.#logFailure(error));
  }

  /** Simultaneous callers share one reading. */
  #live(): Promise<OwnReport> {
    this.#reading ??= this.#readLive().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #readLive(): Promise<OwnReport> {
    const { node, thread } = this.#core;
    const [facts, behind] = await Promise.all([this.#facts.read(), this.#behind()]);
    const name = this.#name;
    const own = nodeFindings(facts).map((one) => ({ ...one, node: name }));
    const observation = { conditions: [...new Set(own.map((one) => one.name))], ...this.#observer.links() };
    this.#announce(observation);
    const cluster = this.#observer.cluster(observation, !facts.storage.isDamaged);
    const { isSelf: leads } = node.leader();
    const ofRequests = await this.#ofRequests(facts, cluster);
    const ofMembers = leads || facts.standing === "leaderless" ? memberFindings(cluster) : [];
    const findings = [...own, ...ofMembers, ...behind, ...workFindings(this.#core, name), ...ofRequests];
    return {
      name,
      conditions: this.#starts.follow(findings, facts.nowMs),
      cluster,
      leaderTerm: leads ? thread.status.openLeaderTerm : undefined,
    };
  }

  /** Failures that the verdict explains do not count, so they end with their cause. */
  async #ofRequests({ standing, refusal }: NodeFacts, cluster: ObservedCluster): Promise<Finding[]> {
    const node = this.#name;
    const verdict = verdictOf(cluster);
    const isExplained =
      standing !== "serving" || verdict?.canWrite === false || verdict?.failing.includes(node) === true;
    if (isExplained || this.#explained.isNow)
      this.#explained = { isNow: isExplained, untilMs: this.#core.thread.monotonicMs() };
    const failing = await this.#core.responses.failing(this.#explained.untilMs);
    return ofFailingRequests(failing, refusal?.ageMs).map((one) => ({ ...one, node }));
  }

  async #behind(): Promise<Finding[]> {
    const { thread, membership } = this.#core;
    if (!thread.status.isOpenLeader || thread.barrier.isSealed) return [];
    // The node may be sealed in the meantime, or its data damaged. Both are conditions of their own.
    const names = await membership
      .behind(new Transaction({ ...thread, nowMs: thread.logTimeMs() }))
      .catch(() => []);
    return names.map((node) => finding("member-behind", { node }));
  }

  #announce(observation: Observation): void {
    // The consensus thread adds whether the node has moved.
    const text = JSON.stringify([observation, this.#core.thread.status.get("moved")]);
    if (text === this.#announced) return;
    this.#announced = text;
    this.#consensus.call("announce", observation).catch((error) => this.#logFailure(error));
  }

  async #ofStoredData(): Promise<readonly Condition[]> {
    const found = await this.#stored.read();
    return found ?? [{ ...ofUnreadData(this.#name), sinceMs: this.#core.thread.clock.wallMs() }];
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
