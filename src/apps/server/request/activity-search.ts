// Searches the audit logs of all nodes: each searches its own on a key thread, and this node merges them.
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import type { NodeFindings } from "#core/activity/activity-path.ts";
import type { ActivityQuery } from "#core/activity/activity-query.ts";
import type { GapReason, LogFindings } from "#core/activity/found-events.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import type { MemberLinks } from "./forwarding/member-links.ts";
import type { KeyThreads } from "./key-threads.ts";

export interface ActivitySearchOptions {
  readonly data: Pick<RequestThreadData, "record">;
  readonly peers: Pick<ClusterEndpoint, "members">;
  readonly links: Pick<MemberLinks, "self" | "calls">;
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
    const { data, peers, links } = this.#options;
    const others = peers.members.members.filter(({ incarnation }) => incarnation !== links.self);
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

  async #ask({ nodeId, incarnation, isSealed }: MemberView, query: ActivityQuery): Promise<NodeFindings> {
    if (isSealed) return { node: nodeId, ...nothing("sealed") };
    try {
      const found = await this.#options.links.calls.call(incarnation, "SearchActivity", query, TIMEOUT_MS);
      return { ...found, node: nodeId };
    } catch {
      return { node: nodeId, ...nothing("unreachable") };
    }
  }
}

function nothing(reason: GapReason): LogFindings {
  return { events: [], gaps: [{ reason }] };
}
