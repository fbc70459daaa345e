import assert from "node:assert/strict";
import { test } from "node:test";
import { HttpMeters } from "#apps/server/observability/metrics/listeners.ts";
import { Meter } from "#lib/metrics/meter.ts";

test("a health check of a sealed node does not count as a failed request", () => {
  const meter = new Meter();
  const meters = new HttpMeters(meter, "127.0.0.1:8200");
  meters.responded(503, "/v1/sys/health?standbyok=true");
  meters.responded(503, "/v1/secret/a");
  const counted = meter.read().counters.filter(({ total }) => total > 0);
  assert.deepEqual(Object.fromEntries(counted.map(({ name, total }) => [name, total])), {
    "core.response_status_code": 1,
    "coffer.http_responses": 2,
  });
});
