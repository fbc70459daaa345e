import { test } from "node:test";
import { assertAlerts, skip } from "./alert-rules.ts";

test("CofferOverloaded fires for a flood, but not for idle connections or single clients", { skip }, () => {
  const input = [
    ["login", "memory", "0x17 3000x5"],
    ["connection", "idle", "0+500x30"],
    ["key_use", "abandoned", "0+1x30"],
  ].map(([queue, reason, values = ""]) => ({
    series: `coffer_overload_rejections_total{instance="a",queue="${queue}",reason="${reason}"}`,
    values,
  }));
  assertAlerts(input, "CofferOverloaded", [
    {
      labels: { instance: "a", queue: "login" },
      summary: "a is overloaded and drops work in its login queue",
    },
  ]);
});
