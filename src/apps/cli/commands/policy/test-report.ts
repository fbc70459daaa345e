// Prints the result of `policy test` as text.
import type {
  FindingKind,
  FindingList,
  Message,
  ReplayReport,
  Report,
  RuleSource,
} from "#apps/policy-test/report.ts";
import type { FlagSet } from "#lib/base/flags/flag.ts";
import type { Call } from "../../call.ts";
import { escapeControls } from "../../output/text.ts";

const TITLES: readonly (readonly [FindingKind, string])[] = [
  ["now_denied", "Now denied"],
  ["now_allowed", "Now allowed"],
  ["unsupported", "Unsupported"],
  ["undecidable", "Undecidable"],
];

export function printReport(call: Call<FlagSet>, report: Report): void {
  // A line break in a logged name could otherwise forge a line of the report.
  for (const line of reportLines(report)) call.say(escapeControls(line).replaceAll("\n", "\\n"));
}

function* reportLines({
  passed,
  policies,
  errors,
  warnings,
  tests,
  replay,
  accepted,
}: Report): Generator<string> {
  for (const one of errors) yield `${placeOf(one)}: error: ${one.message}`;
  for (const one of warnings) yield `${placeOf(one)}: warning: ${one.message}`;
  const failed = tests.filter(({ expected, actual }) => expected !== actual);
  for (const one of failed) {
    yield `${placeOf(one)}: test "${one.name}" failed: expected ${one.expected}, got ${one.actual} (${one.reason})`;
    yield* one.rules.map(ruleLine);
  }
  if (replay) yield* replayLines(replay);
  for (const one of accepted) yield `${placeOf(one)}: accepted ${one.count || "nothing"}: ${one.name}`;
  const total = accepted.reduce((sum, { count }) => sum + count, 0);
  const summary = `Valid policies: ${policies}. Tests passed: ${tests.length - failed.length} of ${tests.length}.`;
  const findings = replay
    ? TITLES.map(([kind, title]) => `${title}: ${replay.findings[kind].requests}.`)
    : [];
  yield [
    passed ? "Success!" : "Failed.",
    summary,
    ...findings,
    ...(total > 0 ? [`Accepted: ${total}.`] : []),
  ].join(" ");
}

function* replayLines(replay: ReplayReport): Generator<string> {
  const span = replay.first_time ? `, from ${replay.first_time} to ${replay.last_time}` : "";
  yield `Read ${requestCount(replay.requests)}${span}.`;
  yield `Ignored requests: ${replay.ignored_requests}. Skipped lines: ${replay.skipped_lines}.`;
  if (replay.unused_rules.length > 0)
    yield* ["", "Rules that no request used:", ...replay.unused_rules.map(ruleLine)];
  for (const [kind, title] of TITLES) {
    const list = replay.findings[kind];
    if (list.requests > 0) yield* ["", `${title}:`, ...findingLines(list)];
  }
  yield "";
}

function* findingLines({ requests: total, groups }: FindingList): Generator<string> {
  const byClient = Map.groupBy(
    groups,
    ({ client, entity_id }) => (client || "unknown client") + (entity_id && `, entity ${entity_id}`),
  );
  for (const [client, findings] of byClient) {
    yield `  ${client}`;
    for (const { operation, path, requests, reason, rules } of findings)
      yield `    ${operation} ${path} (${requestCount(requests)}): ${[reason, ...rules.map(placeOf)].join(", ")}`;
  }
  const omitted = groups.reduce((rest, { requests }) => rest - requests, total);
  if (omitted > 0) yield `  Not listed: ${requestCount(omitted)} beyond the limit of ${groups.length} groups`;
}

function requestCount(count: number): string {
  return count === 1 ? "1 request" : `${count} requests`;
}

function ruleLine(rule: RuleSource): string {
  return `  ${placeOf(rule)}: path "${rule.path}" [${rule.capabilities.join(", ")}]`;
}

function placeOf({ file, line }: Omit<Message, "message">): string {
  return line > 0 ? `${file}:${line}` : file;
}
