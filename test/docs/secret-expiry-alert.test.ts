import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { foreignTool } from "../compatibility/foreign-tool.ts";

const { skip } = foreignTool("promtool", ["--version"]);
const DAY = 86_400;

test("CofferSecretExpiring fires once per mount, from 7 days before expiry", { skip }, () => {
  const input_series = Object.entries({ "past/": 0, "soon/": 6 * DAY, "later/": 8 * DAY }).flatMap(
    ([mount, seconds]) =>
      ["a", "b"].map((node) => ({
        series: `coffer_kv_next_secret_expiration_time_seconds{job="coffer",instance="${node}",mount_point="${mount}"}`,
        values: `${seconds}x30`,
      })),
  );
  const exp_alerts = ["past/", "soon/"].map((mount_point) => ({
    exp_labels: { job: "coffer", mount_point },
    exp_annotations: {
      summary: `A secret in ${mount_point} has expired or expires within 7 days: rotate it and update its expires_at`,
    },
  }));
  const alert_rule_test = [{ eval_time: "20m", alertname: "CofferSecretExpiring", exp_alerts }];
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-alerts-"));
  const file = join(folder.path, "test.json");
  const rule_files = [join(import.meta.dirname, "../../docs/monitoring/alerts.yml")];
  writeFileSync(
    file,
    JSON.stringify({ rule_files, tests: [{ interval: "1m", input_series, alert_rule_test }] }),
  );
  const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", file]);
  assert.equal(status, 0, `${stdout}${stderr}`);
});
