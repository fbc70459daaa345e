// Finds the failure that a running agent, ours or Vault's, has not recovered from.
import { parseDurationMs } from "#lib/base/duration.ts";
import { isJsonObject, parseJson } from "#lib/client/json-text.ts";

/** A failing agent repeats its error at least every 5 minutes. */
export const RECENT_SECONDS = 370;
/** A retry may take until the client's timeout to fail. */
const ATTEMPT_MS = 70_000;
const RETRY = /(?:next_try_in=|backoff=|\(retry attempt \d+ after )"?([\d.hms]+)/;
const LOGIN_FAILED = /^(?:login failed|error authenticating)/;
const LOGGED_IN = /^(?:logged in|authentication successful)/;
/** Follows a success, or the removal of what failed. */
const RECOVERED = /^(.+): no longer failing$/;

interface LogLine {
  readonly timeMs: number;
  readonly level: string;
  /** With its fields. */
  readonly text: string;
}

/** @param log of the last `RECENT_SECONDS` */
export function currentFailure(log: string, nowMs: number): string | undefined {
  let failures: LogLine[] = [];
  for (const line of log.split("\n").flatMap((text) => parseLine(text) ?? [])) {
    // Other warnings are advice.
    if (line.level === "ERROR" || (line.level === "WARN" && RETRY.test(line.text))) failures.push(line);
    else failures = failures.filter((failure) => !resolves(line, failure));
  }
  return failures.findLast((failure) => !hasStopped(failure, nowMs))?.text;
}

function resolves({ text }: LogLine, failure: LogLine): boolean {
  if (LOGGED_IN.test(text)) return LOGIN_FAILED.test(failure.text);
  const [, name] = RECOVERED.exec(text) ?? [];
  const [, quoted, plain] = / (?:secret|template)=(?:"([^"]+)"|(\S+))$/.exec(failure.text) ?? [];
  return name !== undefined && name === (quoted ?? plain);
}

/** Not every agent logs its recovery, but the announced retry would have logged another failure. */
function hasStopped({ timeMs, text }: LogLine, nowMs: number): boolean {
  const [, wait] = RETRY.exec(text) ?? [];
  const waitMs = wait === undefined ? undefined : parseDurationMs(wait);
  return typeof waitMs === "number" && nowMs > timeMs + waitMs + ATTEMPT_MS;
}

function parseLine(line: string): LogLine | undefined {
  if (line.startsWith("{")) return parseJsonLine(line);
  const [, time = "", level = "", text] = /^(\S+) \[([A-Z]+)\]\s+(?:[\w.-]+: )?(.+)$/.exec(line) ?? [];
  return text === undefined ? undefined : { timeMs: Date.parse(time), level, text };
}

function parseJsonLine(line: string): LogLine | undefined {
  try {
    const entry = parseJson(line);
    if (!isJsonObject(entry)) return undefined;
    const fields = Object.entries(entry).filter(([name]) => !name.startsWith("@"));
    return {
      timeMs: Date.parse(String(entry["@timestamp"])),
      level: String(entry["@level"]).toUpperCase(),
      text: [entry["@message"], ...fields.map(([name, value]) => `${name}="${value}"`)].join(" "),
    };
  } catch {
    // A template's command shares the agent's output.
    return undefined;
  }
}
