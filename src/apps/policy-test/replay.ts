// Replays audit logs. The request entry has the policies' verdict; a response entry replaces a missing one.
import { piecesOf } from "#core/activity/read-lines.ts";
import type { Acceptances, Omission } from "./acceptances.ts";
import type { Comparison } from "./compare-request.ts";
import { FindingGroups, findingOf } from "./finding-groups.ts";
import { type LogEntry, type LoggedRequest, readEntry, readRequest } from "./logged-request.ts";
import type { PolicyFiles } from "./policy-files.ts";
import type { Finding, FindingKind, ReplayReport, RuleSource } from "./report.ts";
import { SeenKeys } from "./seen-keys.ts";
import { TokenNamespaces } from "./token-namespaces.ts";
import { UnreadLines } from "./unread-lines.ts";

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

export class Replay {
  /** The logs whose requests are not all in the report. */
  readonly omissions: Omission[] = [];
  readonly #unread: UnreadLines[] = [];
  readonly #acceptances: Acceptances;
  readonly #namespaces: TokenNamespaces;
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

  constructor(
    { rules, namespaces }: PolicyFiles,
    acceptances: Acceptances,
    compare: (logged: LoggedRequest) => Comparison,
  ) {
    this.#unused = new Set(rules);
    this.#namespaces = new TokenNamespaces(namespaces);
    this.#acceptances = acceptances;
    this.#compare = compare;
  }

  async read(log: AuditLog): Promise<void> {
    const unread = new UnreadLines(log.file, (id) => this.#seen.has(id));
    this.#unread.push(unread);
    let line = 0;
    for await (const piece of piecesOf(this.#readablePart(log))) {
      if (Buffer.isBuffer(piece)) {
        for (const text of piece.toString().split("\n").slice(0, -1)) this.#readLine(text, ++line, unread);
      } else {
        this.#counts.skipped_lines++;
        unread.addOversized(piece.head, ++line);
      }
    }
  }

  finish(): ReplayReport {
    for (const id of this.#pending.keys()) this.#settle(id, undefined);
    this.omissions.push(...this.#unread.flatMap((unread) => unread.finish() ?? []));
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
      const message = `${(error as Error).message}, so the report is incomplete`;
      this.omissions.push({ file: log.file, line: 0, message, entries: Number.POSITIVE_INFINITY });
    }
    yield Buffer.from("\n");
  }

  #readLine(text: string, line: number, unread: UnreadLines): void {
    if (text.trim() === "") return;
    const entry = readEntry(text);
    if (entry) {
      unread.addRead(text, line);
      this.#readEntry(entry);
    } else {
      unread.addSkipped(text, line);
      this.#counts.skipped_lines++;
    }
  }

  #readEntry(entry: LogEntry): void {
    const { id, timeMs, isResponse, unserved } = entry;
    if (timeMs < this.#firstMs) this.#firstMs = timeMs;
    if (timeMs > this.#lastMs) this.#lastMs = timeMs;
    const isNew = id === "" || this.#seen.add(id);
    if (isNew) this.#counts.requests++;
    const isAwaited = isResponse && this.#seen.has(`awaited ${id}`);
    // A repeated request is evaluated again, since its first attempt may have failed before authorization.
    // Only the response shows that a control group held the request.
    if (isAwaited) this.#settle(id, "response");
    if (isNew || !isResponse || isAwaited || unserved === "approval")
      this.#replay(entry, readRequest(entry, this.#namespaces, isAwaited && id !== ""), isNew);
    if (isResponse) this.#settle(id, unserved);
  }

  #replay(entry: LogEntry, logged: LoggedRequest | undefined, isNew: boolean): void {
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
    if (unless === "response") this.#seen.add(`awaited ${id}`);
    if (kind === "unchanged") return;
    const isRepeated = unless === "response" ? !isNew : id !== "" && !this.#seen.add(`${kind} ${id}`);
    if (isRepeated) return;
    const finding = findingOf(logged, comparison);
    if (unless) this.#defer(id, { kind, unless, finding });
    else this.#report({ kind, finding });
  }

  #report({ kind, finding }: Pending): void {
    if (!this.#acceptances.acceptFinding(kind, finding)) this.#found[kind].add(finding);
  }

  #defer(id: string, pending: Pending): void {
    this.#settle(id, undefined);
    this.#pending.set(id, pending);
    if (this.#pending.size > MAX_PENDING) this.#settle(this.#pending.keys().next().value ?? id, undefined);
  }

  #settle(id: string, shown: Comparison["unless"]): void {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    if (pending && pending.unless !== shown) this.#report(pending);
  }
}
