import assert from "node:assert/strict";
import { test } from "node:test";
import { Findings } from "#apps/chaos/history/findings.ts";
import type { Call } from "#apps/chaos/history/run-history.ts";
import { htmlReport } from "#apps/chaos/report/html-report.ts";
import { buildReport, headlineOf, type Report, type RunFacts } from "#apps/chaos/report/report.ts";
import type { Observations } from "#apps/chaos/run-chaos.ts";

const END_MS = 5000;

/** One probe every 25 ms, to three addresses in turn. */
function probes(fails: (atMs: number, address: number) => boolean): Call[] {
  return Array.from({ length: END_MS / 25 }, (_, at) => ({
    ...({
      name: "probe write",
      check: "linearizability",
      endpoint: "a",
      reason: "",
      operation: undefined,
    } as const),
    ...{ atMs: at * 25, tookMs: 5, begunAt: 2 * at, endedAt: 2 * at + 1 },
    ...(fails(at * 25, at % 3) ? { outcome: "unknown", status: 0 } : { outcome: "completed", status: 200 }),
  }));
}

function reportOf(
  calls: Call[],
  facts: Partial<RunFacts> = {},
  observed: Partial<Observations> = {},
): Report {
  const run = {
    product: "Coffer",
    addresses: ["a", "b", "c"],
    startedAt: "",
    rate: 100,
    seed: 1,
    isLocal: false,
  };
  const events = { faults: [], leaders: [], problems: [], findings: new Findings(), wasInterrupted: false };
  return buildReport(
    { ...run, maxOutageMs: undefined, skippedFaults: [], ...facts },
    { ...events, calls, probes: calls, endMs: END_MS, ...observed },
  );
}

test("an outage lasts from one acknowledged write to the next", () => {
  const { outages, verdict } = reportOf(probes((atMs) => atMs > 1000 && atMs < 3000));
  assert.deepEqual(
    [verdict, outages],
    ["passed", [{ startMs: 1005, lengthMs: 2000, hasEnded: true, fault: "" }]],
  );
});

test("an outage that spans several faults names each kind once", () => {
  const calls = probes((atMs) => atMs > 1000 && atMs < 3000);
  const faults = ["kill", "pause", "kill"].map((name, at) => {
    return { name, description: "", startMs: 1000 + at * 500, endMs: 1100 + at * 500 };
  });
  assert.equal(reportOf(calls, {}, { faults }).outages[0]?.fault, "kill, pause");
});

test("unreachable nodes are no outage while another one accepts writes", () => {
  assert.equal(reportOf(probes((_, address) => address > 0)).longestGapMs, 0);
});

test("a tunnel that closes is no outage, unlike a node that stays down", () => {
  const calls = probes((atMs) => atMs > 1000).map(
    (call): Call => (call.status === 0 ? { ...call, outcome: "not executed" } : call),
  );
  const reportWith = (leader: string): Report =>
    reportOf(calls, { addresses: ["127.0.0.1:8200"], maxOutageMs: 1000 }, { leaders: [{ atMs: 0, leader }] });
  const { verdict, outages, summary } = reportWith("vault-0");
  assert.deepEqual([verdict, outages], ["inconclusive", []]);
  assert.match(summary.join(" "), /availability is unknown.*port-forward/);
  assert.equal(reportWith("127.0.0.1:8200").verdict, "failed");
});

test("a stall of the command itself is no outage", () => {
  assert.equal(
    reportOf(probes(() => false).filter(({ atMs }) => atMs < 1000 || atMs > 3000)).longestGapMs,
    0,
  );
});

test("a short gap is an outage only if the leader changed or it exceeds -max-outage", () => {
  const calls = probes((atMs) => atMs > 1000 && atMs < 1200);
  const leaders = [
    { atMs: 0, leader: "a" },
    { atMs: 1300, leader: "b" },
  ];
  assert.equal(reportOf(calls).outages.length, 0);
  assert.equal(reportOf(calls, {}, { leaders }).outages.length, 1);
  assert.deepEqual(
    [199, 200].map((maxOutageMs) => reportOf(calls, { maxOutageMs }).verdict),
    ["failed", "passed"],
  );
});

test("a run does not pass if writes never resumed, or if it was interrupted", () => {
  assert.equal(reportOf(probes((atMs) => atMs > 1000)).verdict, "inconclusive");
  assert.equal(
    reportOf(
      probes(() => false),
      {},
      { wasInterrupted: true },
    ).verdict,
    "inconclusive",
  );
});

test("the summary names an address that served none of the final reads", () => {
  const during = probes(() => false);
  const read = { ...(during[0] as Call), atMs: END_MS };
  const calls: Call[] = [
    ...during,
    { ...read, endpoint: "a", outcome: "unknown" },
    { ...read, endpoint: "b", outcome: "unknown" },
    { ...read, endpoint: "b" },
  ];
  const { unavailableAddresses, summary } = reportOf(during, {}, { calls });
  assert.deepEqual(unavailableAddresses, ["a"]);
  assert.equal(summary.at(-1), "a was unavailable at the end, so it was not verified.");
});

test("the summary says if a fault did not change the leader", () => {
  const calls = probes(() => false);
  const faults = [{ name: "step-down", description: "", startMs: 1000, endMs: 1100 }];
  const summaryWith = (...names: string[]): string => {
    const leaders = names.map((leader, at) => ({ atMs: at * 1200, leader }));
    return reportOf(calls, {}, { faults, leaders }).summary.join(" ");
  };
  assert.match(summaryWith("a"), /No leader change/);
  assert.doesNotMatch(summaryWith("a", "b"), /No leader change/);
});

test("text from the server stays text in the HTML report", () => {
  const text = `"'><img src=x>`;
  const calls = probes((atMs) => atMs > 4000).map((call) => ({ ...call, reason: text }));
  const findings = new Findings();
  findings.violate("events", text);
  findings.errors.push(text);
  const faults = [{ name: text, description: text, startMs: 4000, endMs: 4100 }];
  const observed = { findings, faults, leaders: [{ atMs: 0, leader: text }] };
  const page = htmlReport(reportOf(calls, { product: text, addresses: [text] }, observed), calls);
  assert.doesNotMatch(page, /<img/);
  assert.match(page, /&#60;img src=x&#62;/);
});

const STEP_DOWN = [{ name: "step-down", description: "", startMs: 2000, endMs: 2100 }];
const errorAt = (atMs: number, outcome: Call["outcome"], status: number): Call[] =>
  probes(() => false).map((call) => (call.atMs === atMs ? { ...call, outcome, status, reason: "oh" } : call));
const leadersAt = (...times: number[]) => [0, ...times].map((atMs) => ({ atMs, leader: `node${atMs}` }));

for (const [what, calls, leaders, expected] of [
  [
    "a 503 and a leader change during a fault",
    errorAt(2050, "not executed", 503),
    leadersAt(2200),
    undefined,
  ],
  ["a 503 before the fault", errorAt(500, "not executed", 503), leadersAt(2200), /^1 server error .*503.*oh/],
  [
    "a 500 during a fault",
    errorAt(2050, "unexpected", 500),
    leadersAt(2200),
    /^1 response was unexpected.*500/,
  ],
  [
    "a leader change before the fault",
    probes(() => false),
    leadersAt(900, 2200),
    /^1 leader change .* 0.90 s/,
  ],
  [
    "three leader changes after one fault",
    probes(() => false),
    leadersAt(2200, 3000, 4000),
    /^2 leader changes/,
  ],
] as const)
  test(`${what}: the run passes ${expected ? "with" : "without"} a warning`, () => {
    const report = reportOf([...calls], {}, { faults: STEP_DOWN, leaders });
    assert.deepEqual(
      [report.verdict, headlineOf(report)],
      ["passed", expected ? "passed with warnings" : "passed"],
    );
    if (expected) assert.match(report.summary[1] ?? "", expected);
  });
