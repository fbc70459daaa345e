// This node's own membership, on the main thread: creating or joining a cluster, failover steps, removal.
import { setTimeout as delay } from "node:timers/promises";
import type { Transaction } from "#core/state/transaction.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";
import type { Acceptance, JoinRequest } from "./joining/join-protocol.ts";
import { writeMember } from "./member.ts";
import { CertificateRotation } from "./network/certificate-rotation.ts";
import type { MemberAddress } from "./network/member-table.ts";
import { type ClusterIds, type Halt, haltAfterWithdrawal, type NodeRecord } from "./node-file.ts";
import type { OwnIdentity } from "./own-identity.ts";
import { transferLeadership } from "./transfer-leadership.ts";

export interface OwnMembershipOptions {
  readonly identity: OwnIdentity;
  readonly dataDirectory: string;
  /** `undefined` for a node without other members. */
  readonly certificateLifetimeMs: number | undefined;
  readonly status: NodeStatus;
  readonly consensus: ConsensusCaller;
  readonly seal: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The lineage that a failover starts. */
export interface NewLineage {
  /** Must match the node's latest pledge. */
  readonly pledge: string;
  readonly lineage: ClusterIds;
  /** Writes that are committed with the membership change, in base64. */
  readonly changes: string;
}

/** The only voter elects itself within milliseconds, but applies its whole log before it accepts writes. */
const ELECTION_MS = 10_000;
const POLL_MS = 5;

export class OwnMembership {
  readonly #options: OwnMembershipOptions;
  readonly #identity: OwnIdentity;
  readonly #consensus: ConsensusCaller;
  #beginning: Promise<void> | undefined;
  #rotation: CertificateRotation | undefined;

  constructor(options: OwnMembershipOptions) {
    this.#options = options;
    this.#identity = options.identity;
    this.#consensus = options.consensus;
  }

  get isRemoved(): boolean {
    return this.#identity.isRemoved;
  }

  /** `undefined` until the node creates or joins a cluster. */
  get clusterId(): string | undefined {
    return this.#identity.record.cluster?.clusterId;
  }

  /** A cluster has admitted this node, which perhaps does not have the state yet. */
  get isJoining(): boolean {
    return this.#identity.record.introduction !== undefined;
  }

  get joinRequest(): Omit<JoinRequest, "isNonVoter"> {
    return this.#identity.joinRequest;
  }

  /** A removed node has outdated data and must not serve it. @throws VaultError removed */
  requireMember(): void {
    if (!this.isRemoved) return;
    const advice = "it can join again with an empty data directory";
    throw new VaultError("removed", `this node was removed from its cluster: ${advice}`);
  }

  /** Creates a single-node cluster, unless this node has one. @throws VaultError if it does not lead then */
  async begin(): Promise<void> {
    this.requireMember();
    const { record } = this.#identity;
    const cluster = record.cluster ?? { clusterId: randomUuid(), lineageId: randomUuid() };
    if (!record.cluster) this.#identity.update({ cluster });
    // Concurrent initializations wait for the same call, since a log can be started only once.
    this.#beginning ??= this.#consensus.call("begin", cluster).finally(() => {
      this.#beginning = undefined;
    });
    await this.#beginning;
    this.settled();
    if (!(await this.#leadsInTime()))
      throw new VaultError("not_executed", "not executed: this node is not the leader");
  }

  async #leadsInTime(): Promise<boolean> {
    const { status, clock } = this.#options;
    const untilMs = clock.monotonicMs() + ELECTION_MS;
    while (!status.isOpenLeader && clock.monotonicMs() < untilMs) await delay(POLL_MS);
    return status.isOpenLeader;
  }

  seed(transaction: Transaction): void {
    writeMember(transaction, { ...this.joinRequest, wantsVote: true, joinedAtMs: transaction.nowMs });
  }

  /** Records that a cluster admitted this node. Resolves when that is durable. */
  async accept({ index, members, ...cluster }: Acceptance): Promise<void> {
    const introduction = { index, members };
    this.#identity.update({ cluster, introduction });
    await this.#consensus.call("introduce", { ids: cluster, members: introduction });
  }

  /** Records that the node has log and state, and must not start without them from now on. */
  settled(): void {
    if (!this.#identity.record.isSettled) this.#identity.update({ isSettled: true });
  }

  /** Dials members at these addresses too. @returns how many of the addresses are those of members */
  async tryAddresses(addresses: readonly MemberAddress[]): Promise<number> {
    return this.#consensus.call("tryAddresses", { addresses });
  }

  /** Rotates the certificate regularly. @param renewRequestThreads resolves when they use the new one */
  rotateCertificate(renewRequestThreads: () => Promise<void>): void {
    const { dataDirectory, certificateLifetimeMs: lifetimeMs, clock, logger } = this.#options;
    if (lifetimeMs === undefined || this.isRemoved) return;
    this.#rotation = new CertificateRotation({
      dataDirectory,
      nodeId: this.#identity.record.nodeId,
      lifetimeMs,
      consensus: this.#consensus,
      renewRequestThreads,
      clock,
      logger,
    });
  }

  /** Records a change of lineage, or a halt for one. Durable when it returns. */
  recordLineage(record: Pick<NodeRecord, "cluster" | "halt" | "leadsFrom">): void {
    this.#identity.update(record);
  }

  /**
   * Stops replicating for a failover of this node's site. A later pledge replaces an earlier one.
   * @returns the site that failed over concurrently, if any
   * @throws VaultError
   */
  async pledge(pledge: string): Promise<Lineage | undefined> {
    this.requireMember();
    const { halt } = this.#identity.record;
    if (halt?.kind === "follows" || halt?.kind === "leads") {
      throw new VaultError(
        "invalid_request",
        halt.kind === "leads"
          ? "this site is completing a failover: try again shortly"
          : "another site has failed over, and this node is waiting for its data: start that site, or run `coffer operator raft recover` if it is permanently lost",
      );
    }
    const rival = halt?.rival;
    const pledged: Halt = { kind: "pledged", pledge, ...(rival && { rival }) };
    this.#identity.update({ halt: pledged });
    try {
      await this.#consensus.call("pledge", pledged);
    } catch (error) {
      // Otherwise the next start would halt for a failover that this node has rejected.
      if (error instanceof VaultError && this.#identity.record.halt === pledged)
        this.#identity.update({ halt });
      throw error;
    }
    return rival;
  }

  /** Cancels a pending failover on this node. */
  async withdrawPledge(): Promise<void> {
    const { halt } = this.#identity.record;
    if (halt?.kind !== "pledged") return;
    this.#identity.update({ halt: haltAfterWithdrawal(halt) });
    await this.#consensus.call("withdraw");
  }

  /**
   * Begins `lineage` as its only voter. The node may still be applying its log when this resolves.
   * @throws VaultError if nothing was changed
   */
  async lead(next: NewLineage): Promise<void> {
    // The coordinator repeats the step if its connection breaks.
    if (this.#identity.record.cluster?.lineageId !== next.lineage.lineageId) await this.#beginLineage(next);
    await this.#leadsInTime();
  }

  async #beginLineage({ pledge, lineage, changes }: NewLineage): Promise<void> {
    const { halt } = this.#identity.record;
    if (halt?.kind !== "pledged" || halt.pledge !== pledge) {
      throw new VaultError(
        "invalid_request",
        "another failover was started or canceled in the meantime: nothing was changed",
      );
    }
    this.#identity.update({ cluster: lineage, halt: { kind: "leads", changes } });
    await this.#consensus.call("lead", { ids: lineage, changes });
  }

  /** Before the process exits, a leader transfers leadership if another member can lead. */
  async transferLeadership(): Promise<void> {
    await this.#rotation?.close();
    await this.stepDown(undefined);
  }

  /** @param to Raft ID of the next leader; `undefined`: any eligible member */
  stepDown(to: number | undefined): Promise<void> {
    return transferLeadership(this.#options.status, this.#consensus, to);
  }

  /** Called when the cluster has removed this node. */
  async removed(): Promise<void> {
    const { status, logger, seal } = this.#options;
    if (this.isRemoved) return;
    logger.error(
      "this node was removed from its cluster: sealing it; to rejoin, restart it with an empty data directory",
    );
    this.#identity.update({ isRemoved: true });
    status.set("removed", 1);
    await seal();
    await this.#rotation?.close();
  }
}
