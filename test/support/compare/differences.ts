// Where a client would notice that two servers answer a step differently.
import type { SeenResponse } from "./compared-server.ts";
import { isBetterRejection, isKnown } from "./known-differences.ts";
import { isKnownOfVault, isOnlyOurs } from "./known-vault-differences.ts";
import { normalise } from "./normalise.ts";
import type { Step } from "./step.ts";

export interface Side {
  readonly response: SeenResponse;
  readonly kept: ReadonlyMap<string, string>;
}

export interface Difference {
  readonly step: Step;
  /** Lines of the other server's answer that ours lacks, and ours that the other one lacks. */
  readonly theirs: readonly string[];
  readonly ours: readonly string[];
}

/** @param isVault HashiCorp's own server: it is newer than OpenBao's API, and ours may tell more than it does */
export function differenceOf(step: Step, mine: Side, other: Side, isVault: boolean): Difference | undefined {
  if (isBetterRejection(mine.response, other.response)) return undefined;
  if (isVault && isOnlyOurs(mine.response, other.response)) return undefined;
  const mineLines = normalise(mine.response, mine.kept);
  const otherLines = normalise(other.response, other.kept);
  const isAccepted = (line: string) => isKnown(step, line) || (isVault && isKnownOfVault(step, line));
  const lacking = (lines: readonly string[], others: readonly string[]) =>
    lines.filter(
      (line) => !others.some((one) => one === line || isSomeSecondsLater(one, line)) && !isAccepted(line),
    );
  const theirs = lacking(otherLines, mineLines);
  const ours = lacking(mineLines, otherLines);
  if (theirs.length === 0 && (isVault || ours.length === 0)) return undefined;
  return { step, theirs, ours };
}

const DURATION = /\b(?=\d)(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(\d+)?\b/g;
/** The servers are asked at the same time, and a busy machine may serve one of them later. */
const MAX_SECONDS_LATER = 5;

/** Whether the lines differ by what is left of a time to live alone. */
function isSomeSecondsLater(a: string, b: string): boolean {
  if (!/ttl|duration/i.test(a) || a.replaceAll(DURATION, "#") !== b.replaceAll(DURATION, "#")) return false;
  const [first, second] = [a, b].map((line) => [...line.matchAll(DURATION)].map(secondsOf));
  return first?.every((seconds, at) => Math.abs(seconds - (second?.[at] ?? 0)) <= MAX_SECONDS_LATER) === true;
}

function secondsOf([, hours = "0", minutes = "0", seconds = "0", plain = "0"]: RegExpMatchArray): number {
  return Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds) + Number(plain);
}

/** @param isBrief long answers by their first lines */
export function printed({ step, theirs, ours }: Difference, isBrief = false): string {
  const body = step.body === undefined ? "" : ` ${JSON.stringify(step.body)?.slice(0, 160)}`;
  const head = `\n${step.method} ${step.path}${body}${step.as ? ` as ${step.as}` : ""}`;
  const isLong = isBrief && theirs.length + ours.length > 12;
  const shown = isLong ? 6 : Number.POSITIVE_INFINITY;
  return [
    head,
    ...(isLong ? [`  ${theirs.length} lines of theirs and ${ours.length} of ours, the first:`] : []),
    ...theirs.slice(0, shown).map((line) => `  theirs  ${line.slice(0, 400)}`),
    ...ours.slice(0, shown).map((line) => `  ours    ${line.slice(0, 400)}`),
  ].join("\n");
}
