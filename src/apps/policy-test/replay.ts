// Replays audit logs. The request entry has the policies' verdict; a response entry replaces a missing one.
import { piecesOf } from "#core/activity/read-lines.ts";
import type { Comparison } from "./compare-request.ts";
import { FindingGroups, findingOf } from "./finding-groups.ts";
import { type LogEntry, type LoggedRequest, readEntry, readRequest } from "./logged-request.ts";
import type { Finding, FindingKind, ReplayReport, RuleSource } from "./report.ts";
import { SeenKeys } from "./seen-keys.ts";

/** A finding that its response entry can still cancel. */
interface Pending extends Pick<Comparison, "unless"> {
  readonly kind: FindingKind;
  readonly finding: Finding;
}

const MAX_PENDING = 2000;

export class Replay {
  readonly #compare: (logged: LoggedRequest) => Comparison;
  readonly #unused: Set<RuleSource>;
  readonly #seen = new SeenKeys();
  readonly #pending = new Map<string, Pending>();
  readonly #counts = { requests: 0, ignored_requests: 0, skipped_lines: 0 };
  readonly #found: Record<FindingKind, FindingGroups> = {
    now_denied: new FindingGroups(),
    now_allowed: new FindingGroups(),
    unsupported: new FindingGroups(),
    undecidable: new FindingGroups(),
  };
  #firstMs = Number.POSITIVE_INFINITY;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(rules: readonly RuleSource[], compare: (logged: LoggedRequest) => Comparison) {
    this.#unused = new Set(rules);
    this.#compare = compare;
  }

  async read(content: AsyncIterable<Buffer>): Promise<void> {
    for await (const piece of piecesOf(withFinalLineBreak(content))) {
      if (!Buffer.isBuffer(piece)) this.#counts.skipped_lines++;
      else for (const line of piece.toString().split("\n")) this.#readLine(line);
    }
  }

  finish(): ReplayReport {
    for (const id of this.#pending.keys()) this.#settle(id, undefined);
    const time = (ms: number): string | null => (Number.isFinite(ms) ? new Date(ms).toISOString() : null);
    const lists = Object.entries(this.#found).map(([kind, { list }]) => [kind, list]);
    return {
      first_time: time(this.#firstMs),
      last_time: time(this.#lastMs),
      ...this.#counts,
      findings: Object.fromEntries(lists),
      unused_rules: [...this.#unused],
    };
  }

  #readLine(line: string): void {
    if (line.trim() === "") return;
    const entry = readEntry(line);
    if (!entry) {
      this.#counts.skipped_lines++;
      return;
    }
    const { id, timeMs, isResponse, unserved } = entry;
    if (timeMs < this.#firstMs) this.#firstMs = timeMs;
    if (timeMs > this.#lastMs) this.#lastMs = timeMs;
    const isNew = id === "" || this.#seen.add(id);
    if (isNew) this.#counts.requests++;
    // A repeated request is evaluated again, since its first attempt may have failed before authorization.
    if (isNew || !isResponse) this.#replay(entry, isNew);
    if (isResponse) this.#settle(id, unserved);
  }

  #replay(entry: LogEntry, isNew: boolean): void {
    const logged = readRequest(entry);
    const { id } = entry;
    if (!logged && isNew) {
      this.#counts.ignored_requests++;
      this.#seen.add(`ignored ${id}`);
    }
    if (!logged) return;
    if (!isNew && this.#seen.has(`ignored ${id}`) && this.#seen.add(`retried ${id}`))
      this.#counts.ignored_requests--;
    const comparison = this.#compare(logged);
    const { kind, unless, rules } = comparison;
    for (const rule of rules) this.#unused.delete(rule);
    if (kind === "unchanged" || (id !== "" && !this.#seen.add(`${kind} ${id}`))) return;
    const finding = findingOf(logged, comparison);
    if (unless) this.#defer(id, { kind, unless, finding });
    else this.#found[kind].add(finding);
  }

  #defer(id: string, pending: Pending): void {
    this.#settle(id, undefined);
    this.#pending.set(id, pending);
    if (this.#pending.size > MAX_PENDING) this.#settle(this.#pending.keys().next().value ?? id, undefined);
  }

  #settle(id: string, unserved: LogEntry["unserved"]): void {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    if (pending && pending.unless !== unserved) this.#found[pending.kind].add(pending.finding);
  }
}

async function* withFinalLineBreak(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield* content;
  yield Buffer.from("\n");
}
