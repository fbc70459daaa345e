import assert from "node:assert/strict";
import { test } from "node:test";
import { Findings } from "#apps/chaos/history/findings.ts";
import { LimitedUseLoad } from "#apps/chaos/load/limited-use-load.ts";
import type { Result } from "#apps/chaos/requester.ts";

const FAILURES: Record<number, Result["outcome"]> = { 409: "unknown", 503: "not executed" };
const body = { auth: { client_token: "a" } };

for (const [statuses, expected] of [
  [[200, 200, 200, 403], "passed"],
  [[200, 409, 200, 403], "passed"],
  [[200, 409, 200, 200, 403], "passed"],
  [[200, 200, 403], "failed"],
  [[200, 503, 200, 403], "failed"],
  [[200, 200, 200, 200], "failed"],
] as const)
  test(`a token with three uses that gets ${statuses.join(", ")} has ${expected}`, () => {
    const findings = new Findings();
    const load = new LimitedUseLoad({ mount: "a", findings });
    for (const status of [200, ...statuses]) {
      const outcome = FAILURES[status] ?? "completed";
      const result: Result = { outcome, status, body, reason: "" };
      const step = load.next(0);
      (outcome === "completed" ? step.settle : step.fail)?.(result, "here");
    }
    assert.equal(findings.results.find(({ name }) => name === "single-use")?.status, expected);
  });
