// A site takes over from one that is lost: asks its nodes how much they have, makes them stop, and lets the
// one with the most begin a new lineage. Runs on the request thread of whichever node was asked; the others
// learn of the new lineage as soon as it greets them.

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

/** What a node of the site does for it. All of them may be repeated. */
export type SiteStep =
  | { readonly kind: "look" }
  | { readonly kind: "pledge"; readonly pledge: string }
  | { readonly kind: "withdraw" }
  | ({ readonly kind: "lead" } & NewLineage);

export interface FailoverOptions {
  readonly thread: MembershipDependencies;
  readonly cluster: ClusterDependencies;
  readonly verifier: Pick<MemberVerifier, "genuine">;
  readonly data: { readonly dataDirectory: string; readonly record: Pick<NodeRecord, "incarnation"> };
  readonly steps: {
    /** Has the member take the step. @throws when it does not answer */
    ask(member: MemberView, step: SiteStep): Promise<NodeState>;
  };
}

const COPY_MS = 5000;
const POLL_MS = 50;

export class Failover {
  readonly #options: FailoverOptions;

  constructor(options: FailoverOptions) {
    this.#options = options;
  }

  get site(): string | undefined {
    return this.#options.cluster.members.member(this.#options.data.record.incarnation)?.site;
  }

  /** The nodes of this node's site. */
  look(): Promise<SiteNode[]> {
    return Promise.all(this.#members().map((member) => this.#stateAfter(member, { kind: "look" })));
  }

  /** @throws VaultError */
  async carryOut(request: FailoverRequest): Promise<Outcome> {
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
    await this.#options.steps.ask(member, { kind: "lead", pledge, ...this.#begun(lineage, member) });
    return { leader: leader.nodeId, copies: await this.#copies(taking, leader) };
  }

  /** Lets the nodes of the site take part in their cluster again, after a command that did not end. */
  async withdraw(): Promise<void> {
    await this.#sendAll(await this.look(), { kind: "withdraw" });
  }

  /** What only this node's site had, each time that another one took over. */
  missingWrites(): Promise<readonly MissingWrites[]> {
    const { data, thread } = this.#options;
    return readMissingWrites(data.dataDirectory, (name, note) => thread.barrier.tryDecrypt(name, note));
  }

  #members(): MemberView[] {
    return this.#options.verifier.genuine.filter(({ site }) => site === this.site);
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
      // A refusal is an answer, and says why the site cannot take over.
      if (error instanceof VaultError) throw error;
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

  /** Waits a while until a second node has what the leader has. */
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
