import assert from "node:assert/strict";
import { test } from "node:test";
import { identifyProduct } from "#apps/chaos/cluster-watch.ts";
import { type Endpoint, Requester, type Result, resultOf } from "#apps/chaos/requester.ts";

const UNSEALED = resultOf(200, '{"sealed":false,"coffer_version":"1.0"}', false);
const SEALED = resultOf(200, '{"sealed":true,"coffer_version":"1.0"}', false);
const DOWN = resultOf(502, "Bad Gateway", false);

/** One address that sends requests to its backends in turn. */
function loadBalancerOf(backends: readonly (Result | Promise<Result>)[]): Requester {
  const endpoints = [{ name: "balancer" } as Endpoint];
  const requester = new Requester({ endpoints, namespace: "", isCoffer: false, perSecond: 2000 });
  let turn = 0;
  requester.sendNow = async () => await (backends[turn++ % backends.length] as Result);
  return requester;
}

for (const [state, backend] of [
  ["down", DOWN],
  ["sealed", SEALED],
  ["unresponsive", new Promise<Result>(() => {})],
] as const) {
  test(`a run starts behind a load balancer while two of five nodes are ${state}`, async () => {
    const product = await identifyProduct(loadBalancerOf([backend, backend, UNSEALED, UNSEALED, UNSEALED]));
    assert.deepEqual(product, { isCoffer: true, description: "Coffer 1.0" });
  });
}

test("an address without an unsealed node is rejected", async () => {
  await assert.rejects(identifyProduct(loadBalancerOf([DOWN])), /balancer reports no seal status: 502/);
  await assert.rejects(identifyProduct(loadBalancerOf([SEALED])), /balancer is sealed/);
});
