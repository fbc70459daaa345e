// Searches the audit logs of all nodes: each searches its own on a key thread, and this node merges them.
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import type { NodeFindings } from "#core/activity/activity-path.ts";
import type { ActivityQuery } from "#core/activity/activity-query.ts";
import type { GapReason, LogFindings } from "#core/activity/found-events.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import { queryMember } from "./forwarding/member-request.ts";
import type { RequestForwarding } from "./forwarding/request-forwarding.ts";
import type { KeyThreads } from "./key-threads.ts";

export interface ActivityRequest {
  readonly kind: "activity";
  readonly query: ActivityQuery;
}

export interface ActivitySearchOptions {
  readonly data: Pick<RequestThreadData, "record">;
  readonly thread: Pick<CoreResources, "clock">;
  readonly peers: Pick<ClusterEndpoint, "members">;
  readonly forwarding: Pick<RequestForwarding, "self" | "forward">;
  readonly audit: Pick<AuditBroker, "logs">;
  readonly keyThreads: Pick<KeyThreads, "searchLog">;
}

/** Longer than a node searches. */
const TIMEOUT_MS = 15_000;
/** Per thread; further searches are rejected. */
const MAX_WAITING = 4;

export class ActivitySearch {
  readonly #options: ActivitySearchOptions;
  #waiting = 0;
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: ActivitySearchOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  async everywhere(query: ActivityQuery): Promise<NodeFindings[]> {
    const { data, peers, forwarding } = this.#options;
    const others = peers.members.members.filter(({ incarnation }) => incarnation !== forwarding.self);
    // First, so that a query that ends its node reaches no other.
    const own = { ...(await this.here(query)), node: data.record.nodeId };
    return [own, ...(await Promise.all(others.map((member) => this.#ask(member, query))))];
  }

  /** Runs one search at a time. Never rejects. */
  async here(query: ActivityQuery): Promise<LogFindings> {
    if (this.#waiting >= MAX_WAITING) return nothing("busy");
    this.#waiting++;
    const search = this.#last.then(() => this.#search(query));
    this.#last = search;
    const found = await search;
    this.#waiting--;
    return found;
  }

  async #search(query: ActivityQuery): Promise<LogFindings> {
    const { audit, keyThreads } = this.#options;
    try {
      const { logs } = audit;
      const readable = logs.filter(({ file }) => file !== undefined);
      const [file, ...otherFiles] = readable.flatMap((log) => log.file ?? []);
      if (file === undefined) return nothing(logs.length === 0 ? "no_device" : "no_file");
      const accessors = query.people.flatMap((user) => [user, ...readable.map((log) => log.hash(user))]);
      return await keyThreads.searchLog({ query, accessors, file, otherFiles });
    } catch (error) {
      return nothing(error instanceof VaultError && error.code === "sealed" ? "sealed" : "unreadable");
    }
  }

  async #ask(
    { nodeId, incarnation, apiAddr, isSealed }: MemberView,
    query: ActivityQuery,
  ): Promise<NodeFindings> {
    const { forwarding, thread } = this.#options;
    if (isSealed) return { node: nodeId, ...nothing("sealed") };
    const question: ActivityRequest = { kind: "activity", query };
    const untilMs = thread.clock.monotonicMs() + TIMEOUT_MS;
    try {
      const to = { id: incarnation, apiAddress: apiAddr };
      const response = await queryMember(forwarding, thread.clock, { to, question, untilMs });
      return { ...(response as LogFindings), node: nodeId };
    } catch {
      return { node: nodeId, ...nothing("unreachable") };
    }
  }
}

function nothing(reason: GapReason): LogFindings {
  return { events: [], gaps: [{ reason }] };
}
