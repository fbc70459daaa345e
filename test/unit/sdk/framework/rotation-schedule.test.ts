import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_ROTATION, nextRotationMs, withRotationFields } from "#sdk/framework/rotation-schedule.ts";

const HOUR_MS = 3_600_000;
const at = (text: string) => Date.parse(`2026-03-${text}Z`);
const next = (sent: object, changed: string, now: string) => {
  const due = nextRotationMs(withRotationFields(NO_ROTATION, sent), {
    changedAtMs: at(changed),
    nowMs: at(now),
  });
  return due === undefined ? "never" : new Date(due).toISOString().slice(8, 16);
};

test("a password changes some time after the last change, or by a schedule in UTC", () => {
  assert.equal(next({ rotation_period: 90 * 60 }, "01T00:00", "01T00:01"), "01T01:30");
  assert.equal(next({ rotation_schedule: "30 3 * * SAT" }, "01T00:00", "01T00:01"), "07T03:30");
  assert.equal(next({ rotation_schedule: "30 3 * * SAT" }, "07T03:30", "07T03:31"), "14T03:30");
  assert.equal(next({}, "01T00:00", "01T00:01"), "never");
});

test("a change that missed its window waits for the next time", () => {
  const daily = { rotation_schedule: "0 3 * * *", rotation_window: 3600 };
  assert.equal(next(daily, "01T03:00", "02T03:59"), "02T03:00");
  assert.equal(next(daily, "01T03:00", "02T04:01"), "03T03:00");
});

test("a period replaces a schedule, and the reverse", () => {
  const byCron = withRotationFields(NO_ROTATION, { rotation_schedule: "0 3 * * *", rotation_window: 3600 });
  const byPeriod = withRotationFields(byCron, { rotation_period: HOUR_MS / 1000 });
  assert.deepEqual(byPeriod, { periodSeconds: 3600, cron: "", windowSeconds: 0 });
  assert.equal(withRotationFields(byPeriod, { rotation_schedule: "0 4 * * *" }).periodSeconds, 0);
});

test("a schedule is taken away without a word about its window", () => {
  const byCron = withRotationFields(NO_ROTATION, { rotation_schedule: "0 3 * * *", rotation_window: 3600 });
  assert.deepEqual(withRotationFields(byCron, { rotation_schedule: "" }), NO_ROTATION);
});

for (const [sent, reason] of [
  [{ rotation_period: 60, rotation_schedule: "0 3 * * *" }, /^mutually exclusive fields/],
  [{ rotation_period: 4 }, /^rotation_period must be 5 seconds or more$/],
  [{ rotation_period: 60, rotation_window: 3600 }, /^rotation_window is invalid/],
  [{ rotation_schedule: "0 3 * * *", rotation_window: 60 }, /^rotation_window must be 3600 seconds or more$/],
  [{ rotation_schedule: "often" }, /^could not parse rotation_schedule: expected five/],
  [{ rotation_schedule: "0 3 * * * *" }, /^could not parse rotation_schedule: expected five/],
  [{ rotation_schedule: "0 3 30 2 *" }, /^could not parse rotation_schedule: it never matches$/],
] as const) {
  test(`rejected: ${JSON.stringify(sent)}`, () => {
    assert.throws(() => withRotationFields(NO_ROTATION, sent), { message: reason });
  });
}
