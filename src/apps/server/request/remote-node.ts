// The node's own state for requests, from shared memory, from storage, and from the main thread.
import type { ClusterMembers, MemberView } from "#cluster/membership/cluster-view.ts";
import type { JoiningPort, JoinTarget, SelfInitVote } from "#cluster/membership/joining/join-target.ts";
import type { MemberVerifier } from "#cluster/membership/member-verifier.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { InitRequest } from "#core/sealing/init-request.ts";
import type { Initialization } from "#core/sealing/initialize.ts";
import type { LeaderView, NodeFacts, NodePort, SealCondition } from "#core/sealing/node-port.ts";
import { type QuorumPort, remoteQuorum } from "#core/sealing/quorum/quorum-methods.ts";
import type { KeyUse, UnsealProgress } from "#core/sealing/seal-manager.ts";
import { alreadyInitialized } from "#core/sealing/seal-paths.ts";
import { SEAL_CONFIG_KEY, type SealConfig, sealConfigRecord } from "#core/sealing/seal-records.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import { isSelfInitPending } from "#core/sealing/self-init-record.ts";
import { CLUSTER_KEY, type ClusterIdentity, clusterRecord } from "#core/state/cluster-record.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { SiteRole } from "#storage/shared/node-status.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import { pause } from "../system-clock.ts";
import { tryAudit } from "./audit.ts";
import type { ConfirmedState } from "./forwarding/confirmed-state.ts";
import type { MemberLinks } from "./forwarding/member-links.ts";

/** Far below a probe's timeout: an unreachable collector must not fail the liveness probe. */
const FIRST_AUDIT_MS = 250;

export interface RemoteNodeOptions {
  data: Pick<RequestThreadData, "facts" | "record" | "addresses">;
  thread: CoreResources;
  audit: AuditBroker;
  main: Rpc<MainMethods>;
  members: Pick<ClusterMembers, "member">;
  verifier: Pick<MemberVerifier, "isGenuine">;
  links: Pick<MemberLinks, "reaches">;
  confirmed: Pick<ConfirmedState, "withoutLeader">;
}

export class RemoteNode implements NodePort, JoiningPort {
  /** Operations that need a quorum of key shares. */
  readonly quorum: QuorumPort;
  readonly #options: RemoteNodeOptions;

  constructor(options: RemoteNodeOptions) {
    this.#options = options;
    this.quorum = remoteQuorum((method, argument) => options.main.call(method, argument));
  }

  get facts(): NodeFacts {
    return this.#options.data.facts;
  }

  get contact(): JoiningPort["contact"] {
    const { record, addresses } = this.#options.data;
    return { ...record, clusterAddr: addresses.clusterAddr };
  }

  isSealed(): boolean {
    return this.#options.thread.barrier.isSealed;
  }

  sealConfig(): SealConfig | undefined {
    const stored = this.#options.thread.store.get(SEAL_CONFIG_KEY);
    return stored && sealConfigRecord.decode(stored.value);
  }

  isSelfInitPending(): boolean {
    return isSelfInitPending(this.#options.thread.store);
  }

  hasWrongStorage(): Promise<boolean> {
    return this.#options.main.call("hasWrongStorage");
  }

  requestSelfInit(): Promise<boolean> {
    return this.#options.main.call("requestSelfInit");
  }

  selfInitVote(): Promise<SelfInitVote | undefined> {
    return this.#options.main.call("selfInitVote");
  }

  cluster(): ClusterIdentity | undefined {
    return this.isSealed() ? undefined : this.#options.thread.cache.read(clusterRecord, CLUSTER_KEY).value;
  }

  leader(): LeaderView {
    const { members, thread } = this.#options;
    const { status } = thread;
    const isSelf = status.isOpenLeader && !this.isSealed();
    const leads = isSelf ? undefined : this.#trusted(members.member(status.get("leader")));
    return {
      isSelf,
      apiAddress: isSelf ? this.facts.apiAddress : (leads?.apiAddr ?? ""),
      isReachable:
        isSelf || leads?.redirectAddr !== undefined || this.#options.links.reaches(status.get("leader")),
      clusterAddress: isSelf ? this.facts.clusterAddress : leads ? `https://${leads.clusterAddr}` : "",
      heardMsAgo: isSelf ? undefined : this.#leaderHeardMsAgo(),
      activeSinceMs: isSelf ? status.get("leaderSinceMs") : 0,
      committedIndex: status.get("commitIndex"),
      appliedIndex: status.get("appliedIndex"),
    };
  }

  #leaderHeardMsAgo(): number | undefined {
    const { status, clock } = this.#options.thread;
    const heardAtMs = status.get("leaderHeardAtMs");
    return heardAtMs === 0 ? undefined : Math.max(0, Math.floor(clock.monotonicMs()) - heardAtMs);
  }

  /** A sealed node cannot verify members, and redirects no requests. */
  #trusted(member: MemberView | undefined): MemberView | undefined {
    if (member === undefined || this.isSealed()) return member;
    return this.#options.verifier.isGenuine(member.incarnation) ? member : undefined;
  }

  wallMs(): number {
    return this.#options.thread.hostClock.wallMs();
  }

  progress(): Promise<UnsealProgress> {
    return this.#options.main.call("progress");
  }

  sealCondition(): Promise<SealCondition> {
    return this.#options.main.call("sealCondition");
  }

  probeSeal(wrappedRootKey: Uint8Array): Promise<string | undefined> {
    return this.#options.main.call("probeSeal", wrappedRootKey);
  }

  submitKey(key: string, use: KeyUse): Promise<void> {
    return this.#options.main.call("submitKey", { key, use });
  }

  resetUnseal(): Promise<void> {
    return this.#options.main.call("resetUnseal");
  }

  seal(): Promise<void> {
    return this.#options.main.call("seal");
  }

  join(target: JoinTarget): Promise<boolean> {
    return this.#options.main.call("join", target);
  }

  prepareInit(request: InitRequest): Promise<Initialization> {
    return this.#options.main.call("prepareInit", { request });
  }

  async commitInit({ checks, writes }: Initialization): Promise<void> {
    const { consensus, barrier, nextId } = this.#options.thread;
    const outcome = await consensus.propose({
      epoch: barrier.epoch,
      checks,
      writes,
      id: nextId(),
    });
    if (outcome.kind === "conflict") throw alreadyInitialized();
    if (outcome.kind === "unknown")
      throw new VaultError("outcome_unknown", `write outcome unknown: ${outcome.reason}`);
    if (outcome.kind !== "committed") {
      throw new VaultError("not_executed", "not executed: this node cannot write at the moment; try again");
    }
    await this.#options.main.call("initialized");
  }

  async commitSealed(proposal: SealedProposal): Promise<Outcome["kind"]> {
    const { consensus, nextId } = this.#options.thread;
    const outcome = await consensus.propose({
      epoch: proposal.epoch,
      term: proposal.term,
      checks: [...proposal.checks],
      writes: [...proposal.writes],
      id: nextId(),
    });
    return outcome.kind;
  }

  siteRole(): SiteRole {
    return this.#options.thread.status.siteRole;
  }

  respondsWithoutLeader(): boolean {
    return this.#options.confirmed.withoutLeader !== undefined;
  }

  isReplaced(): boolean {
    return this.#options.thread.status.isReplaced;
  }

  whyNotReady(): string | undefined {
    const { status } = this.#options.thread;
    if (status.get("usesSavedConfig") === 1) return "this node runs on its saved configuration";
    if (this.isSealed() || status.get("awaitsFirstAudit") === 0) return undefined;
    return "no audit device has worked since this node started";
  }

  async tryFirstAudit(): Promise<void> {
    const { thread, audit } = this.#options;
    if (this.isSealed() || thread.status.get("awaitsFirstAudit") === 0) return;
    await Promise.race([tryAudit(thread, audit).catch(() => {}), pause(FIRST_AUDIT_MS)]);
  }

  removedFromCluster(): boolean {
    return this.#options.thread.status.get("removed") === 1;
  }
}
