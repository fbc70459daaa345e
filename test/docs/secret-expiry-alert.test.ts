import { test } from "node:test";
import { assertAlerts, skip } from "./alert-rules.ts";

const DAY = 86_400;

test("CofferSecretExpiring fires once per mount, from 7 days before expiry", { skip }, () => {
  const input_series = Object.entries({ "past/": 0, "soon/": 6 * DAY, "later/": 8 * DAY }).flatMap(
    ([mount, seconds]) =>
      ["a", "b"].map((node) => ({
        series: `coffer_kv_next_secret_expiration_time_seconds{job="coffer",instance="${node}",mount_point="${mount}"}`,
        values: `${seconds}x30`,
      })),
  );
  const expected = ["past/", "soon/"].map((mount_point) => ({
    labels: { job: "coffer", mount_point },
    summary: `A secret in ${mount_point} has expired or expires within 7 days: rotate it and update its expires_at`,
  }));
  assertAlerts(input_series, "CofferSecretExpiring", expected);
});
