import assert from "node:assert/strict";
import { test } from "node:test";
import {
  describeRotation,
  NO_ROTATION,
  nextRotationMs,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";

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

test("a change is due in every later window, however many it missed", () => {
  const daily = { rotation_schedule: "0 3 * * *", rotation_window: 3600 };
  assert.equal(next(daily, "01T03:00", "03T03:00"), "03T03:00");
  assert.equal(next(daily, "01T03:00", "20T04:00"), "20T03:00");
});

test("without a window, a missed change stays due", () => {
  assert.equal(next({ rotation_schedule: "0 3 * * *" }, "01T03:00", "20T12:00"), "02T03:00");
});

// March 1 is a Sunday. Berlin's clocks skip from 02:00 to 03:00 on March 29.
for (const [schedule, changed, expected] of [
  ["CRON_TZ=Europe/Berlin 0 3 * * SAT", "01T00:00", "07T02:00"],
  ["TZ=Asia/Kolkata  0 3 * * sat", "01T00:00", "06T21:30"],
  ["CRON_TZ=Europe/Berlin 0 3 * * *", "29T12:00", "30T01:00"],
  ["CRON_TZ=Europe/Berlin 0 2 * * *", "28T12:00", "29T01:00"],
  ["TZ=Local 0 3 * * *", "01T00:00", "01T03:00"],
  ["TZ= 0 3 * * *", "01T00:00", "01T03:00"],
  ["0 0/6 * * *", "01T06:00", "01T12:00"],
  ["0 3 * * TUE/2", "03T04:00", "05T03:00"],
  ["5-50/100 */48 * * *", "01T00:05", "02T00:05"],
  ["0 0 */90 * *", "02T00:00", "01T00:00"],
  ["0 3 ? * MON", "02T04:00", "09T03:00"],
  ["0 3 */1 * MON", "02T04:00", "09T03:00"],
  ["0 3 5,* * MON", "02T04:00", "09T03:00"],
  ["0 3 10 * ?/1", "02T04:00", "10T03:00"],
  ["0 3 */2 * MON", "01T04:00", "02T03:00"],
  ["0 3 1/1 * MON", "02T04:00", "03T03:00"],
  ["0 +3,,5, * * *", "01T04:00", "01T05:00"],
  ["0 3 * * 0-SUN", "01T04:00", "08T03:00"],
  ["0 3 L * *", "01T04:00", "31T03:00"],
  ["0 3 * * 7", "01T04:00", "08T03:00"],
  ["0 3 * * MON#2", "01T04:00", "09T03:00"],
  ["@daily", "01T04:00", "02T00:00"],
] as const) {
  test(`after ${changed}, "${schedule}" is due at ${expected}`, () => {
    assert.equal(next({ rotation_schedule: schedule }, changed, changed), expected);
  });
}

test("a schedule is shown as it was written, also after its window changes", () => {
  const rotation_schedule = "CRON_TZ=Europe/Berlin 0 0/6 * * *";
  const first = withRotationFields(NO_ROTATION, { rotation_schedule });
  const second = withRotationFields(first, { rotation_window: 3600 });
  assert.deepEqual(describeRotation(second), { rotation_schedule, rotation_window: 3600 });
});

test("the stored expression needs no translation, so that a node can be rolled back", () => {
  const { cron } = withRotationFields(NO_ROTATION, { rotation_schedule: "TZ=Europe/Berlin 0 0/6 */90 * ?" });
  assert.equal(cron, "0 0-23/6 */31 * *");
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
  [{ rotation_schedule: "0 24 * * *" }, /: invalid hour "24": use values from 0 to 23/],
  [{ rotation_schedule: "*/0 3 * * *" }, /: invalid minute "\*\/0"/],
  [{ rotation_schedule: "0 3 * * FRI-MON" }, /: invalid day of the week "FRI-MON"/],
  [{ rotation_schedule: "0 3 * Mai *" }, /: invalid month "Mai"/],
  [{ rotation_schedule: "TZ=Berlin 0 3 * * *" }, /: unknown time zone "Berlin"/],
  [{ rotation_schedule: "0 3 30 2 *" }, /^could not parse rotation_schedule: it never matches$/],
] as const) {
  test(`rejected: ${JSON.stringify(sent)}`, () => {
    assert.throws(() => withRotationFields(NO_ROTATION, sent), { message: reason });
  });
}
