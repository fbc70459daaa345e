// The tables of a report, which the terminal and the HTML page both show.
import { seconds } from "../history/run-history.ts";
import type { Outcome } from "../requester.ts";
import { OUTCOME_MEANINGS, type Report } from "./report.ts";

/** The first row is the heading. Cells are plain text and may come from the server. */
export type Table = readonly (readonly string[])[];

/** Omits empty tables. */
export function tablesOf(report: Report): Table[] {
  const { checks, outages, faults, skippedFaults, requests, failedRequests } = report;
  const tables: Table[] = [
    [
      ["Check", "Result", "Cases"],
      ...checks.map(({ description, status, cases, violationCount, note }) => {
        const detail = status === "failed" ? ` (${violationCount})` : note && `: ${note}`;
        return [description, status + detail, status === "skipped" ? "-" : String(cases)];
      }),
    ],
    [["Violation"], ...checks.flatMap(({ violations }) => violations.map((violation) => [violation]))],
    [
      ["Outage at", "Length", "During or after"],
      ...outages.map(({ startMs, lengthMs, hasEnded, fault }) => [
        seconds(startMs),
        `${hasEnded ? "" : "at least "}${seconds(lengthMs)}`,
        fault || "-",
      ]),
    ],
    [
      ["Fault at", "Fault", "Details"],
      ...faults.map(({ startMs, name, description }) => [seconds(startMs), name, description]),
    ],
    [["Skipped fault", "Reason"], ...skippedFaults.map(({ name, reason }) => [name, reason])],
    [
      ["Outcome", "Requests", "Meaning"],
      ...Object.entries(requests).map(([name, count]) => [
        name,
        String(count),
        OUTCOME_MEANINGS[name as Outcome],
      ]),
    ],
    [
      ["Failed requests", "Outcome", "Response"],
      ...failedRequests.map(({ count, outcome, response }) => [String(count), outcome, response]),
    ],
  ];
  return tables.filter((table) => table.length > 1);
}
