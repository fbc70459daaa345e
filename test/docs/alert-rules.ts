// Evaluates the shipped alert rules with promtool.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { foreignTool } from "../compatibility/foreign-tool.ts";

export const { skip } = foreignTool("promtool", ["--version"]);

interface AlertRule {
  readonly alert: string;
  readonly labels?: { readonly severity: string };
  readonly annotations: { readonly runbook?: string };
}

const FILE = join(import.meta.dirname, "../../docs/monitoring/alerts.yml");
export const RULES: readonly AlertRule[] = parse(readFileSync(FILE, "utf8")).groups[0].rules;

/** Asserts which alerts of this name fire after 20 minutes. @param input_series one value per minute */
export function assertAlerts(
  input_series: readonly { series: string; values: string }[],
  alertname: string,
  expected: readonly { labels: Record<string, string>; summary: string }[],
): void {
  const rule = RULES.find(({ alert }) => alert === alertname);
  const exp_alerts = expected.map(({ labels, summary }) => ({
    exp_labels: { ...labels, ...rule?.labels },
    exp_annotations: { ...rule?.annotations, summary },
  }));
  const alert_rule_test = [{ eval_time: "20m", alertname, exp_alerts }];
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-alerts-"));
  const file = join(folder.path, "test.json");
  const rule_files = [FILE];
  writeFileSync(
    file,
    JSON.stringify({ rule_files, tests: [{ interval: "1m", input_series, alert_rule_test }] }),
  );
  const { status, stdout, stderr } = spawnSync("promtool", ["test", "rules", file]);
  assert.equal(status, 0, `${stdout}${stderr}`);
}
