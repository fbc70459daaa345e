// The API operations that list members, report their health, and change them. Runs on the unsealed leader.
import type { Transaction } from "#core/state/transaction.ts";
import type { WriteOrigin } from "#core/state/write-note.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { applyChange } from "#raft/core/confchange/changer.ts";
import {
  type AutopilotChanges,
  autopilotBody,
  changeAutopilot,
  readAutopilot,
} from "./autopilot/autopilot-config.ts";
import { autopilotState } from "./autopilot/autopilot-state.ts";
import { type ClusterStatus, type MemberView, readClusterState, withDistinctIds } from "./cluster-view.ts";
import type { ClusterDependencies, MembershipDependencies } from "./dependencies.ts";
import { Admission, type AdmissionOptions } from "./joining/admission.ts";
import type { ChallengedNode, JoinResponse } from "./joining/join-protocol.ts";
import { markRemoved, memberKey, memberRecord, writeMember } from "./member.ts";
import type { MemberVerifier } from "./member-verifier.ts";
import { MembershipChanges, type MembershipSteps } from "./membership-changes.ts";
import { replicationBody } from "./replication-status.ts";
import { SiteOperations } from "./site-operations.ts";
import type { HandOver } from "./transfer-leadership.ts";

export interface MembershipOperationsOptions {
  /** This node's Raft ID. */
  readonly self: number;
  readonly thread: MembershipDependencies;
  readonly cluster: ClusterDependencies;
  readonly verifier: MemberVerifier;
  /** External storage without a cluster port: every member seems unreachable, and commits need no quorum. */
  readonly reachesNoMembers: boolean;
  readonly handOver: HandOver;
  readonly makeJoinSecret: AdmissionOptions["makeJoinSecret"];
}

const NO_SUCCESSOR =
  'this node is still the leader: the other voters are down, sealed, lagging or unable to audit. Run "coffer operator health"';

export class MembershipOperations {
  readonly changes: MembershipChanges;
  readonly sites: SiteOperations;
  readonly handOver: HandOver;
  readonly #options: MembershipOperationsOptions;
  readonly #admission: Admission;

  constructor(options: MembershipOperationsOptions) {
    this.#options = options;
    this.handOver = options.handOver;
    this.sites = new SiteOperations(options.cluster.consensus, options.thread);
    this.changes = new MembershipChanges(options.thread, options.cluster.consensus);
    this.#admission = new Admission({ ...options, changes: this.changes });
  }

  get nodes(): ReadonlyMap<string, MemberView> {
    const members = withDistinctIds(this.#options.cluster.members.members);
    return new Map(members.map((member) => [member.nodeId, member]));
  }

  /** The members that can reach each other, by name. */
  get withClusterPort(): ReadonlyMap<string, MemberView> {
    const { cluster, reachesNoMembers } = this.#options;
    const members = reachesNoMembers ? [] : withDistinctIds(cluster.members.members);
    return new Map(members.flatMap((one) => (one.redirectAddr === undefined ? [[one.nodeId, one]] : [])));
  }

  nameOf(incarnation: number): string | undefined {
    const members = withDistinctIds(this.#options.cluster.members.members);
    return members.find((member) => member.incarnation === incarnation)?.nodeId;
  }

  /** On the leader: names of the connected members that autopilot counts as too far behind. */
  async behind(transaction: Transaction): Promise<string[]> {
    const { status, members } = await this.#read();
    const { maxTrailingLogs } = readAutopilot(transaction);
    return members.flatMap(({ incarnation, nodeId, isConnected }) => {
      const progress = status.progress.find((one) => one.incarnation === incarnation);
      // Until a member responds to a new leader, what it acknowledged to earlier ones counts.
      const match = progress?.match || progress?.acknowledged || 0;
      const isOther = incarnation !== status.leader;
      return isOther && isConnected && match > 0 && status.lastIndex - match > maxTrailingLogs
        ? [nodeId]
        : [];
    });
  }

  /** @throws VaultError */
  challenge(node: ChallengedNode): Promise<JsonObject> {
    return this.#admission.challenge(node);
  }

  /** @throws VaultError */
  respond(response: JoinResponse): Promise<JsonObject> {
    return this.#admission.answer(response);
  }

  async configuration(): Promise<JsonObject> {
    const { status, members } = await this.#read();
    const servers = members.map((member) => ({
      node_id: member.nodeId,
      address: member.clusterAddr,
      leader: member.incarnation === status.leader,
      voter: member.isVoter,
      protocol_version: "3",
      ...(member.site !== undefined && { site: member.site }),
    }));
    return { config: { index: 0, servers } };
  }

  async haStatus(): Promise<JsonObject> {
    const { status, members } = await this.#read();
    const wallMs = this.#options.thread.clock.wallMs();
    const nodes = members.map((member) => {
      const isActive = member.incarnation === status.leader;
      const progress = status.progress.find(({ incarnation }) => incarnation === member.incarnation);
      const heardMsAgo = progress?.heardMsAgo;
      return {
        hostname: member.hostname,
        api_address: member.apiAddr,
        cluster_address: `https://${member.clusterAddr}`,
        active_node: isActive,
        last_echo: isActive || heardMsAgo === undefined ? null : formatRfc3339(wallMs - heardMsAgo),
        echo_duration_ms: Math.round(progress?.roundTripMs ?? 0),
        clock_skew_ms: 0,
        version: member.version.split("+")[0] ?? "",
        // Includes the commit, since nothing else distinguishes builds of one version during an upgrade.
        upgrade_version: member.version,
        redundancy_zone: member.site ?? member.zone ?? "",
        replication_primary_canary_age_ms: 0,
      };
    });
    return { nodes };
  }

  /** The replication status of this node's site. */
  async replication(): Promise<JsonObject> {
    const { self, thread, cluster } = this.#options;
    const { status, members } = await this.#read();
    const clusterId = cluster.members.ids?.clusterId ?? "";
    return replicationBody({
      self,
      clusterId,
      status,
      members,
      applied: thread.status.get("appliedIndex"),
      pullsState: thread.status.get("pullsState") === 1,
      wallMs: thread.clock.wallMs(),
    });
  }

  /** @throws VaultError when there is no such member, or it is the last voter */
  removePeer(serverId: string, origin?: WriteOrigin): Promise<void> {
    return this.#change(serverId, origin, (member, transaction, status) => {
      const others = status.membership.voters.filter((id) => id !== member.incarnation);
      if (member.isVoter && others.length === 0) {
        throw new VaultError("invalid_request", "the last voter cannot be removed");
      }
      markRemoved(transaction, member);
      return [{ action: "remove", nodeId: member.incarnation }];
    });
  }

  /** @throws VaultError when there is no such member, or it has a vote */
  promote(serverId: string, origin?: WriteOrigin): Promise<void> {
    return this.#change(serverId, origin, (member, transaction) => {
      if (member.isVoter) throw new VaultError("invalid_request", "server is not a non-voter");
      this.#setWantsVote(transaction, member, true);
      return [{ action: "add-voter", nodeId: member.incarnation }];
    });
  }

  /** @throws VaultError when there is no such member, or it is the leader or the last voter */
  demote(serverId: string, origin?: WriteOrigin): Promise<void> {
    return this.#change(serverId, origin, (member, transaction, status) => {
      if (!member.isVoter) return undefined;
      if (member.incarnation === status.leader) {
        throw new VaultError("invalid_request", "the leader cannot be demoted: run operator step-down first");
      }
      if (status.membership.voters.length === 1) {
        throw new VaultError("invalid_request", "the last voter cannot be demoted");
      }
      this.#setWantsVote(transaction, member, false);
      return [{ action: "add-learner", nodeId: member.incarnation }];
    });
  }

  /** @param serverId the next leader. Default: any eligible one. @throws VaultError if the transfer fails */
  async stepDown(serverId = ""): Promise<void> {
    const { thread, handOver } = this.#options;
    if (serverId === "") {
      await handOver();
      // As in Vault, a single node steps down by leading again.
      if (thread.status.role !== "leader" || thread.status.get("votersBeside") === 0) return;
      throw new VaultError("invalid_request", NO_SUCCESSOR);
    }
    const { status, members } = await this.#read();
    const member = members.find(({ nodeId }) => nodeId === serverId);
    if (!member) throw unknownMember(serverId, members);
    if (member.incarnation === status.leader) return;
    if (member.isVoter) await handOver(member.incarnation);
    if (thread.status.role !== "leader") return;
    const reason = member.isVoter ? "it is down, or lags behind" : "it is not a voter";
    throw new VaultError("invalid_request", `node ${serverId} did not become the leader: ${reason}`);
  }

  async autopilotState(transaction: Transaction): Promise<JsonObject> {
    const { status, members } = await this.#read();
    const wallMs = this.#options.thread.clock.wallMs();
    return autopilotState({ status, members, config: readAutopilot(transaction), wallMs });
  }

  autopilotSettings(transaction: Transaction): JsonObject {
    return autopilotBody(readAutopilot(transaction));
  }

  changeAutopilot(transaction: Transaction, changes: AutopilotChanges): void {
    changeAutopilot(transaction, changes);
  }

  #setWantsVote(transaction: Transaction, { incarnation }: MemberView, wantsVote: boolean): void {
    const { thread, verifier } = this.#options;
    const stored = thread.store.get(memberKey(incarnation));
    // A record that was altered on this disk must not get a valid hash.
    if (!verifier.isGenuine(incarnation)) {
      throw new VaultError("internal", "the member's record is not authentic");
    }
    if (stored) writeMember(transaction, { ...memberRecord.decode(stored.value), wantsVote });
  }

  /** @throws VaultError for no such member, or too few reachable voters, and what `decide` throws */
  async #change(
    serverId: string,
    origin: WriteOrigin | undefined,
    decide: (
      member: MemberView,
      transaction: Transaction,
      status: ClusterStatus,
    ) => MembershipSteps | undefined,
  ): Promise<void> {
    await this.changes.run((transaction, cluster) => {
      const [status, members] = [cluster.status, withDistinctIds(cluster.members)];
      const member = members.find(({ nodeId }) => nodeId === serverId);
      if (!member) throw unknownMember(serverId, members);
      transaction.note?.add("server_id", serverId);
      const steps = decide(member, transaction, status);
      const removesStandby = steps?.[0]?.action === "remove" && member.incarnation !== status.leader;
      if (steps && !(removesStandby && this.#options.reachesNoMembers)) requireQuorum(steps, status, members);
      return steps;
    }, origin);
  }

  async #read(): Promise<{ status: ClusterStatus; members: readonly MemberView[] }> {
    const { status, members } = await readClusterState(this.#options.cluster.consensus);
    return { status, members: withDistinctIds(members) };
  }
}

/**
 * The old voters commit a change. If too few of the new voters are reachable, nothing commits after it.
 * @throws VaultError
 */
function requireQuorum(
  steps: MembershipSteps,
  { membership, leader, progress }: ClusterStatus,
  members: readonly MemberView[],
): void {
  const outcome = applyChange(membership, { transition: "auto", steps, context: EMPTY_BYTES });
  // The consensus thread rejects an invalid change and gives the reason.
  if (!outcome.ok) return;
  const { voters } = outcome.membership;
  const reached = new Set(progress.filter((peer) => peer.isConnected).map((peer) => peer.incarnation));
  const lost = voters.filter((id) => id !== leader && !reached.has(id));
  if (lost.length < voters.length / 2) return;
  const names = members.filter(({ incarnation }) => lost.includes(incarnation)).map(({ nodeId }) => nodeId);
  throw new VaultError(
    "invalid_request",
    `the cluster would lose its quorum, since it cannot reach ${names.join(", ")}: start or remove those nodes first`,
  );
}

function unknownMember(serverId: string, members: readonly MemberView[]): VaultError {
  const names = members.map(({ nodeId }) => nodeId).join(", ");
  return new VaultError(
    "invalid_request",
    `there is no member with the id "${serverId}"; members are ${names}`,
  );
}
