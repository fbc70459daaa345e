// This node's own membership, on the main thread: how it begins or joins a cluster, and ends when removed.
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
  /** Seals this node. */
  readonly seal: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The lineage that a site begins which takes over. */
export interface NewLineage {
  /** As given to this node before. */
  readonly pledge: string;
  readonly lineage: ClusterIds;
  readonly changes: string;
}

/** The only member elects itself within milliseconds. */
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

  /** A cluster has admitted this node, which perhaps does not have the state yet. */
  get isJoining(): boolean {
    return this.#identity.record.introduction !== undefined;
  }

  /** For the cluster that this node joins. */
  get joinRequest(): Omit<JoinRequest, "isNonVoter"> {
    return this.#identity.joinRequest;
  }

  /** A removed node has outdated data, and must not serve them. @throws VaultError removed */
  requireMember(): void {
    if (!this.isRemoved) return;
    const advice = "it can join again with an empty data directory";
    throw new VaultError("removed", `this node was removed from its cluster: ${advice}`);
  }

  /** Begins a cluster of this node alone, unless it has one. @throws VaultError if it does not lead then */
  async begin(): Promise<void> {
    this.requireMember();
    const { record } = this.#identity;
    const cluster = record.cluster ?? { clusterId: randomUuid(), lineageId: randomUuid() };
    if (!record.cluster) this.#identity.update({ cluster });
    // Two concurrent initialisations wait for the same call, since a log can be begun only once.
    this.#beginning ??= this.#consensus.call("begin", cluster).finally(() => {
      this.#beginning = undefined;
    });
    await this.#beginning;
    this.settled();
    await this.#untilLeading();
  }

  async #untilLeading(): Promise<void> {
    const { status } = this.#options;
    for (let waitedMs = 0; !status.isOpenLeader; waitedMs += POLL_MS) {
      if (waitedMs >= ELECTION_MS) {
        throw new VaultError("not_executed", "not executed: this node is not the leader");
      }
      await delay(POLL_MS);
    }
  }

  /** Writes the record of the first member. */
  seed(transaction: Transaction): void {
    writeMember(transaction, { ...this.joinRequest, wantsVote: true, joinedAtMs: transaction.nowMs });
  }

  /** A cluster has admitted this node. Settles when that is stored. */
  async accept({ clusterId, lineageId, index, members }: Acceptance): Promise<void> {
    const cluster = { clusterId, lineageId };
    const introduction = { index, members };
    this.#identity.update({ cluster, introduction });
    await this.#consensus.call("introduce", { ids: cluster, members: introduction });
  }

  /** The node has log and state, and must not start without them from now on. */
  settled(): void {
    if (!this.#identity.record.isSettled) this.#identity.update({ isSettled: true });
  }

  /** Dials members at these addresses too. @returns how many of the addresses are those of members */
  async tryAddresses(addresses: readonly MemberAddress[]): Promise<number> {
    return this.#consensus.call("tryAddresses", { addresses });
  }

  /** Replaces the certificate regularly. @param renewRequestThreads settles when they use the new one */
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

  /** Its lineage has changed, or it is halted for that. Durable when it returns. */
  recordLineage(record: Pick<NodeRecord, "cluster" | "halt" | "leadsFrom">): void {
    this.#identity.update(record);
  }

  /**
   * This node's site is about to take over: it takes no message of its lineage any more. A later pledge
   * replaces an earlier one.
   * @returns the site that took over at the same time, if any
   * @throws VaultError
   */
  async pledge(pledge: string): Promise<Lineage | undefined> {
    this.requireMember();
    const { halt } = this.#identity.record;
    if (halt?.kind === "follows" || halt?.kind === "leads") {
      throw new VaultError(
        "invalid_request",
        "another site has failed over, or this one is completing a failover: try again shortly",
      );
    }
    const rival = halt?.rival;
    const pledged: Halt = { kind: "pledged", pledge, ...(rival && { rival }) };
    this.#identity.update({ halt: pledged });
    await this.#consensus.call("pledge", pledged);
    return rival;
  }

  /** The site does not take over. */
  async withdrawPledge(): Promise<void> {
    const { halt } = this.#identity.record;
    if (halt?.kind !== "pledged") return;
    this.#identity.update({ halt: haltAfterWithdrawal(halt) });
    await this.#consensus.call("withdraw");
  }

  /** Begins `lineage` as its only voter. @param changes written with that, in base64 @throws VaultError */
  async lead({ pledge, lineage, changes }: NewLineage): Promise<void> {
    const { halt } = this.#identity.record;
    if (halt?.kind !== "pledged" || halt.pledge !== pledge) {
      throw new VaultError(
        "invalid_request",
        "another failover was started or canceled in the meantime: nothing was changed",
      );
    }
    this.#identity.update({ cluster: lineage, halt: { kind: "leads", changes } });
    await this.#consensus.call("lead", { ids: lineage, changes });
    await this.#untilLeading();
  }

  /** The process ends: a leader transfers leadership, if another member can lead. */
  async transferLeadership(): Promise<void> {
    await this.#rotation?.close();
    await transferLeadership(this.#options.status, this.#consensus);
  }

  /** The cluster has removed this node. */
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
