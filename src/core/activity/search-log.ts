// Searches this node's audit log, newest first, until it reaches the result or time limit. It runs outside
// the request threads.
import { closeSync, constants, openSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { type FoundEvent, readEvent } from "./activity-event.ts";
import { type ActivityQuery, isAsked, needlesOf } from "./activity-query.ts";
import { FoundEvents, type LogFindings, type LogGap } from "./found-events.ts";
import { type LogPart, logFiles, partsToSearch } from "./log-files.ts";
import {
  endAtTime,
  type LongLine,
  linesOf,
  patternOf,
  piecesBack,
  piecesOfArchive,
  timeOfFirst,
} from "./read-lines.ts";
import { SeenEntries } from "./seen-entries.ts";

export interface LogQuery {
  readonly query: ActivityQuery;
  /** The query's `people`, hashed as the devices hash accessors. */
  readonly accessors: readonly string[];
  readonly file: string;
  /** The logs of other devices. */
  readonly otherFiles?: readonly string[];
}

/** Threads write entries at the end of a turn, so times in a file can be slightly out of order. */
const DISORDER_MS = 1000;
const PAGE_MARGIN_MS = 2 * DISORDER_MS;
const MAX_WORK_MS = 3000;
/** An archive can only be read from its start, so it is read completely or not at all. */
const MAX_ARCHIVE_MS = 10_000;

/** Never rejects: what cannot be read is a gap. */
export async function searchLog(asked: LogQuery, monotonicMs: () => number): Promise<LogFindings> {
  const found = await new LogSearch(asked, monotonicMs).run();
  if (found.gaps.some(({ file, reason }) => file === asked.file && reason !== "entry_too_large"))
    return found;
  const file = statSync(asked.file, { throwIfNoEntry: false });
  return file ? { ...found, log: `${hostname()} ${file.dev} ${file.ino}` } : found;
}

class LogSearch {
  readonly #asked: LogQuery;
  readonly #needles: RegExp;
  readonly #found: FoundEvents;
  readonly #seen = new SeenEntries();
  readonly #gaps: LogGap[] = [];
  /** The last entry of each request that may have sealed the node, by request ID. */
  readonly #sealing = new Map<string, FoundEvent>();
  readonly #monotonicMs: () => number;
  readonly #startedAtMs: number;
  /** The time of the oldest entry read. */
  #oldestMs = Number.POSITIVE_INFINITY;

  constructor(asked: LogQuery, monotonicMs: () => number) {
    this.#asked = asked;
    this.#monotonicMs = monotonicMs;
    this.#startedAtMs = monotonicMs();
    this.#needles = patternOf(needlesOf(asked.query, asked.accessors));
    this.#found = new FoundEvents(asked.query.limit);
  }

  async run(): Promise<LogFindings> {
    let hasSkipped = false;
    for (const file of this.#files()) {
      if (this.#isDoneBefore(file.modifiedMs)) hasSkipped = true;
      else if (file.format === "plain") this.#readBack(file);
      else if (file.format === "gzip") await this.#readArchive(file);
      else this.#gaps.push({ reason: "unknown_format", file: file.path });
    }
    const isWhole = !hasSkipped && Number.isFinite(this.#oldestMs) && !this.#isDoneBefore(this.#oldestMs);
    return this.#conclude(isWhole ? this.#oldestMs : undefined);
  }

  #conclude(beginsMs?: number): LogFindings {
    for (const found of this.#sealing.values()) this.#addIfAsked(found);
    return { ...this.#found.page(), beginsMs, gaps: this.#gaps };
  }

  #files(): readonly LogPart[] {
    const { file, otherFiles = [] } = this.#asked;
    return partsToSearch([file, ...otherFiles].map((path) => this.#orGap(path, () => logFiles(path)) ?? []));
  }

  /** Other processes may move or own the files. */
  #orGap<T>(file: string, read: () => T): T | undefined {
    try {
      return read();
    } catch {
      this.#gaps.push({ reason: "unreadable", file });
      return undefined;
    }
  }

  /** Whether entries this old are no longer needed. */
  #isDoneBefore(timeMs: number): boolean {
    const neededMs = Math.max(this.#asked.query.sinceMs, this.#found.completeFromMs ?? 0);
    return timeMs < neededMs - DISORDER_MS;
  }

  #readBack({ path }: LogPart): void {
    const descriptor = this.#orGap(path, () => openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW));
    if (descriptor === undefined) return;
    try {
      const end = endAtTime(descriptor, this.#asked.query.beforeMs + DISORDER_MS);
      for (const piece of piecesBack(descriptor, end)) {
        if (!Buffer.isBuffer(piece)) {
          this.#skip(piece, path);
          continue;
        }
        this.#take(piece, path);
        const timeMs = timeOfFirst(piece) ?? Number.POSITIVE_INFINITY;
        this.#oldestMs = Math.min(this.#oldestMs, timeMs);
        if (this.#isDoneBefore(timeMs)) return;
        this.#stopWhenEnough();
      }
    } finally {
      closeSync(descriptor);
    }
  }

  async #readArchive({ path, nextStartMs }: LogPart): Promise<void> {
    // Copied archives look recent. Those that are probably too old get no extra time.
    const deadlineMs =
      this.#startedAtMs +
      MAX_WORK_MS +
      (this.#isDoneBefore(nextStartMs + PAGE_MARGIN_MS) ? 0 : MAX_ARCHIVE_MS);
    const { beforeMs } = this.#asked.query;
    let firstMs: number | undefined;
    try {
      for await (const piece of piecesOfArchive(path)) {
        if (!Buffer.isBuffer(piece)) {
          this.#skip(piece, path);
          continue;
        }
        const timeMs = timeOfFirst(piece);
        firstMs ??= timeMs;
        if (timeMs !== undefined && timeMs > beforeMs + DISORDER_MS) break;
        this.#take(piece, path);
        if (this.#monotonicMs() > deadlineMs) {
          this.#gaps.push({ reason: "too_large", file: path });
          break;
        }
      }
    } catch {
      this.#gaps.push({ reason: "damaged", file: path });
    }
    this.#oldestMs = Math.min(this.#oldestMs, firstMs ?? this.#oldestMs);
    this.#stopWhenEnough();
  }

  /** A caller could hide a request by padding it, so the gap is reported whatever the other filters are. */
  #skip({ timeMs }: LongLine, file: string): void {
    const { sinceMs, beforeMs } = this.#asked.query;
    if (timeMs === undefined || (timeMs >= sinceMs && timeMs < beforeMs))
      this.#gaps.push({ reason: "entry_too_large", file, timeMs });
  }

  #take(piece: Buffer, file: string): void {
    for (const line of linesOf(piece, this.#needles)) {
      const found = readEvent(line);
      if (!found) continue;
      const { sealing } = found;
      if (!sealing) this.#addIfAsked(found, file);
      else if (sealing.isResponse || !this.#sealing.has(sealing.requestId))
        this.#sealing.set(sealing.requestId, found);
    }
  }

  #addIfAsked(found: FoundEvent, file = ""): void {
    if (!isAsked(found, this.#asked.query, this.#asked.accessors)) return;
    if (!this.#seen.isDuplicate(found, file, this.#found.completeFromMs ?? 0))
      this.#found.add({ event: found.event, times: [found.timeMs] });
  }

  /** All events since the oldest entry read are found, except those written out of order before it. */
  #stopWhenEnough(): void {
    if (this.#oldestMs >= this.#asked.query.beforeMs) return;
    const isLate = this.#monotonicMs() - this.#startedAtMs > MAX_WORK_MS;
    if (!isLate && !this.#found.isEnough) return;
    // The previous archive ends about then. A late search leaves it for the next page.
    const clearMs = this.#oldestMs + PAGE_MARGIN_MS;
    const isClear = isLate && clearMs < this.#asked.query.beforeMs;
    this.#found.stopAt(isClear ? clearMs : this.#oldestMs);
  }
}
