// Search results from the nodes' logs. Identical events are grouped, with a list of their times.
import { utf8 } from "#lib/base/bytes.ts";
import { truncated } from "#lib/base/truncated.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { ActivityEvent } from "./activity-event.ts";

/** Events that differ only in their time. */
export interface RepeatedEvent {
  readonly event: ActivityEvent;
  /** Newest first. */
  readonly times: readonly number[];
}

/** A part of the log that was not read. */
export interface LogGap {
  readonly reason: GapReason;
  readonly file?: string;
  /** The time of the skipped entry. */
  readonly timeMs?: number | undefined;
}

export type GapReason =
  | "no_device"
  | "no_file"
  | "unreadable"
  | "unknown_format"
  | "too_large"
  | "entry_too_large"
  | "damaged"
  | "unreachable"
  | "sealed"
  | "busy";

export interface LogFindings {
  readonly events: readonly RepeatedEvent[];
  /** There may be more events before this time. Absent: these are all. */
  readonly completeFromMs?: number | undefined;
  /** When the log begins. Absent: unknown, since the search stopped earlier. */
  readonly beginsMs?: number | undefined;
  readonly gaps: readonly LogGap[];
  /** Identifies the file, which nodes on one machine may share. Absent: nothing was read. */
  readonly log?: string;
}

type Page = Pick<LogFindings, "events" | "completeFromMs">;

/** The maximum number of event times kept. */
const MAX_EVENTS = 20_000;
/** Of a path or display name. Even a request without a token can put 32 KiB in the log. */
const MAX_TEXT_LENGTH = 1024;

export class FoundEvents {
  readonly #limit: number;
  /** Keyed by digest, because V8 hashes a very long string by its length alone. */
  readonly #byDigest = new Map<string, { readonly event: ActivityEvent; times: number[] }>();
  #count = 0;
  #completeFromMs: number | undefined;

  /** @param limit the number of distinct events requested */
  constructor(limit: number) {
    this.#limit = limit;
  }

  get completeFromMs(): number | undefined {
    return this.#completeFromMs;
  }

  get isEnough(): boolean {
    return this.#byDigest.size >= this.#limit || this.#count >= MAX_EVENTS;
  }

  /** Truncates long fields, so filters must already have been applied. */
  add({ event: whole, times }: RepeatedEvent): void {
    const recent = times.filter((timeMs) => timeMs >= (this.#completeFromMs ?? 0));
    if (recent.length === 0) return;
    const event = shortened(whole);
    // Another member's events may have their fields in another order.
    const digest = sha256Text(utf8(JSON.stringify(event, Object.keys(event).sort())));
    const known = this.#byDigest.get(digest);
    if (known) for (const timeMs of recent) known.times.push(timeMs);
    else this.#byDigest.set(digest, { event, times: recent });
    this.#count += recent.length;
    if (this.#count > 2 * MAX_EVENTS) this.#dropOldest();
  }

  /** Older events are left for the next query. */
  stopAt(timeMs: number): void {
    this.#completeFromMs = Math.max(timeMs, this.#completeFromMs ?? 0);
  }

  /** The newest events up to the limit, and ties with the last, because the next page begins at a time. */
  page(): Page {
    const events = since(this.#byDigest.values(), this.#completeFromMs ?? 0);
    const last = events[this.#limit - 1]?.times[0];
    if (last === undefined || events.length === this.#limit)
      return { events, completeFromMs: this.#completeFromMs };
    return { events: since(events, last), completeFromMs: last };
  }

  /** An archive is read oldest first, and can hold millions of entries. */
  #dropOldest(): void {
    const times = [...this.#byDigest.values()].flatMap((one) => one.times).sort((a, b) => b - a);
    const fromMs = Math.max(times[MAX_EVENTS] ?? 0, this.#completeFromMs ?? 0);
    this.stopAt(fromMs);
    this.#count = 0;
    for (const [digest, one] of this.#byDigest) {
      one.times = one.times.filter((timeMs) => timeMs >= fromMs);
      this.#count += one.times.length;
      if (one.times.length === 0) this.#byDigest.delete(digest);
    }
  }
}

function shortened(event: ActivityEvent): ActivityEvent {
  const { path, displayName } = event;
  if (path.length <= MAX_TEXT_LENGTH && displayName.length <= MAX_TEXT_LENGTH) return event;
  return {
    ...event,
    path: truncated(path, MAX_TEXT_LENGTH),
    displayName: truncated(displayName, MAX_TEXT_LENGTH),
    isTruncated: true,
  };
}

/** Merges logs into one page: as far back as all are complete, with at most `limit` distinct events. */
export function mergeFindings(found: readonly LogFindings[], limit: number): Page {
  const all = new FoundEvents(limit);
  const logs = new Set<string>();
  for (const { events, completeFromMs, log } of found) {
    if (log !== undefined && logs.has(log)) continue;
    if (log !== undefined) logs.add(log);
    if (completeFromMs !== undefined) all.stopAt(completeFromMs);
    for (const repeated of events) all.add(repeated);
  }
  return all.page();
}

function since(events: Iterable<RepeatedEvent>, fromMs: number): RepeatedEvent[] {
  const left = [...events].flatMap(({ event, times }): RepeatedEvent[] => {
    const kept = times.filter((timeMs) => timeMs >= fromMs).sort((a, b) => b - a);
    return kept.length === 0 ? [] : [{ event, times: kept }];
  });
  return left.sort((a, b) => (b.times[0] ?? 0) - (a.times[0] ?? 0));
}
