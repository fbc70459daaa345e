// Runs the chart's alert rules and dashboard queries in Prometheus, against the pods of the release `vault`.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, parseAllDocuments, stringify } from "yaml";
import { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

type Run = (script: string) => Promise<string>;
// biome-ignore lint/suspicious/noExplicitAny: manifests of every shape
type Manifest = any;

const ADDRESS = "127.0.0.1:9090";
const PATIENCE_MS = 240_000;

async function render(run: Run, release: string): Promise<Manifest[]> {
  const values = ["serviceMonitor", "prometheusRules", "dashboard"].map(
    (key) => `serverTelemetry.${key}.enabled=true`,
  );
  const text = await run(
    `helm template ${release} deploy/helm/coffer -n vault -s templates/monitoring.yaml --set ${values.join()}`,
  );
  return parseAllDocuments(text).map((document) => document.toJS());
}

/** Stands in for the Prometheus Operator, which names the job after the Service and adds the namespace. */
async function scrapeJob(run: Run, release: string, directory: string) {
  const { spec } = (await render(run, release)).find(({ kind }) => kind === "ServiceMonitor");
  const [{ port, path, scheme, tlsConfig }] = spec.endpoints;
  const [ca, targets] = [join(directory, `${release}-ca.crt`), join(directory, `${release}.json`)];
  await run(
    `kubectl -n vault get secret ${tlsConfig.ca.secret.name} -o jsonpath='{.data.ca\\.crt}' | base64 -d > ${ca}`,
  );
  const selector = Object.entries(spec.selector.matchLabels).map((pair) => pair.join("="));
  // Debian's Prometheus has no Kubernetes service discovery.
  const discover = async (): Promise<void> => {
    const { items } = JSON.parse(await run(`kubectl -n vault get endpointslices -l ${selector} -o json`));
    const groups = items.map(({ metadata, ports, endpoints }: Manifest) => ({
      labels: { job: metadata.labels["kubernetes.io/service-name"], namespace: metadata.namespace },
      targets: (endpoints ?? []).map(
        ({ addresses }: Manifest) =>
          `${addresses[0]}:${ports.find(({ name }: Manifest) => name === port).port}`,
      ),
    }));
    writeFileSync(`${targets}.new`, JSON.stringify(groups));
    renameSync(`${targets}.new`, targets);
  };
  await discover();
  const tls_config = { server_name: tlsConfig.serverName, ca_file: ca };
  const file_sd_configs = [{ files: [targets], refresh_interval: "2s" }];
  return { discover, config: { job_name: release, scheme, metrics_path: path, tls_config, file_sd_configs } };
}

/** Stops the release and its peer. @throws if a query or an alert does not behave as documented */
export async function checkMonitoring(run: Run, admin: HttpClient, directory: string): Promise<void> {
  const manifests = await render(run, "vault");
  const rules = stringify(manifests.find(({ kind }) => kind === "PrometheusRule").spec);
  writeFileSync(join(directory, "alerts.yml"), rules.replaceAll(/for: \w+/g, "for: 4s"));
  const jobs = [await scrapeJob(run, "vault", directory), await scrapeJob(run, "peer", directory)];
  const config = {
    global: { scrape_interval: "5s", evaluation_interval: "2s" },
    rule_files: ["alerts.yml"],
    scrape_configs: jobs.map((job) => job.config),
  };
  writeFileSync(join(directory, "prometheus.yml"), stringify(config));
  const server = spawn(
    "prometheus",
    [
      "--config.file=prometheus.yml",
      "--storage.tsdb.path=tsdb",
      "--log.level=error",
      `--web.listen-address=${ADDRESS}`,
    ],
    { cwd: directory, stdio: "inherit" },
  );
  using client = new HttpClient({ address: `http://${ADDRESS}` });
  const query = async (text: string): Promise<Manifest[]> =>
    (await client.get(`/api/v1/query?query=${encodeURIComponent(text)}`)).expect(200).data.result;
  const untilFiring = async (when: string, expected: readonly string[]): Promise<void> => {
    const compare = async () => {
      for (const job of jobs) await job.discover();
      const firing = await query('count by (alertname) (ALERTS{alertstate="firing"})');
      assert.deepEqual(firing.map(({ metric }) => metric.alertname).sort(), expected);
      return true;
    };
    await until(`the alerts ${when}`, compare, PATIENCE_MS, 3000);
    console.log(`alerts ${when}: ${expected.join(", ") || "none"}`);
  };
  try {
    await until("all pods", async () => (await query("vault_core_unsealed")).length === 4, PATIENCE_MS, 1000);
    await until(
      "the schedule",
      async () => (await query("coffer_snapshot_interval_seconds")).length > 0,
      PATIENCE_MS,
      1000,
    );
    await untilFiring("of a healthy cluster on one host", ["CofferQuorumAtRisk"]);
    (await admin.send({ method: "DELETE", path: "/v1/sys/storage/raft/snapshot-auto/config/daily" })).expect(
      204,
    );
    await untilFiring("without a snapshot schedule", ["CofferNoSnapshots", "CofferQuorumAtRisk"]);
    const { panels } = parse(manifests.find(({ kind }) => kind === "ConfigMap").data["coffer.json"]);
    for (const { title, targets } of panels.filter(({ type }: Manifest) => type === "stat")) {
      const text = targets[0].expr.replace("$cluster", "vault-internal").replace("$namespace", "vault");
      console.log(`  ${title}: ${(await query(text))[0].value[1]}`);
    }
    await run(`kubectl -n vault scale statefulset/peer --replicas=0
kubectl -n vault wait --for=delete pod/peer-0 --timeout=60s
kubectl -n vault delete pod $(kubectl -n vault get pods -l vault-active=false,app.kubernetes.io/instance=vault -o jsonpath='{.items[0].metadata.name}')`);
    await untilFiring("with the peer down and a sealed pod", [
      "CofferFailing",
      "CofferNoSnapshots",
      "CofferQuorumAtRisk",
      "CofferSealUnusable",
      "CofferSealed",
    ]);
    const probed = await query(
      'vault_core_response_status_code{type="5xx"} > 0 and on (instance) vault_core_unsealed == 0',
    );
    assert.deepEqual(probed, [], "probes count as errors");
    await run("kubectl -n vault scale statefulset/vault --replicas=0");
    await untilFiring("with all pods gone", ["CofferNoNodes"]);
  } finally {
    server.kill();
  }
}
