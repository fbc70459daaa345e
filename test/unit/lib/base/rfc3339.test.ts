import assert from "node:assert/strict";
import { test } from "node:test";
import { formatRfc3339, parseRfc3339 } from "#lib/base/rfc3339.ts";

test("times are written as Go writes them: no zeros at the end of a fraction", () => {
  const second = Date.UTC(2026, 0, 2, 3, 4, 5);
  const cases: [number, string][] = [
    [second, "2026-01-02T03:04:05Z"],
    [second + 100, "2026-01-02T03:04:05.1Z"],
    [second + 120, "2026-01-02T03:04:05.12Z"],
    [second + 123, "2026-01-02T03:04:05.123Z"],
    [second + 20, "2026-01-02T03:04:05.02Z"],
    [second + 3, "2026-01-02T03:04:05.003Z"],
    [second + 3.9, "2026-01-02T03:04:05.003Z"],
    [second + 5000, "2026-01-02T03:04:10Z"],
    [0, "1970-01-01T00:00:00Z"],
    [-1, "1969-12-31T23:59:59.999Z"],
  ];
  for (const [timeMs, text] of cases) assert.equal(formatRfc3339(timeMs), text);
});

test("every millisecond that is written is read back", () => {
  for (let timeMs = Date.UTC(2030, 5, 6), at = 0; at < 2500; at++, timeMs += 7) {
    assert.equal(parseRfc3339(formatRfc3339(timeMs)), timeMs);
  }
});

test("days and hours that do not exist are no times", () => {
  for (const text of [
    "2026-02-30T00:00:00Z",
    "2026-02-29T00:00:00Z",
    "1900-02-29T00:00:00Z",
    "2026-04-31T12:00:00+02:00",
    "2026-00-10T00:00:00Z",
    "2026-13-10T00:00:00Z",
    "2026-01-00T00:00:00Z",
    "2026-12-31T24:00:00Z",
    "2026-12-31T23:60:00Z",
  ]) {
    assert.equal(parseRfc3339(text), undefined, text);
  }
  assert.equal(parseRfc3339("2028-02-29T23:59:59Z"), Date.UTC(2028, 1, 29, 23, 59, 59));
  assert.equal(parseRfc3339("2000-02-29T00:00:00+01:00"), Date.UTC(2000, 1, 28, 23));
});
