// Disaster recovery (DR) failover: turns a secondary site into the primary when the primary is lost.
//
// The secondary's nodes replicate the log without a vote, so Raft can never elect one of them. A failover
// leaves Raft's rules instead and starts a new lineage (a cluster epoch), in which one node is the only
// voter. The lineage names the one it replaces and the index where their logs fork. Writes that had not
// reached the secondary are lost; the old primary lists them when it returns (missing-writes.ts).
//
// The node that receives the operator's request coordinates these steps on a request thread:
//
// 1. Look. It reads the state of each node of its site. Every node must respond or be named as lost, and none
//    may still hear a leader unless the operator forces the failover (plan-failover.ts).
// 2. Pledge. Each node stops replicating and reports the end of its log. If one stops responding, the
//    coordinator withdraws the pledges and the request fails. If one declines, the others stay pledged.
// 3. Lead. The coordinator picks the node with the newest log and signs the new lineage. That node commits
//    its whole log, becomes the only voter, and records its site as the primary.
// 4. Copy. The other nodes adopt the lineage when the new leader connects to them, and autopilot promotes
//    them later. The coordinator waits up to `COPY_MS` for the first of them to have a copy.
//
// The coordinator stores nothing. Each node writes its step to node.json (`Halt`) before it acts, and reports
// a pledge only once its log is durable. A pledge therefore survives a restart: if the coordinator crashes,
// the site stays halted until the operator repeats or cancels the command. The failover becomes final when
// the chosen node records the new lineage; after a crash, that node completes step 3 at startup.
//
// Invariants:
//
// - A pledged node's log does not grow, so the chosen node has every entry that a participant knows to be
//   committed.
// - A node leads only under its latest pledge, so a newer attempt or a cancellation fences off an older one.
// - The old primary yields only to an authentic lineage (failover-signature.ts). Until it learns of one, it
//   may keep serving: a failover cannot stop a site that it cannot reach.
import { Transaction } from "#core/state/transaction.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import type { MemberView } from "../cluster-view.ts";
import type { ClusterDependencies, MembershipDependencies } from "../dependencies.ts";
import { MAIN_SITE_KEY, mainSiteRecord, SITE_MOVE_KEY } from "../main-site.ts";
import type { MemberVerifier } from "../member-verifier.ts";
import type { NodeRecord } from "../node-file.ts";
import type { NewLineage } from "../own-membership.ts";
import { signed, withClusterKeys } from "./failover-signature.ts";
import { type MissingWrites, readMissingWrites } from "./missing-writes.ts";
import {
  type FailoverRequest,
  latest,
  type NodeState,
  type Outcome,
  outcomeIn,
  participants,
  type RespondingNode,
  type SiteNode,
  successorOf,
} from "./plan-failover.ts";

/** A step that the coordinator sends to a node of its site. Each may be repeated. */
export type SiteStep =
  | { readonly kind: "look" }
  | { readonly kind: "pledge"; readonly pledge: string }
  | { readonly kind: "withdraw" }
  | ({ readonly kind: "lead" } & NewLineage);

export interface FailoverOptions {
  readonly thread: MembershipDependencies;
  readonly cluster: ClusterDependencies;
  readonly verifier: Pick<MemberVerifier, "unforged">;
  readonly data: { readonly dataDirectory: string; readonly record: Pick<NodeRecord, "incarnation"> };
  readonly steps: {
    /** Runs the step on the member. @throws when it does not respond */
    ask(member: MemberView, step: SiteStep): Promise<NodeState>;
  };
}

export const COPY_MS = 5000;
const POLL_MS = 50;

export class Failover {
  readonly #options: FailoverOptions;

  constructor(options: FailoverOptions) {
    this.#options = options;
  }

  get site(): string | undefined {
    return this.#options.cluster.members.member(this.#options.data.record.incarnation)?.site;
  }

  /** Reads the state of each node of this site. */
  look(): Promise<SiteNode[]> {
    return Promise.all(this.#members().map((member) => this.#stateAfter(member, { kind: "look" })));
  }

  /** @throws VaultError */
  async execute(request: FailoverRequest): Promise<Outcome> {
    const { clock } = this.#options.thread;
    const nodes = await this.look();
    const done = outcomeIn(nodes, clock.wallMs());
    if (done) return done;
    const taking = participants(nodes, request);
    const pledge = randomUuid();
    const pledged = await this.#sendAll(taking, { kind: "pledge", pledge });
    const silent = pledged.find(({ state }) => state === undefined);
    if (silent) {
      await this.#sendAll(taking, { kind: "withdraw" });
      throw new VaultError("not_executed", `not executed: ${silent.nodeId} stopped responding; try again`);
    }
    const ends = pledged as RespondingNode[];
    const own = this.#options.cluster.members.ids;
    if (!own) throw new VaultError("invalid_request", "this node belongs to no cluster");
    const leader = latest(own, ends);
    const lineage = successorOf(own, ends, { lineageId: randomUuid(), leader, atMs: clock.wallMs() });
    const member = this.#member(leader);
    const { nodeId } = leader;
    const { state } = await this.#stateAfter(member, {
      kind: "lead",
      pledge,
      ...this.#begun(lineage, member),
    });
    if (!state) {
      const reason = `${nodeId} stopped responding while it became the leader; check it and try again`;
      throw new VaultError("outcome_unknown", `failover outcome unknown: ${reason}`);
    }
    const copies = await this.#copies(taking, leader);
    return { leader: nodeId, copies, ...(!state.isLeading && { isApplying: true }) };
  }

  /**
   * Cancels an incomplete failover: the site's nodes resume replicating.
   * @returns the nodes that did not respond, which may be permanently lost
   * @throws VaultError if a node is still halted
   */
  async withdraw(): Promise<string[]> {
    const withdraw = async (member: MemberView): Promise<SiteNode> => {
      const node = await this.#stateAfter(member, { kind: "withdraw" });
      // A node whose step failed may still report its state.
      return node.state ? node : await this.#stateAfter(member, { kind: "look" });
    };
    const nodes = await Promise.all(this.#members().map(withdraw));
    const halted = nodes.filter(({ state }) => state?.isPledged).map(({ nodeId }) => nodeId);
    if (halted.length === 0) return nodes.filter(({ state }) => !state).map(({ nodeId }) => nodeId);
    throw new VaultError(
      "invalid_request",
      `the failover is still pending on ${halted.join(", ")}: check the log and the free disk space, then cancel again`,
    );
  }

  /** The writes that this site lost, for each failover that replaced it. @throws VaultError */
  async missingWrites(): Promise<readonly MissingWrites[]> {
    const { data, thread } = this.#options;
    if (thread.status.get("lostWritesPending") === 1)
      throw new VaultError(
        "not_executed",
        "this node has not saved its lost writes yet: check its log and free disk space, then try again",
      );
    return await readMissingWrites(data.dataDirectory, (name, note) => thread.barrier.tryDecrypt(name, note));
  }

  #members(): MemberView[] {
    // The primary may be lost before it proves the members of a restored state. A node that takes a step
    // proves that it has the root key.
    return this.#options.verifier.unforged.filter(({ site }) => site === this.site);
  }

  #member({ incarnation }: Pick<SiteNode, "incarnation">): MemberView {
    const member = this.#options.cluster.members.member(incarnation);
    if (!member) throw new VaultError("not_executed", "not executed: the members have changed");
    return member;
  }

  #sendAll(nodes: readonly SiteNode[], step: SiteStep): Promise<SiteNode[]> {
    return Promise.all(nodes.map((node) => this.#stateAfter(this.#member(node), step)));
  }

  async #stateAfter(member: MemberView, step: SiteStep): Promise<SiteNode> {
    const { incarnation, nodeId } = member;
    try {
      return { incarnation, nodeId, state: await this.#options.steps.ask(member, step) };
    } catch (error) {
      // A rejection is a response, and says why the site cannot fail over.
      if (error instanceof VaultError) throw error;
      if (step.kind !== "look") {
        const fields = { member: nodeId, step: step.kind, reason: (error as Error).message };
        this.#options.thread.logger.warn("a DR failover step failed", fields);
      }
      return { incarnation, nodeId, state: undefined };
    }
  }

  #begun(lineage: Lineage, { site }: MemberView): Omit<NewLineage, "pledge"> {
    const { barrier, store, logTimeMs, nextId } = this.#options.thread;
    const transaction = new Transaction({ store, barrier, nowMs: logTimeMs() });
    if (site !== undefined) {
      transaction.write(mainSiteRecord, MAIN_SITE_KEY, { site, sinceMs: transaction.nowMs });
      transaction.delete(SITE_MOVE_KEY);
    }
    const id = nextId();
    return {
      lineage: withClusterKeys(barrier, (keys) => signed(keys, lineage)),
      changes: encodePayload(id, transaction.proposal(id).writes).toBase64(),
    };
  }

  /** Waits up to `COPY_MS` until a second node has the leader's log. */
  async #copies(nodes: readonly SiteNode[], leader: RespondingNode): Promise<string[]> {
    const { clock, pause } = this.#options.thread;
    const others = nodes.filter(({ incarnation }) => incarnation !== leader.incarnation);
    for (const untilMs = clock.monotonicMs() + COPY_MS; ; await pause(POLL_MS)) {
      const states = await this.#sendAll(others, { kind: "look" });
      const copies = states.filter(({ state }) => state && state.end.term > leader.state.end.term);
      if (copies.length > 0 || others.length === 0 || clock.monotonicMs() >= untilMs)
        return copies.map(({ nodeId }) => nodeId);
    }
  }
}
