// Counts the findings of one kind by client and path, in bounded memory.
import { withoutSecrets } from "#core/activity/activity-event.ts";
import { truncated } from "#lib/base/truncated.ts";
import type { Comparison } from "./compare-request.ts";
import type { LoggedRequest } from "./logged-request.ts";
import type { Finding, FindingList } from "./report.ts";

const MAX_GROUPS = 2000;
const MAX_RULES = 8;

/** Copies the text, because a slice would keep all of it in memory. */
function bounded(text: string, maxLength: number): string {
  return text.length > maxLength ? Buffer.from(truncated(text, maxLength)).toString() : text;
}

export function findingOf(
  { question, client, entityId }: LoggedRequest,
  { reason, rules }: Comparison,
): Finding {
  return {
    client: bounded(client, 128),
    entity_id: bounded(entityId, 64),
    operation: question.operation,
    path: bounded(question.namespacePath + withoutSecrets(question.path), 512),
    reason: bounded(reason, 256),
    rules: rules.slice(0, MAX_RULES),
  };
}

export class FindingGroups {
  readonly #groups = new Map<string, Finding & { requests: number }>();
  #requests = 0;

  add(finding: Finding): void {
    const { client, entity_id, path, operation, reason } = finding;
    const key = JSON.stringify([client, entity_id, path, operation, reason]);
    const group = this.#groups.get(key);
    this.#requests++;
    if (group) group.requests++;
    else if (this.#groups.size < MAX_GROUPS) this.#groups.set(key, { ...finding, requests: 1 });
  }

  /** Sorted by client, then path. */
  get list(): FindingList {
    const groups = [...this.#groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
    return { requests: this.#requests, groups };
  }
}
