// When a call of a cloud is made again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callService, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { EgressExchangeResponse } from "#sdk/logical/egress.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

/** A call that may not be executed twice, to a service that always answers the same. */
async function called(response: Pick<EgressExchangeResponse, "status" | "headers">) {
  const waits: number[] = [];
  let calls = 0;
  const exchange = async () => {
    calls++;
    return { ...response, bytes: utf8("") };
  };
  const context = {
    egress: { exchange, close: () => {} },
    pause: async (ms: number) => void waits.push(ms),
    wallMs: () => NOW_MS,
  };
  const call = {
    request: async () => ({ method: "POST", url: "https://cloud.example" }) as const,
    rejectionOf: ({ status }: EgressExchangeResponse) =>
      new ServiceRejection("cloud", { status, code: "", said: "" }),
    isRepeatable: false,
  };
  await assert.rejects(callService(call, context), ServiceRejection);
  return { calls, waits };
}

test("a service that says how long it needs is given that time", async () => {
  const until = new Date(NOW_MS + 3000).toUTCString();
  for (const wanted of ["3", until]) {
    const { calls, waits } = await called({ status: 429, headers: { "retry-after": wanted } });
    assert.equal(calls, 3);
    assert.ok(
      waits.every((ms) => ms >= 3000 && ms < 5000),
      waits.join(),
    );
  }
});

test("a service that needs more time than a client waits is not asked in vain", async () => {
  assert.equal((await called({ status: 429, headers: { "retry-after": "120" } })).calls, 1);
});

test("a service with another clock is asked again when it rejects, and not when it may have done it", async () => {
  const headers = { date: new Date(NOW_MS + 600_000).toUTCString() };
  assert.equal((await called({ status: 403, headers })).calls, 2);
  assert.equal((await called({ status: 500, headers })).calls, 1);
});
