// Runs this node's part of the cluster integrity check: every record of its state, and conditions that need
// an operator. It runs in the background on the first request thread.
import { withDistinctIds } from "#cluster/membership/cluster-view.ts";
import type { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { StateCheck } from "#core/verification/state-check.ts";
import { countFindings, VERIFICATION_REPORT } from "#core/verification/verification-paths.ts";
import {
  type NodeReport,
  VERIFICATION_KEY,
  verificationRecord,
} from "#core/verification/verification-record.ts";
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { isCorruption } from "#lib/base/is-corruption.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import type { PageSize } from "#storage/level/level-ranges.ts";
import { findRestartObstacle } from "#storage/level/manifest-damage.ts";
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { hasCorruptTable } from "#storage/level/table-damage.ts";
import { hasNewSplitKey } from "#storage/level/table-order.ts";
import { APPLIED_STATE_KEY, decodeAppliedState } from "#storage/state/applied-state.ts";
import type { StateMark } from "#storage/state/state-marks.ts";
import type { WriteAsNode } from "../listener-certificates/issue-certificate.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { RequestTelemetry } from "../observability/threads/request-telemetry.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import { clusterFacts } from "./conditions/cluster-facts.ts";
import { repairedAtMs, sealFacts } from "./conditions/node-facts.ts";
import type { RemoteNode } from "./remote-node.ts";
import type { ServerServices } from "./server-services.ts";

export interface NodeVerificationOptions {
  readonly data: Pick<RequestThreadData, "record" | "dataDirectory" | "facts">;
  readonly thread: CoreResources;
  readonly peers: Pick<ClusterEndpoint, "state" | "consensus" | "members">;
  readonly node: Pick<RemoteNode, "sealCondition" | "sealConfig" | "progress">;
  readonly telemetry: Pick<
    RequestTelemetry,
    "configuration" | "certificateEnds" | "secretExpiries" | "instruments"
  >;
  readonly membership: Pick<MembershipOperations, "nodes">;
  readonly parts: Pick<ServerServices, "effectServices">;
  readonly audit: { readonly deviceCount: number };
  readonly writeAsNode: WriteAsNode;
  readonly checkSnapshots: (
    isLeader: boolean,
    closing: AbortSignal,
  ) => Promise<NodeReport["snapshotProblems"]>;
}

type CheckedState = ReturnType<StateCheck["conclude"]> &
  Pick<NodeReport, "restartObstacle"> & { readonly mark?: StateMark };

/** The report on a state that cannot be read safely. */
const CORRUPT: CheckedState = { records: 0, bytes: 0, damaged: [], isWhole: false };

const PAGES: PageSize = { bytes: 512 * 1024, records: 1024 };
/** The thread serves requests between the pages: 5 % of its time at most go into the check. */
const PAUSE_FACTOR = 20;
const POLL_MS = 100;
/** These differ from node to node. */
const OWN_SETTINGS: ReadonlySet<string> = new Set([
  "api_addr",
  "cluster_addr",
  "listeners",
  "log_file",
  "pid_file",
  "plugin_directory",
  "storage",
]);

export class NodeVerification {
  readonly #options: NodeVerificationOptions;
  readonly #closing = new AbortController();
  readonly #logger: Logger;
  #running: Promise<void> = Promise.resolve();
  /** ID of the current or last check. */
  #id = "";
  /** The name under which this node reports. */
  #name: string;

  constructor(options: NodeVerificationOptions) {
    this.#options = options;
    this.#logger = options.thread.logger.named("verification");
    this.#name = this.#listedName;
    options.peers.members.onChange(() => this.#followName());
    options.thread.cache.onChange("core", (key) => {
      if (key === undefined || key === VERIFICATION_KEY) this.#beginIfAsked();
    });
    options.telemetry.instruments.meter.gauges(() => this.#gauges());
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  #gauges(): GaugeReading[] {
    const { thread, membership, parts } = this.#options;
    if (!thread.status.isOpenLeader || thread.barrier.isSealed) return [];
    const last = thread.cache.read(verificationRecord, VERIFICATION_KEY).value;
    const facts = clusterFacts({ thread, membership, effectServices: parts.effectServices });
    const hold = gauge("coffer.leases_on_hold", facts.holdReason === undefined ? 0 : 1);
    const replaced = gauge("coffer.seal_key_replaced", facts.replacedSealKeys?.length ? 1 : 0);
    if (!last) return [hold, replaced];
    const counts = countFindings(last, facts);
    return [
      hold,
      replaced,
      gauge("coffer.verification_start_time_seconds", last.startedAtMs / 1000),
      ...Object.entries(counts).map(([severity, count]) =>
        gauge("coffer.verification_findings", count, { severity }),
      ),
    ];
  }

  get #listedName(): string {
    const { peers, data } = this.#options;
    const { incarnation, nodeId } = data.record;
    if (peers.members.members.filter((member) => member.nodeId === nodeId).length < 2) return nodeId;
    return (
      withDistinctIds(peers.members.members).find((one) => one.incarnation === incarnation)?.nodeId ?? nodeId
    );
  }

  /** When a member with the same ID joins or leaves, the leader expects a report under the new name. */
  #followName(): void {
    const name = this.#listedName;
    if (name === this.#name) return;
    this.#name = name;
    this.#id = "";
    this.#beginIfAsked();
  }

  #beginIfAsked(): void {
    const { thread } = this.#options;
    if (thread.barrier.isSealed || this.#closing.signal.aborted) return;
    const asked = thread.cache.read(verificationRecord, VERIFICATION_KEY).value;
    if (!asked || asked.id === this.#id || Object.hasOwn(asked.reports, this.#name)) return;
    this.#id = asked.id;
    const wasLeader = thread.status.isOpenLeader;
    this.#running = this.#running.then(() => this.#run(asked.id, wasLeader));
  }

  /** Never rejects. */
  async #run(id: string, wasLeader: boolean): Promise<void> {
    const { writeAsNode, peers } = this.#options;
    const { state } = peers;
    try {
      const report = await this.#check(wasLeader);
      if (report === undefined || id !== this.#id || (await this.#wasReplaced(state))) return;
      await writeAsNode(`sys/${VERIFICATION_REPORT}`, {
        id,
        node: this.#name,
        report: new RawJson(utf8(JSON.stringify(report))),
      });
      if (report.damaged.length > 0 || !report.isWhole)
        this.#logger.error("this node's data is damaged: see sys/verification", {
          damaged: report.damaged.join(", "),
        });
    } catch (error) {
      if (error instanceof VaultError && error.code === "sealed") return;
      if (await this.#wasReplaced(state)) return;
      this.#logger.warn("could not check this node", { error: String(error) });
    }
  }

  async #waitWhile(cell: "repairsState" | "replaying"): Promise<void> {
    const { status, pause } = this.#options.thread;
    const { signal } = this.#closing;
    while (status.get(cell) === 1 && !signal.aborted) await pause(POLL_MS, signal);
  }

  /** Waits for a repair, which the check may have started. A new state gets a new check. */
  async #wasReplaced(checked: ClusterEndpoint["state"]): Promise<boolean> {
    const { thread, peers } = this.#options;
    const { signal } = this.#closing;
    await this.#waitWhile("repairsState");
    if (peers.state === checked) return signal.aborted;
    this.#id = "";
    thread.cache.refresh();
    this.#beginIfAsked();
    return true;
  }

  /** @returns undefined when the node stops. @throws VaultError sealed */
  async #check(wasLeader: boolean): Promise<NodeReport | undefined> {
    const { thread, peers, node, telemetry, audit, data } = this.#options;
    const found = await this.#checkState().catch((error: unknown) => {
      if (isCorruption(error)) return CORRUPT;
      throw error;
    });
    if (!found) return undefined;
    const { mark, ...state } = found;
    const logDamage = await peers.consensus.call("checkLog");
    const marks = await peers.consensus.call("stateMarks");
    // These checks read records too.
    const isReadable = state.records > 0;
    const { signal } = this.#closing;
    // After a step-down, the new leader may already have reported without checking the buckets.
    const isLeader = wasLeader || thread.status.isOpenLeader;
    const snapshotProblems = isReadable ? await this.#options.checkSnapshots(isLeader, signal) : {};
    const seals = await sealFacts(node, { nowMs: thread.clock.wallMs(), isReadable });
    if (signal.aborted) return undefined;
    return {
      ...state,
      repairedAtMs: repairedAtMs(data.dataDirectory),
      logDamage,
      whyReadsAreUnverified: WHY_READS_ARE_UNVERIFIED,
      stateHashes: hashesOf(mark ? [...marks, mark] : marks),
      clockMs: thread.hostClock.wallMs() - thread.logTimeMs(),
      clockOffsetMs: thread.clockOffsetMs(),
      freeBytes: await freeBytesAt(data.dataDirectory),
      version: data.facts.cofferVersion,
      settings: Object.fromEntries(
        Object.entries(telemetry.configuration)
          .filter(([name]) => !OWN_SETTINGS.has(name))
          .map(([name, value]) => [name, sha256Text(utf8(JSON.stringify(value))).slice(0, 12)]),
      ),
      hasAudit: audit.deviceCount > 0,
      usesSavedConfig: thread.status.get("usesSavedConfig") === 1,
      failingSeals: seals.failing.map(({ name }) => name),
      needsSealMigration: seals.needsMigration,
      snapshotProblems,
      certificateEnds: isReadable ? await telemetry.certificateEnds() : {},
      secretExpiries: isReadable ? await telemetry.secretExpiries() : {},
    };
  }

  /** @returns undefined when the node stops. @throws VaultError sealed */
  async #checkState(): Promise<CheckedState | undefined> {
    const { thread, peers, data } = this.#options;
    const { signal } = this.#closing;
    let startedMs = thread.monotonicMs();
    const pause = async (): Promise<void> => {
      await thread.pause(PAUSE_FACTOR * (thread.monotonicMs() - startedMs), signal);
      startedMs = thread.monotonicMs();
    };
    const restartObstacle = findRestartObstacle(data.dataDirectory);
    if (restartObstacle !== undefined) return { ...CORRUPT, restartObstacle };
    const store = peers.state;
    if (await hasCorruptTable(store, pause)) return CORRUPT;
    if (hasNewSplitKey(new NodeDisk(), store.directory)) {
      store.onDamage?.("LevelDB has split a key between two tables");
      return CORRUPT;
    }
    await this.#waitWhile("replaying");
    if (signal.aborted) return undefined;
    const check = new StateCheck(thread.barrier, thread.store);
    await using state = store.freeze();
    for await (const page of state.pages(PAGES)) {
      startedMs = thread.monotonicMs();
      check.take(page);
      await pause();
      if (signal.aborted) return undefined;
    }
    const applied = await state.getRaw(APPLIED_STATE_KEY);
    if (!applied) return undefined;
    const { index, setHash } = decodeAppliedState(applied);
    const found = check.conclude(setHash);
    if (!found.isWhole) store.onDamage?.("records are changed, missing or outdated");
    return { ...found, mark: { index, setHash } };
  }
}

function hashesOf(marks: readonly StateMark[]): NodeReport["stateHashes"] {
  return Object.fromEntries(marks.map(({ index, setHash }) => [index, encodeHex(setHash)]));
}
