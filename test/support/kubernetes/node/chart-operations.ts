// Operates a Helm release as docs/kubernetes/helm.md describes, while clients write. Runs in the cluster's
// network: chart-operations.ts DIRECTORY
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";
import { checkMonitoring } from "./chart-monitoring.ts";
import { CheckedWriter } from "./checked-writer.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const PAGE = readFileSync(join(ROOT, "docs/kubernetes/helm.md"), "utf8");
const UPGRADE = "helm upgrade vault deploy/helm/coffer -n vault --reuse-values --wait --timeout 10m";
const PATIENCE_MS = 300_000;
/** Allows for an election on a busy machine, but not for a pod's restart. */
const MAX_GAP_MS = 5000;
const [directory = ""] = process.argv.slice(2);

const SECRET = JSON.stringify({ path: "secret/data/web/db", data: { data: { password: "s3cret" } } });
const READER = `
apiVersion: v1
kind: ServiceAccount
metadata: { name: web, namespace: default }
---
apiVersion: v1
kind: Pod
metadata:
  name: reader
  namespace: default
  annotations:
    vault.hashicorp.com/agent-inject: "true"
    vault.hashicorp.com/agent-pre-populate-only: "true"
    vault.hashicorp.com/role: web
    vault.hashicorp.com/agent-inject-secret-db: secret/data/web/db
spec:
  serviceAccountName: web
  containers: [{ name: web, image: busybox, imagePullPolicy: IfNotPresent, command: [sleep, infinity] }]
`;

async function run(script: string): Promise<string> {
  return (await promisify(execFile)("sh", ["-ec", script], { cwd: ROOT })).stdout.trim();
}

/** The code blocks of one section of the manual. */
function blocks(title: string, language: string): string[] {
  const section = PAGE.split(/^#+ /m).find((text) => text.startsWith(`${title}\n`)) ?? assert.fail(title);
  const found = section.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, "gms"));
  return [...found].map(([, block = ""]) => block);
}

async function timed(name: string, script: string): Promise<void> {
  const startedMs = performance.now();
  await run(script);
  console.log(`${name}: ${Math.round((performance.now() - startedMs) / 1000)} s`);
}

async function install(): Promise<void> {
  await run(`kubectl create namespace vault
kubectl label namespace vault pod-security.kubernetes.io/enforce=restricted`);
  await timed("installed the peer", blocks("Install a peer", "sh")[0] ?? "");
  const values = join(directory, "values.yaml");
  writeFileSync(values, blocks("Install with self-initialization", "yaml")[0] ?? "");
  writeFileSync(join(directory, "reader.yaml"), READER);
  const [command = ""] = blocks("Install with self-initialization", "sh");
  // Five servers must fit on a node with two cores.
  const flags = `--set server.resources.requests.cpu=100m --set-json 'server.initialize.requests[2]=${SECRET}'`;
  await timed("installed the cluster", command.replace("values.yaml", `${values} ${flags}`));
}

async function logIn(): Promise<HttpClient> {
  const token = await run(`${blocks("Log in", "sh")[0]}\necho "$VAULT_TOKEN"`);
  const address = await run("kubectl -n vault get service vault -o jsonpath={.spec.clusterIP}");
  // The certificate has the Service's names, which only pods resolve.
  process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0";
  return new HttpClient({ address: `https://${address}:8200`, token });
}

await install();
await run(
  `kubectl apply -f ${directory}/reader.yaml; kubectl wait --for=condition=Ready pod/reader --timeout=300s`,
);
assert.match(await run("kubectl exec reader -c web -- cat /vault/secrets/db"), /s3cret/);
console.log("a pod read its secret");

const admin = await logIn();
const writer = new CheckedWriter(admin);
const pods = () =>
  run(
    "kubectl -n vault get pods vault-0 vault-1 vault-2 -o jsonpath='{.items[*].status.containerStatuses[0].containerID}'",
  );

async function operate(name: string, replicas: number, script: string): Promise<void> {
  const report = await writer.during(async () => {
    await run(script);
    const isSettled = async () => {
      const { healthy, voters, servers } = (await admin.get("/v1/sys/storage/raft/autopilot/state")).data;
      return healthy && voters.length === replicas && Object.keys(servers).length === replicas;
    };
    await until(`${replicas} healthy voters`, isSettled, PATIENCE_MS, 1000);
  });
  console.log(`${name}: ${JSON.stringify(report)}`);
  assert.ok(report.longestGapMs < MAX_GAP_MS, `${name} caused an outage`);
}

const scale = (replicas: number) => `${UPGRADE} --set server.ha.replicas=${replicas}`;
const GONE = "kubectl -n vault wait --for=delete pod/vault-3 pod/vault-4 --timeout=60s";
const ROLLED_OUT = "kubectl -n vault rollout status statefulset/vault --timeout=600s";
const before = await pods();
await operate("3 to 5 replicas", 5, scale(5));
(await admin.put("/v1/sys/step-down", { server_id: "vault-4" })).expect(204);
await operate("5 to 3 replicas, with a departing leader", 3, `${scale(3)}\n${GONE}`);
await operate("3 to 5 replicas on the old volumes", 5, scale(5));
assert.equal(await pods(), before, "scaling restarted a pod");
await operate(
  "5 to 3 replicas and a rolling upgrade in one command",
  3,
  `${scale(3)} --set server.logFormat=json\n${ROLLED_OUT}`,
);
await operate(
  "the leader's pod and volume deleted",
  3,
  `leader=$(kubectl -n vault get pods -l vault-active=true,app.kubernetes.io/instance=vault -o jsonpath='{.items[0].metadata.name}')
kubectl -n vault delete pvc data-$leader --wait=false
kubectl -n vault delete pod $leader
${ROLLED_OUT}`,
);
console.log(`all ${await writer.check()} acknowledged writes were read back`);
await checkMonitoring(run, admin, directory);
