import assert from "node:assert/strict";
import { test } from "node:test";
import { refreshPlan } from "#apps/agent/secrets/refresh-plan.ts";
import { secretResponse } from "#test/templates/fake-responses.ts";

const RULES = { staticSecretIntervalMs: 300_000, leaseThreshold: 0.9 };
const NOW = { nowMs: 1_000_000, random: 0 };

function respond(data: string, lease: object = {}) {
  const plain = secretResponse(data);
  assert.ok(plain.kind === "secret" && plain.secret);
  return { ...plain, secret: { ...plain.secret, ...lease } };
}

test("a secret without a lease is read again after the interval, whatever life it claims", () => {
  const kv1 = respond('{"a": "b"}', { leaseDurationSeconds: 2_764_800 });
  assert.deepEqual(refreshPlan(kv1, RULES, NOW), { action: "read again", afterMs: 300_000 });
});

test("a renewable lease is renewed at two thirds", () => {
  const lease = { leaseId: "database/creds/a/1", leaseDurationSeconds: 3600, isRenewable: true };
  assert.deepEqual(refreshPlan(respond("{}", lease), RULES, NOW), {
    action: "renew the lease",
    afterMs: 2_400_000,
  });
});

test("a lease that cannot be renewed is read again at 85 to 90 percent", () => {
  const leased = respond("{}", { leaseId: "aws/sts/a/1", leaseDurationSeconds: 1000 });
  assert.equal(refreshPlan(leased, RULES, NOW).afterMs, 900_000);
  assert.equal(Math.round(refreshPlan(leased, RULES, { ...NOW, random: 1 }).afterMs), 850_000);
});

test("a certificate is read again before it ends", () => {
  const certificate = respond('{"certificate": "…", "expiration": 2000}');
  assert.equal(refreshPlan(certificate, RULES, NOW).afterMs, 900_000);
});

test("a password that the server rotates is read again right after that", () => {
  const rotated = respond('{"password": "…", "rotation_period": 86400, "ttl": 59}');
  assert.deepEqual(refreshPlan(rotated, RULES, NOW), { action: "read again", afterMs: 60_000 });
});

const accessKey = (inMs: number, more = {}) =>
  respond(JSON.stringify({ access_key: "…", expiration: new Date(NOW.nowMs + inMs).toISOString(), ...more }));

test("a static role's access key is read again after its rotation, or after the interval", () => {
  const waits = [60_000, 86_400_000, -60_000].map((inMs) => refreshPlan(accessKey(inMs), RULES, NOW).afterMs);
  assert.deepEqual(waits, [65_000, 300_000, 5000]);
});

test("a cloud session is not mistaken for a rotated key", () => {
  assert.equal(refreshPlan(accessKey(-1, { security_token: "…" }), RULES, NOW).afterMs, 300_000);
});

test("an AppRole secret ID is replaced before it expires", () => {
  assert.equal(refreshPlan(respond('{"secret_id": "…", "secret_id_ttl": 60}'), RULES, NOW).afterMs, 54_000);
});

test("an expired certificate is not requested in a loop", () => {
  assert.equal(refreshPlan(respond('{"certificate": "…", "expiration": 5}'), RULES, NOW).afterMs, 300_000);
});

test("a password whose rotation is overdue is not read in a loop", () => {
  assert.equal(refreshPlan(respond('{"rotation_period": 60, "ttl": -9}'), RULES, NOW).afterMs, 1000);
});

test("the fields of a KV secret do not change its interval", () => {
  for (const data of ['{"certificate": "…", "expiration": 9000}', '{"rotation_period": "90d", "ttl": "1h"}'])
    assert.equal(refreshPlan({ ...respond(data), isStatic: true }, RULES, NOW).afterMs, 300_000);
});

test("a lease at its max TTL is replaced after two thirds of its last renewal", () => {
  const capped = respond("{}", { leaseId: "database/creds/a/1", leaseDurationSeconds: 1200 });
  assert.deepEqual(refreshPlan(capped, RULES, { ...NOW, wasRenewed: true }), {
    action: "read again",
    afterMs: 800_000,
  });
});

test("jitter takes at most half of a small threshold", () => {
  const leased = respond("{}", { leaseId: "aws/sts/a/1", leaseDurationSeconds: 1000 });
  assert.equal(refreshPlan(leased, { ...RULES, leaseThreshold: 0.01 }, { ...NOW, random: 1 }).afterMs, 5000);
});

test("a renewable token is renewed, unless that would consume one of its uses", () => {
  const auth = { leaseDurationSeconds: 30, isRenewable: true };
  const plans = [auth, { ...auth, hasUseLimit: true }].map((one) =>
    refreshPlan(respond("{}", { auth: one }), RULES, NOW),
  );
  assert.deepEqual(plans, [
    { action: "renew the lease", afterMs: 20_000 },
    { action: "read again", afterMs: 27_000 },
  ]);
});

for (const [name, response] of [
  ["an identity token", respond('{"token": "…", "ttl": 60}')],
  ["a Google Cloud access token", respond('{"token": "…", "token_ttl": 60}')],
  ["a wrapping token", respond("{}", { wrapping: { ttlSeconds: 60 } })],
  ["a KV version 1 secret", { ...respond("{}", { leaseDurationSeconds: 60 }), isStatic: true }],
] as const) {
  test(`${name} is read again within its TTL`, () => {
    assert.equal(refreshPlan(response, RULES, NOW).afterMs, 54_000);
  });
}
