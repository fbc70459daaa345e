// Joining when the log is in a shared store. A node reads all data from the store, including the barrier's
// keys once it is unsealed. To prove that it has them, it writes its record together with the record's hash,
// encrypted under the barrier; the leader finds both in the store. Members that are gone are forgotten, since
// their data directories are gone too.
import { PeriodicLeaderTask } from "#core/state/leader-task.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { FEATURE_LEVEL } from "#lib/base/feature-levels.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { AutopilotOptions } from "../autopilot/autopilot.ts";
import type { ClusterStatus, MemberProgress } from "../cluster-view.ts";
import {
  isGenuine,
  type Member,
  memberKey,
  memberRecord,
  memberSealKey,
  memberSealRecord,
  writeMember,
} from "../member.ts";
import type { MembershipSteps } from "../membership-changes.ts";
import type { JoinRequest } from "./join-protocol.ts";

export interface StoreAdmissionOptions
  extends Pick<AutopilotOptions, "thread" | "cluster" | "changes" | "verifier"> {
  readonly request: () => Omit<JoinRequest, "isNonVoter">;
  /** This node's API address, if it has no cluster port. */
  readonly redirectAddr: string | undefined;
}

const LOOK_MS = 500;
/** Resend interval: a leader that was just replaced may have consumed the application. */
const REPEAT_MS = 3000;
const GONE_MS = 3_600_000;
/** Long enough for a running member to connect to a new leader. */
const REPLACED_MS = 5000;

/** Applies for admission while this node is unsealed and not a member. */
export class StoreApplication {
  readonly #options: StoreAdmissionOptions;
  readonly #timer: NodeJS.Timeout;
  #appliedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: StoreAdmissionOptions) {
    this.#options = options;
    this.#timer = setInterval(() => this.#look(), LOOK_MS).unref();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #look(): void {
    const { thread, request } = this.#options;
    const nowMs = thread.clock.monotonicMs();
    const { incarnation: id } = request();
    if (thread.barrier.isSealed || this.#isRecorded(id) || nowMs - this.#appliedAtMs < REPEAT_MS) return;
    this.#appliedAtMs = nowMs;
    const applicant = { id, application: this.#application() };
    // The application is resent until the node is a member.
    this.#options.cluster.consensus.call("applyToJoin", applicant).catch(() => {});
  }

  /** The record that initialization writes has no `redirectAddr`. */
  #isRecorded(id: number): boolean {
    const { verifier, cluster, redirectAddr } = this.#options;
    return verifier.isGenuine(id) && cluster.members.member(id)?.redirectAddr === redirectAddr;
  }

  #application(): Uint8Array {
    const { thread, request, redirectAddr } = this.#options;
    const { incarnation, nodeId, clusterAddr, forwardingAddr, pins } = request();
    const contact = { incarnation, clusterAddr, forwardingAddr, pins };
    const record = memberRecord.encode({
      ...contact,
      nodeId,
      redirectAddr,
      featureLevel: FEATURE_LEVEL,
      wantsVote: true,
      joinedAtMs: thread.logTimeMs(),
    });
    const proof = thread.barrier.encrypt(memberSealKey(incarnation), memberSealRecord.encode(sha256(record)));
    return new ByteWriter(record.length + proof.length + 4)
      .u32(record.length)
      .raw(record)
      .raw(proof)
      .finish();
  }
}

/** The leader's side. */
export function admissionTask(options: StoreAdmissionOptions): PeriodicLeaderTask {
  const { logger, pause } = options.thread;
  const admission = new StoreAdmission(options);
  return new PeriodicLeaderTask({
    name: "the admission of nodes",
    everyMs: LOOK_MS,
    work: () => admission.look(),
    logger,
    pause,
  });
}

class StoreAdmission {
  readonly #options: StoreAdmissionOptions;

  constructor(options: StoreAdmissionOptions) {
    this.#options = options;
  }

  async look(): Promise<void> {
    const { cluster, thread } = this.#options;
    for (const { id, application } of await cluster.consensus.call("applicants")) {
      const member = this.#provenMember(id, application);
      if (member === undefined) thread.logger.warn("a node without the cluster's keys tried to join");
      else await this.#admit(member);
      await cluster.consensus.call("applicantResponded", { id });
    }
    await this.#forgetOne();
  }

  /** `undefined`: the writer does not have the barrier's keys. */
  #provenMember(id: number, application: Uint8Array): Member | undefined {
    const { barrier } = this.#options.thread;
    try {
      const input = new ByteReader(application);
      const record = input.raw(input.u32());
      const proof = barrier.decrypt(memberSealKey(id), input.raw(input.remaining));
      const member = memberRecord.decode(record);
      return isGenuine(record, memberSealRecord.decode(proof)) && member.incarnation === id
        ? member
        : undefined;
    } catch {
      return undefined;
    }
  }

  /** A removed node is rejected, and must not hold up the other applicants. */
  async #admit(member: Member): Promise<void> {
    const { changes, thread } = this.#options;
    const node = { member: member.nodeId, address: member.clusterAddr };
    try {
      await changes.run((transaction, { status }) => this.#admission(transaction, status, member));
      thread.logger.info("a node has joined the cluster", node);
    } catch (error) {
      if (!(error instanceof VaultError && error.code === "invalid_request")) throw error;
      thread.logger.warn("rejected a node that tried to join", { ...node, reason: error.message });
    }
  }

  #admission(transaction: Transaction, { membership }: ClusterStatus, member: Member): MembershipSteps {
    const replaced = membership.voters.filter(
      (id) => id !== member.incarnation && this.#isFormer(id, member),
    );
    writeMember(transaction, { ...member, joinedAtMs: transaction.nowMs });
    for (const id of replaced) forget(transaction, id);
    return [
      { action: "add-voter", nodeId: member.incarnation },
      ...replaced.map((nodeId) => ({ action: "remove" as const, nodeId })),
    ];
  }

  /**
   * Only one process can listen on a cluster address, but nodes without a cluster port can share one. After a
   * migration to this storage there is a voter without a record.
   */
  #isFormer(id: number, { nodeId, clusterAddr, redirectAddr }: Member): boolean {
    const stored = this.#options.thread.store.get(memberKey(id));
    if (stored === undefined) return true;
    const former = memberRecord.decode(stored.value);
    return former.clusterAddr === clusterAddr && (redirectAddr === undefined || former.nodeId === nodeId);
  }

  /**
   * A node that restarts at another address keeps its name, but running nodes can share a name too. So a
   * member counts as replaced only if it has been silent since a member with its name joined.
   */
  #isGone({ incarnation, isConnected, heardMsAgo }: MemberProgress, status: ClusterStatus): boolean {
    const { cluster, thread, redirectAddr } = this.#options;
    const member = cluster.members.member(incarnation);
    // A restore can set log time back to before a join.
    const ageMs = ({ joinedAtMs }: Pick<Member, "joinedAtMs">): number =>
      Math.abs(thread.logTimeMs() - joinedAtMs);
    const unheardMs = heardMsAgo ?? Number.POSITIVE_INFINITY;
    const silentMs = Math.min(unheardMs, status.leadingMs, member ? ageMs(member) : unheardMs);
    if (silentMs > GONE_MS) return true;
    if (member === undefined || isConnected || silentMs < REPLACED_MS) return false;
    // Without a cluster port, running members are silent too.
    if ((redirectAddr ?? member.redirectAddr) !== undefined) return false;
    return cluster.members.members.some(
      (other) =>
        other.nodeId === member.nodeId && other.joinedAtMs > member.joinedAtMs && unheardMs > ageMs(other),
    );
  }

  async #forgetOne(): Promise<void> {
    const { cluster, changes, thread } = this.#options;
    let member: string | undefined;
    const hasChanged = await changes.run((transaction, { status }) => {
      const gone = status.progress.find(
        (one) => one.incarnation !== status.leader && this.#isGone(one, status),
      );
      if (gone === undefined) return undefined;
      member = cluster.members.member(gone.incarnation)?.nodeId;
      forget(transaction, gone.incarnation);
      return [{ action: "remove", nodeId: gone.incarnation }];
    });
    if (hasChanged) thread.logger.info("removed a member that no longer exists", { member });
  }
}

/** Leaves no record: a node that is still running applies again. */
function forget(transaction: Transaction, incarnation: number): void {
  transaction.delete(memberKey(incarnation));
  transaction.delete(memberSealKey(incarnation));
}
