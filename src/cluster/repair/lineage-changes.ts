// Moves a running node to another lineage (cluster epoch) in a DR failover of its own site or another one.
// Each step is durable before the next, so that a restart can resume it (`Halt` in
// cluster/membership/node-file.ts).
import { rm } from "node:fs/promises";
import { basename, join } from "node:path";
import {
  FAILOVER_KEYS_KEY,
  isAuthentic,
  withClusterKeys,
} from "#cluster/membership/lineage/failover-signature.ts";
import {
  ancestorsOf,
  descendsFrom,
  endFor,
  endOf,
  includes,
  leadsFrom,
  relationOf,
} from "#cluster/membership/lineage/lineage.ts";
import { FAILOVER_PENDING } from "#cluster/membership/lineage/plan-failover.ts";
import { type Halt, haltAfterWithdrawal, type NodeRecord } from "#cluster/membership/node-file.ts";
import type { PulledState, SnapshotRequest } from "#cluster/state-transfer/state-pulls.ts";
import type { Barrier } from "#core/barrier/barrier.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Lineage, ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { LogEnd } from "#storage/raft/recovery/other-lineage.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { LineageCluster, LineageLog } from "./lineage-ports.ts";
import type { NodeLifecycle } from "./node-lifecycle.ts";
import type { NodeRunner } from "./node-runner.ts";

export interface LineageChangesOptions {
  readonly lifecycle: NodeLifecycle;
  readonly runner: Pick<NodeRunner, "haltFor" | "forgetTime" | "stop" | "rejoin">;
  readonly source: LineageLog;
  readonly state: {
    readonly directory: string;
    readonly store: Pick<KvReader, "get">;
    adopt(directory: string): Promise<unknown>;
  };
  readonly cluster: LineageCluster;
  readonly threads: {
    /** Resolves when node.json is durable. */
    recordLineage(record: Pick<NodeRecord, "cluster" | "halt" | "leadsFrom">): Promise<void>;
    pullState(request: SnapshotRequest): Promise<PulledState | undefined>;
    cancelPull(): void;
  };
  /** Saves the writes that the new epoch lacks. @throws VaultError sealed; errors of the disk */
  readonly keepReplacedData: (end: ReplacedLineage) => Promise<void>;
  readonly discardState: (directory: string) => Promise<void>;
  readonly barrier: Pick<Barrier, "withRootKey" | "withFirstKey">;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pause: Pause;
  readonly status: NodeStatus;
  readonly fail: (error: unknown) => void;
  readonly logger: Pick<Logger, "debug" | "info" | "warn" | "error">;
}

/** Delay before requesting the state from another member. */
const AGAIN_MS = 500;
const SAVE_AGAIN_MS = 10_000;
const REMINDER_MS = 60_000;
const POLL_MS = 5;
const REACH_POLL_MS = 50;
const UNREACHED_MS = 5000;

const NEW_PRIMARY_UNREACHED =
  "this node cannot replicate from the new primary, and serves no requests. If the new primary is running and reachable, run `coffer operator site missing-writes`, copy this node's data directory, then restart it with an empty one";
const TWO_PRIMARIES =
  "two sites have failed over, and neither serves requests: run `coffer operator site failover` at the one to keep";

export class LineageChanges {
  readonly #options: LineageChangesOptions;
  /** A replaced node's progress. While it switches to an epoch, later ones wait for the next greeting. */
  #following: "no" | "preparing" | "switching" = "no";
  /** This node's epoch with the predecessors that a member has reported, until it can be verified. */
  #unverifiedHistory: Lineage | undefined;
  #unverified: { readonly lineageId: string; readonly loggedAtMs: number } | undefined;

  constructor(options: LineageChangesOptions) {
    this.#options = options;
  }

  /** A node has recently reported a failover whose signature this node cannot verify. */
  get hasUnverifiedFailover(): boolean {
    return this.#unverified !== undefined && this.#nowMs - this.#unverified.loggedAtMs < 2 * REMINDER_MS;
  }

  get end(): LogEnd {
    return this.#options.source.end;
  }

  /** Resumes the change that the previous process started. */
  begin(): void {
    const halt = this.#halt;
    if (halt === undefined) return;
    if (halt.kind === "follows") this.#options.status.set("lostWritesPending", 1);
    if (halt.kind === "pledged") this.#options.logger.warn(FAILOVER_PENDING);
    if (halt.kind === "rival") this.#options.logger.error(TWO_PRIMARIES);
    // The previous process may have halted without a checkpoint. Then only the log has the newest keys,
    // members and tokens, which unsealing and every further step need.
    const replayed = this.#stop();
    if (halt.kind === "follows") this.#execute(replayed.then(() => this.#follow(halt.former)));
    else if (halt.kind === "leads") this.#execute(replayed.then(() => this.#lead(halt.changes)));
    else this.#execute(replayed);
  }

  /** Handles the epoch that a current or former member reports. Only an authentic one halts this node. */
  greeted({ clusterId, lineageId, replaced, proof, signature }: Lineage): void {
    const { cluster, threads } = this.#options;
    const theirs = {
      clusterId,
      lineageId,
      replaced,
      ...(proof && { proof }),
      ...(signature && { signature }),
    };
    const own = cluster.lineage;
    if (own === undefined || !this.#heedsGreetings) return;
    const relation = relationOf(own, theirs);
    const isNews = relation === "same" && tellsMore(theirs, own);
    // A rival must not overwrite a halt: a pledge resolves the conflict, and `follows` is the only record of
    // which epoch the local data belongs to. The rival greets again after the halt.
    const isRival = relation === "rival" && !this.#halt;
    if (!(isNews || isRival || relation === "replaced")) return;
    if (!this.#isAuthentic(theirs, !isNews)) {
      if (isNews) this.#unverifiedHistory = theirs;
      // A restore may have changed the signing key after the failover that replaced this node's epoch.
      const first = ancestorsOf(theirs).find((ancestor) => relationOf(own, ancestor) === "replaced");
      if (first && relation === "replaced") this.greeted(first);
      return;
    }
    if (isNews) this.#execute(threads.recordLineage({ cluster: theirs }));
    if (isNews || relation === "replaced") cluster.belongTo(theirs);
    if (isRival) this.#execute(this.#stopFor(theirs));
    if (relation === "replaced") this.#execute(this.#replacedBy(theirs, own));
  }

  /**
   * A joining node is greeted before it has the keys, and members greet only once per connection. Without the
   * predecessors of its epoch, its own failover would not demote them.
   */
  tick(): void {
    const reported = this.#unverifiedHistory;
    if (reported === undefined || this.#halt || !this.#heedsGreetings) return;
    this.#unverifiedHistory = undefined;
    this.greeted(reported);
  }

  /** Prepares this site's promotion. Resolves when the log is frozen. */
  async pledge(halt: Halt): Promise<void> {
    if (this.#options.lifecycle.isRepairing)
      throw new VaultError("not_executed", "this node is repairing its damaged state");
    this.#requireNotReplaced();
    this.#options.runner.haltFor(halt);
    await this.#stop();
  }

  /** Cancels the promotion. */
  async withdraw(): Promise<void> {
    const pledged = this.#halt;
    if (pledged?.kind !== "pledged") return;
    // The old Raft node may still be applying a restore, and a second one would apply it again.
    await this.#stop();
    if (this.#halt !== pledged) return;
    const remaining = haltAfterWithdrawal(pledged);
    if (remaining) this.#options.runner.haltFor(remaining);
    else await this.#rejoin();
  }

  /** Starts the new, already recorded epoch. @param changes base64; committed with the membership change */
  async lead(lineage: Lineage, changes: string): Promise<void> {
    // The main thread may have checked the pledge before it recorded another site's failover.
    this.#requireNotReplaced();
    this.#options.runner.haltFor({ kind: "leads", changes });
    this.#options.cluster.belongTo(lineage);
    await this.#lead(changes);
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  get #halt(): Halt | undefined {
    return this.#options.lifecycle.halt;
  }

  /** A repair cannot verify a failover with its damaged state, and asks for new greetings when it ends. */
  get #heedsGreetings(): boolean {
    const { lifecycle } = this.#options;
    if (lifecycle.isRepairing || lifecycle.isShuttingDown) return false;
    return this.#halt?.kind !== "leads" && this.#following !== "switching";
  }

  #requireNotReplaced(): void {
    if (this.#following !== "no" || this.#halt?.kind === "follows")
      throw new VaultError(
        "invalid_request",
        "another site has failed over, and this node is becoming its DR secondary",
      );
  }

  async #lead(changes: string): Promise<void> {
    const { source, threads, cluster } = this.#options;
    await source.becomeSoleVoter(Uint8Array.fromBase64(changes));
    source.leadsFrom = 0;
    await threads.recordLineage({ halt: undefined, leadsFrom: undefined });
    await this.#rejoin();
    cluster.network.restart();
  }

  async #replacedBy(theirs: Lineage, own: Lineage): Promise<void> {
    const { threads, cluster, logger } = this.#options;
    const former = this.#halt?.kind === "follows" ? this.#halt.former : own;
    if (this.#following === "no") this.#options.status.set("lostWritesPending", 1);
    this.#options.runner.haltFor({ kind: "follows", former });
    cluster.network.setSuperseded(true);
    logger.warn("another site has failed over: this node stops serving and becomes a DR secondary", {
      first_leader: theirs.replaced?.at(-1)?.by,
    });
    // New greetings notify the other members of the old epoch. They must not wait for the halt, which needs
    // disk space, but the transport is still handling the greeting that led here.
    queueMicrotask(() => cluster.network.restart());
    await this.#stop();
    // A later failover may have arrived during the halt.
    await threads.recordLineage({ cluster: cluster.lineage ?? theirs, halt: { kind: "follows", former } });
    this.#follow(former);
  }

  async #stopFor(rival: Lineage): Promise<void> {
    const { threads, logger } = this.#options;
    const stop: Halt = { kind: "rival", rival };
    this.#options.runner.haltFor(stop);
    logger.error(TWO_PRIMARIES);
    await this.#stop();
    if (this.#halt === stop) await threads.recordLineage({ halt: stop });
  }

  /** Resolves when the log is frozen. It does not wait for a running state check. */
  async #stop(): Promise<void> {
    // A halted Raft node would neither install nor delete the state that it is downloading.
    this.#options.threads.cancelPull();
    await this.#options.runner.stop();
    while (this.#options.source.waitingBytes > 0) await this.#options.pause(POLL_MS);
  }

  /** No halt is recorded any more, so after a failure the next start runs the node, or repairs its state. */
  #rejoin(): Promise<void> {
    return this.#options.runner.rejoin().catch(this.#options.fail);
  }

  #follow(former: Lineage): void {
    if (this.#following !== "no") return;
    this.#following = "preparing";
    this.#execute(
      this.#catchUp(former).finally(() => {
        this.#following = "no";
      }),
    );
  }

  /** Keeps the local data if the new epoch contains all of it; otherwise pulls a member's state. */
  async #catchUp(former: Lineage): Promise<void> {
    const { source, state, cluster, threads, logger } = this.#options;
    const isReplaced = (): boolean =>
      this.#halt?.kind === "follows" && this.#halt.state === basename(state.directory);
    if (!isReplaced()) await this.#keepReplacedData(former);
    this.#options.status.set("lostWritesPending", 0);
    if (!isReplaced()) await this.#reachNewPrimary();
    while (!isReplaced()) {
      const { lineage } = cluster;
      const end = lineage && descendsFrom(lineage, former) && endOf(lineage, former.lineageId);
      if (end && includes(end, source.committed)) {
        this.#following = "switching";
        await source.dropUncommitted();
        break;
      }
      if (!(await this.#pullState(former))) await this.#options.pause(AGAIN_MS);
    }
    this.#following = "switching";
    this.#options.runner.forgetTime();
    source.leadsFrom = cluster.lineage ? leadsFrom(cluster.lineage) : 0;
    await threads.recordLineage({ halt: undefined, leadsFrom: source.leadsFrom });
    await this.#rejoin();
    cluster.network.setSuperseded(this.#halt?.kind === "follows");
    cluster.network.restart();
    logger.info("this node now replicates from the new primary");
  }

  /**
   * The failover that halted this node may have a successor that it cannot verify, or a recovery may have
   * left it. Resuming in that lineage would let a failover here stop the real primary.
   */
  async #reachNewPrimary(): Promise<void> {
    const { cluster, logger } = this.#options;
    let logAtMs = this.#nowMs + UNREACHED_MS;
    // A node that has not learned of the successor yet may still name the members.
    const isOutdated = (): boolean =>
      this.hasUnverifiedFailover && this.#unverified?.lineageId !== cluster.lineage?.lineageId;
    while (!cluster.network.table.knowsSuccessors || isOutdated()) {
      if (this.#nowMs >= logAtMs) {
        logger.warn(NEW_PRIMARY_UNREACHED);
        logAtMs += REMINDER_MS;
      }
      await this.#options.pause(REACH_POLL_MS);
    }
  }

  /** The old data is not replaced until this has succeeded, so a failure is logged and retried. */
  async #keepReplacedData(former: Lineage): Promise<void> {
    const { cluster, keepReplacedData, logger } = this.#options;
    for (let logged = ""; ;) {
      const end = cluster.lineage && endFor(cluster.lineage, former);
      try {
        if (end) await keepReplacedData(end);
        return;
      } catch (error) {
        const isSealed = error instanceof VaultError && error.code === "sealed";
        const reason = (error as Error).message;
        if (reason !== logged && isSealed)
          logger.warn("unseal this node: it must save its lost writes before it follows the new primary");
        else if (reason !== logged)
          logger.error("cannot save the data that the failover replaces; retrying", { reason });
        logged = reason;
        await this.#options.pause(isSealed ? AGAIN_MS : SAVE_AGAIN_MS);
      }
    }
  }

  /** @returns false if no member can send its state now */
  async #pullState(former: Lineage): Promise<boolean> {
    const { source, state, cluster, threads, logger } = this.#options;
    for (const peer of cluster.network.table.peers) {
      const request = cluster.snapshotRequest(peer, 0);
      if (!request || !cluster.network.view(peer)?.isConnected) continue;
      const pulled = await threads.pullState(request).catch((error: Error) => {
        logger.debug("cannot fetch the state from a member", {
          member: cluster.nameOf(peer),
          reason: error.message,
        });
        return undefined;
      });
      if (!pulled) continue;
      if (request.ids.lineageId !== cluster.lineage?.lineageId) {
        await this.#options.discardState(pulled.directory);
        return true;
      }
      this.#following = "switching";
      const halt: Halt = { kind: "follows", former, state: basename(pulled.directory) };
      await threads.recordLineage({ halt });
      this.#options.runner.haltFor(halt);
      await state.adopt(pulled.directory);
      await source.renewLog();
      return true;
    }
    return false;
  }

  /** @param isFailover the epoch would halt this node, so a failed check may mean two primaries */
  #isAuthentic(theirs: Lineage, isFailover: boolean): boolean {
    const { barrier, state, logger } = this.#options;
    const record = state.store.get(FAILOVER_KEYS_KEY)?.value;
    try {
      if (withClusterKeys(barrier, (keys) => isAuthentic(theirs, keys, record))) return true;
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      // A sealed node serves no requests, and the greeting is repeated.
      return isAuthentic(theirs, undefined, record);
    }
    if (!isFailover) return false;
    const nowMs = this.#nowMs;
    if (this.#unverified === undefined || nowMs - this.#unverified.loggedAtMs > REMINDER_MS) {
      logger.error(
        "a node reports a DR failover that this node cannot verify: there may be two primaries. If another site has failed over, stop this node, copy its data directory, and restart it with an empty one",
        { first_leader: theirs.replaced?.at(-1)?.by },
      );
      this.#unverified = { lineageId: theirs.lineageId, loggedAtMs: nowMs };
    }
    return false;
  }

  /** A failed step leaves the node halted; the next start resumes it. */
  #execute(step: Promise<unknown>): void {
    step.catch(this.#options.fail);
  }
}

/** A joining node lacks its epoch's predecessors, and a stored epoch may lack its signature. */
function tellsMore(theirs: Lineage, own: Lineage): boolean {
  return (
    (theirs.replaced?.length ?? 0) > (own.replaced?.length ?? 0) || (!!theirs.signature && !own.signature)
  );
}

/** Runs before log and state open. @returns whether the state is of a new epoch, and needs a new log */
export async function finishReplacement(dataDirectory: string, halt: Halt | undefined): Promise<boolean> {
  const isReplaced = halt?.kind === "follows" && halt.state === basename(stateDirectory(dataDirectory));
  if (isReplaced) await rm(join(dataDirectory, "log"), { recursive: true, force: true });
  return isReplaced;
}
