// Search results from the nodes' logs. Identical events are grouped, with a list of their times.
import type { ActivityEvent, FoundEvent } from "./activity-event.ts";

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

/** The maximum number of event times kept. */
const MAX_EVENTS = 20_000;

export class FoundEvents {
  readonly #enough: number;
  #byKind = new Map<string, { readonly event: ActivityEvent; readonly times: number[] }>();
  #count = 0;
  #completeFromMs: number | undefined;

  /** @param enough the number of distinct events requested */
  constructor(enough: number) {
    this.#enough = enough;
  }

  get completeFromMs(): number | undefined {
    return this.#completeFromMs;
  }

  get isEnough(): boolean {
    return this.#byKind.size >= this.#enough || this.#count >= MAX_EVENTS;
  }

  add({ event, timeMs }: Pick<FoundEvent, "event" | "timeMs">): void {
    if (timeMs < (this.#completeFromMs ?? 0)) return;
    const kind = JSON.stringify(event);
    const known = this.#byKind.get(kind);
    if (known) known.times.push(timeMs);
    else this.#byKind.set(kind, { event, times: [timeMs] });
    if (++this.#count > 2 * MAX_EVENTS) this.#dropOldest();
  }

  /** Older events are left for the next query. */
  stopAt(timeMs: number): void {
    this.#completeFromMs = Math.max(timeMs, this.#completeFromMs ?? 0);
  }

  conclude(gaps: readonly LogGap[], beginsMs?: number): LogFindings {
    const events = since(this.#byKind.values(), this.#completeFromMs ?? 0);
    return { events, completeFromMs: this.#completeFromMs, beginsMs, gaps };
  }

  /** An archive is read oldest first, and can hold millions of entries. */
  #dropOldest(): void {
    const times = [...this.#byKind.values()].flatMap((one) => one.times).sort((a, b) => b - a);
    this.stopAt(times[MAX_EVENTS] ?? 0);
    const kept = since(this.#byKind.values(), this.#completeFromMs ?? 0);
    this.#byKind = new Map(
      kept.map(({ event, times: left }) => [JSON.stringify(event), { event, times: [...left] }]),
    );
    this.#count = kept.reduce((sum, { times: left }) => sum + left.length, 0);
  }
}

/** Merges logs into one page: as far back as all are complete, with at most `limit` distinct events. */
export function mergeFindings(
  found: readonly LogFindings[],
  limit: number,
): Pick<LogFindings, "events" | "completeFromMs"> {
  const all = new FoundEvents(Number.POSITIVE_INFINITY);
  const logs = new Set<string>();
  for (const { events, completeFromMs, log } of found) {
    if (log !== undefined && logs.has(log)) continue;
    if (log !== undefined) logs.add(log);
    if (completeFromMs !== undefined) all.stopAt(completeFromMs);
    for (const { event, times } of events) for (const timeMs of times) all.add({ event, timeMs });
  }
  const { events, completeFromMs } = all.conclude([]);
  const last = events[limit - 1]?.times[0];
  if (last === undefined || events.length === limit) return { events, completeFromMs };
  return { events: since(events, last), completeFromMs: last };
}

function since(events: Iterable<RepeatedEvent>, fromMs: number): RepeatedEvent[] {
  const left = [...events].flatMap(({ event, times }): RepeatedEvent[] => {
    const kept = times.filter((timeMs) => timeMs >= fromMs).sort((a, b) => b - a);
    return kept.length === 0 ? [] : [{ event, times: kept }];
  });
  return left.sort((a, b) => (b.times[0] ?? 0) - (a.times[0] ?? 0));
}
