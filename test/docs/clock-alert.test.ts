import { test } from "node:test";
import { assertAlerts, skip } from "./alert-rules.ts";

test("a wrong or undecided clock alerts, and a steady offset does not", { skip }, () => {
  const series = [
    { series: 'coffer_clock_skew_seconds{instance="slow"}', values: "-30x20" },
    { series: 'coffer_clock_skew_seconds{instance="right"}', values: "1x20" },
    { series: 'coffer_clock_offset_seconds{instance="right"}', values: "7200x20" },
    { series: 'coffer_clock_undecided{instance="leader"}', values: "1x20" },
  ];
  const alerts = ["slow", "leader"].map((instance) => ({
    labels: { instance },
    summary: `The clock of ${instance} differs from the cluster's, or has stepped: check NTP`,
  }));
  assertAlerts(series, "CofferClockWrong", alerts);
});
