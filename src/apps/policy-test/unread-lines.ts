// Decides which lines of one log may hide a request. A server's own lines, a final partial line, and an entry
// whose request or response was read do not.
import { membersOf, parseEntry } from "#core/activity/activity-event.ts";
import type { Omission } from "./acceptances.ts";

/** Compressed data, decoded as UTF-8. Null bytes alone are the padding of an archive or a truncated file. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they distinguish binary data from Latin-1 text
const BINARY = /\ufffd.{0,8}[\x01-\x08\x0e-\x1a]/s;
const ENTRY_START = /(?<!"(?:response|data)":)(?=\{"(?:time|auth)":)/;
/** Also matches an entry that is indented, or quoted in JSON or CSV. */
const ENTRY_PART = /"(?:request|auth)[\\"]+\s*:\s*\{|"type[\\"]+\s*:\s*[\\"]+re(?:quest|sponse)|hmac-sha256:/;
const ID = /"id\\?":\\?"([^"\\]{1,128})\\?"/g;
const SERVER_LINE = /\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\]|"@?level\\?"|==> |^-- /;
const MAX_IDS = 8;
const MAX_WAITING = 10_000;
const FORMAT = "expected one JSON entry per line, plain or gzip";
const CONVERSIONS = [
  [/^\{.{0,200}"log":\s*"/, "convert Docker's log with jq -j .log"],
  [/"MESSAGE"\s*:/, "export the journal with journalctl -o cat"],
] as const;

interface UnreadEntry {
  readonly line: number;
  /** One of them is the request's ID, unless that was cut off. */
  readonly ids: readonly string[];
}

export class UnreadLines {
  readonly #file: string;
  readonly #wasRead: (id: string) => boolean;
  /** Their counterparts may still follow, also in another log. */
  readonly #waiting: UnreadEntry[] = [];
  /** The last line so far, if it is a truncated entry. */
  #partial: UnreadEntry | undefined;
  /** Whether the next line may continue an entry that a log collector split. */
  #isInEntry = false;
  #content: "empty" | "unknown" | "log" = "empty";
  #binaryLine = 0;
  #firstLine = 0;
  #entries = 0;
  #remedy: string = FORMAT;

  constructor(file: string, wasRead: (id: string) => boolean) {
    this.#file = file;
    this.#wasRead = wasRead;
  }

  /** A line whose entry was read. Its prefix can be the end of another file. */
  addRead(text: string, line: number): void {
    this.#begin(text.slice(0, text.indexOf('{"')), line);
    this.#content = "log";
    this.#isInEntry = false;
  }

  /** @param head the start of a line that is too long to read */
  addOversized(head: string, line: number): void {
    this.#begin(head, line);
    this.#wait({ line, ids: idsIn(head) });
    this.#remedy = `${FORMAT}, of at most 16 MiB`;
  }

  addSkipped(raw: string, line: number): void {
    this.#begin(raw, line);
    const text = raw.replaceAll("\0", "");
    if (SERVER_LINE.test(text)) this.#content = "log";
    if (isWithoutPath(text)) return;
    const [prefix = "", ...started] = ` ${text}`.split(ENTRY_START, MAX_WAITING);
    const isContinuation = this.#isInEntry && !/"request[\\"]/.test(prefix);
    const parts = started.filter((part) => ENTRY_PART.test(part) || isUnclosed(part));
    if (ENTRY_PART.test(prefix) && !isContinuation) parts.unshift(prefix);
    if (parts.length === 0) return;
    this.#content = "log";
    this.#remedy = CONVERSIONS.find(([format]) => format.test(text))?.[1] ?? this.#remedy;
    this.#isInEntry = isUnclosed(started.at(-1) ?? "");
    const entries = parts.map((part) => ({ line, ids: idsIn(part) }));
    if (this.#isInEntry) this.#partial = entries.pop();
    for (const entry of entries) this.#wait(entry);
  }

  /** Call it after all logs are read. */
  finish(): Omission | undefined {
    for (const entry of this.#waiting.splice(0)) this.#settle(entry);
    const [file, entries] = [this.#file, this.#entries];
    if (this.#binaryLine > 0) {
      const message = "binary data: extract archives, and pass each gzip file by name";
      return { file, line: this.#binaryLine, message, entries: Number.POSITIVE_INFINITY };
    }
    const count = entries === 1 ? "1 unreadable entry" : `${entries} unreadable entries, starting here`;
    if (entries > 0) return { file, line: this.#firstLine, message: `${count}: ${this.#remedy}`, entries };
    return this.#content === "unknown"
      ? { file, line: 0, message: `no readable entry: ${FORMAT}` }
      : undefined;
  }

  #begin(unread: string, line: number): void {
    if (this.#partial) this.#wait(this.#partial);
    this.#partial = undefined;
    if (this.#content === "empty") this.#content = "unknown";
    if (BINARY.test(unread)) this.#binaryLine ||= line;
  }

  #wait(entry: UnreadEntry): void {
    if (this.#waiting.push(entry) < MAX_WAITING) return;
    for (const oldest of this.#waiting.splice(0, MAX_WAITING / 2)) this.#settle(oldest);
  }

  #settle({ line, ids }: UnreadEntry): void {
    if (ids.some(this.#wasRead)) return;
    this.#firstLine ||= line;
    this.#entries++;
  }
}

/** Copies them, because a slice would keep the whole line in memory. */
function idsIn(text: string): string[] {
  return Array.from(text.matchAll(ID).take(MAX_IDS), ([, id = ""]) => Buffer.from(id).toString());
}

function isUnclosed(text: string): boolean {
  return text.replaceAll("{", "").length < text.replaceAll("}", "").length;
}

/** A request for `/v1/` reaches no mount, and its empty path may be omitted. */
function isWithoutPath(text: string): boolean {
  const { operation, path, mount_type } = membersOf(parseEntry(text).request);
  return operation !== undefined && path === undefined && mount_type === undefined;
}
