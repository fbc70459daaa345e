// The chart's alerts, from a real Prometheus through a real Alertmanager to a receiver.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { freePort } from "#test/server/free-port.ts";
import { manifestsWith, skip as withoutHelm } from "../packaging/deploy/rendered-chart.ts";
import { foreignTool } from "./foreign-tool.ts";

const skip = withoutHelm || foreignTool("prometheus").skip || foreignTool("prometheus-alertmanager").skip;

test("a total outage reaches the route for its namespace and severity", { skip }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-alertmanager-"));
  const write = (name: string, content: object) =>
    writeFileSync(join(folder.path, name), JSON.stringify(content));
  const start = (program: string, ...flags: string[]): AsyncDisposable => {
    const child = spawn(program, flags, { cwd: folder.path, stdio: "ignore" });
    const exited = once(child, "exit");
    return {
      [Symbol.asyncDispose]: async () => {
        child.kill();
        await exited;
      },
    };
  };
  const [receiverPort, managerPort] = [await freePort(), await freePort()];
  await using receiver = createServer().listen(receiverPort, "127.0.0.1");
  const serverTelemetry = { serviceMonitor: { enabled: true }, prometheusRules: { enabled: true } };
  const { spec } = manifestsWith({ serverTelemetry }).find(({ kind }) => kind === "PrometheusRule");
  for (const rule of spec.groups[0].rules) rule.for = "0s";
  write("rules.json", spec);
  write("prometheus.json", {
    global: { evaluation_interval: "1s" },
    rule_files: ["rules.json"],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [`127.0.0.1:${managerPort}`] }] }] },
  });
  write("routes.json", {
    route: {
      receiver: "other",
      group_wait: "0s",
      routes: [{ receiver: "pager", matchers: ["namespace=vault", "severity=critical"] }],
    },
    receivers: ["other", "pager"].map((name) => ({
      name,
      webhook_configs: [{ url: `http://127.0.0.1:${receiverPort}` }],
    })),
  });
  await using _manager = start(
    "prometheus-alertmanager",
    "--config.file=routes.json",
    "--storage.path=alerts",
    "--cluster.listen-address=",
    `--web.listen-address=127.0.0.1:${managerPort}`,
  );
  await using _prometheus = start(
    "prometheus",
    "--config.file=prometheus.json",
    "--storage.tsdb.path=series",
    "--rules.alert.resend-delay=1s",
    "--web.listen-address=127.0.0.1:0",
  );
  const [request, response] = await once(receiver, "request", { signal: AbortSignal.timeout(120_000) });
  const notification = JSON.parse(await text(request));
  response.end();
  assert.deepEqual([notification.receiver, notification.commonLabels.alertname], ["pager", "CofferNoNodes"]);
});
