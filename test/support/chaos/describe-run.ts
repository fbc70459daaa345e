// A run as tables: what was broken and how long writes stood still, what clients did and what they were told.
import type { Outcome } from "./load/response-of.ts";
import type { ChaosReport, Round } from "./run-chaos.ts";

const OUTCOMES: readonly Outcome[] = ["answered", "not executed", "unknown", "unexpected"];

export function describeRun({ rounds, history, peerHistory }: ChaosReport): string[] {
  const ofPeer = peerHistory
    ? ["", ...table(["request to the peer", ...OUTCOMES], callRows(peerHistory.calls))]
    : [];
  return [
    ...table(["fault", "fired", "longest gap of writes"], faultRows(rounds)),
    "",
    ...table(["request", ...OUTCOMES], callRows(history.calls)),
    ...ofPeer,
  ];
}

/** A gap counts for everything that was broken in its round. */
function faultRows(rounds: readonly Round[]): string[][] {
  const names = [...new Set(rounds.flatMap(({ faults }) => faults))].sort();
  return names.map((name) => {
    const of = rounds.filter(({ faults }) => faults.includes(name));
    const fired = of.reduce((sum, { faults }) => sum + faults.filter((fault) => fault === name).length, 0);
    return [name, String(fired), `${Math.max(...of.map(({ longestGapMs }) => longestGapMs))} ms`];
  });
}

function callRows(calls: ChaosReport["history"]["calls"]): string[][] {
  const names = [...new Set(calls.map(({ name }) => name))].sort();
  const count = (name: string, outcome: Outcome): string =>
    String(calls.filter((call) => (name === "all" || call.name === name) && call.outcome === outcome).length);
  return [...names, "all"].map((name) => [name, ...OUTCOMES.map((outcome) => count(name, outcome))]);
}

function table(head: readonly string[], rows: readonly string[][]): string[] {
  const widths = head.map((title, at) => Math.max(title.length, ...rows.map((row) => row[at]?.length ?? 0)));
  return [head, ...rows].map((row) =>
    row
      .map((cell, at) => (at === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[at] ?? 0)))
      .join("  "),
  );
}
