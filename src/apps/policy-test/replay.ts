// Replays audit logs. The request entry has the policies' verdict; a response entry replaces a missing one.
import { piecesOf } from "#core/activity/read-lines.ts";
import type { Comparison } from "./compare-request.ts";
import { FindingGroups, findingOf } from "./finding-groups.ts";
import { type LogEntry, type LoggedRequest, readEntry, readRequest } from "./logged-request.ts";
import type { Finding, FindingKind, Message, ReplayReport, RuleSource } from "./report.ts";
import { SeenKeys } from "./seen-keys.ts";

export interface AuditLog {
  readonly file: string;
  /** Uncompressed UTF-8. Throws an error for the user if the rest cannot be read. */
  readonly content: AsyncIterable<Buffer>;
}

/** A finding that its response entry can still cancel. */
interface Pending extends Pick<Comparison, "unless"> {
  readonly kind: FindingKind;
  readonly finding: Finding;
}

const MAX_PENDING = 2000;
/** Binary data, or part of an entry that is indented or wrapped in other JSON. */
const OTHER_FORMAT = /\0|\ufffd.?\ufffd|"request\\?"\s*:/;

export class Replay {
  /** The logs whose requests are not all in the report. */
  readonly errors: Message[] = [];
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

  async read(log: AuditLog): Promise<void> {
    // A log with only server lines is valid, because a standby may have served no request.
    let format: "text" | "other" | "audit" = "text";
    for await (const piece of piecesOf(this.#readablePart(log))) {
      if (!Buffer.isBuffer(piece)) {
        this.#counts.skipped_lines++;
        if (format === "text") format = "other";
        continue;
      }
      for (const line of piece.toString().split("\n")) {
        if (this.#readLine(line)) format = "audit";
        else if (format === "text" && OTHER_FORMAT.test(line)) format = "other";
      }
    }
    if (format === "other")
      this.#fail(log, "no readable entry: expected one JSON entry per line, plain or gzip");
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

  /** Ends with a line break, so that the last line is read. */
  async *#readablePart(log: AuditLog): AsyncGenerator<Buffer> {
    try {
      yield* log.content;
    } catch (error) {
      this.#fail(log, `${(error as Error).message}, so the report is incomplete`);
    }
    yield Buffer.from("\n");
  }

  #fail({ file }: AuditLog, message: string): void {
    this.errors.push({ file, line: 0, message });
  }

  /** @returns whether the line is an audit entry */
  #readLine(line: string): boolean {
    if (line.trim() === "") return false;
    const entry = readEntry(line);
    if (!entry) {
      this.#counts.skipped_lines++;
      return false;
    }
    const { id, timeMs, isResponse, unserved } = entry;
    if (timeMs < this.#firstMs) this.#firstMs = timeMs;
    if (timeMs > this.#lastMs) this.#lastMs = timeMs;
    const isNew = id === "" || this.#seen.add(id);
    if (isNew) this.#counts.requests++;
    // A repeated request is evaluated again, since its first attempt may have failed before authorization.
    // Only the response shows that a control group held the request.
    if (isNew || !isResponse || unserved === "approval") this.#replay(entry, isNew);
    if (isResponse) this.#settle(id, unserved);
    return true;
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
