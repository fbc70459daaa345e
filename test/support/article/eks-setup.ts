// Follows docs/kubernetes/eks.md, and then breaks each thing that the setup depends on.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { HttpClient } from "#test/http-client/http-client.ts";
import { ChartRelease, eventually, ROOT, run } from "#test/kubernetes/node/chart-release.ts";
import { blocksOf } from "#test/kubernetes/node/chart-tutorial.ts";
import { restartKubelet } from "#test/kubernetes/node/kubelet-restart.ts";
import { until } from "#test/until.ts";
import { MockAws } from "./mock-aws.ts";
import { MYSQL_PASSWORD, type MysqlPair } from "./mysql-pair.ts";
import { AUDIENCE, TOKEN_FILE } from "./pod-identity.ts";
import {
  type Application,
  ROTATION_SECONDS,
  WatchedApplication,
  WRITE_TIMEOUT_MS,
} from "./watched-application.ts";

const PODS = ["vault-0", "vault-1", "vault-2"];
const PIPELINE_PASSWORD = "password-of-the-pipeline";
/** The only changes to the guide's commands, so that the key and the agent's token expire during the run. */
const SHORTER = { "rotation_period=30d": `rotation_period=${ROTATION_SECONDS}s`, "-period=1h": "-period=1m" };
/** MySQL begins to fail this long before a rotation, which then falls into the outage. */
const FAILOVER_LEAD_MS = 10_000;

export interface EksOptions {
  readonly directory: string;
  /** With the chart and the CLI. */
  readonly checkout: string;
  readonly mysql: MysqlPair;
  say(line: string): void;
}

const release = new ChartRelease("vault");

export async function runOnEks(options: EksOptions): Promise<void> {
  await using aws = await MockAws.start();
  try {
    await followGuide(options, aws);
    await breakThings(options, aws);
    await changeCluster(options);
  } catch (error) {
    options.say(await run(DIAGNOSIS));
    throw error;
  }
}

const DIAGNOSIS = `set +e; exec 2>&1
kubectl get pods -A
for pod in ${PODS.join(" ")}; do echo "=== $pod"; kubectl -n vault logs $pod | grep -v '^{' | tail -40; done
echo "=== agent"; kubectl -n default logs deploy/orders --all-containers | grep -v 'wrote: .*secrets.yaml' | tail -40`;

async function followGuide({ directory, checkout, mysql, say }: EksOptions, aws: MockAws): Promise<void> {
  mkdirSync(join(directory, "deploy/helm"), { recursive: true });
  symlinkSync(join(checkout, "deploy/helm/coffer"), join(directory, "deploy/helm/coffer"));
  symlinkSync(join(ROOT, "deploy/helm/eks"), join(directory, "deploy/helm/eks"));
  writeFileSync(join(directory, "mysql-ca.pem"), mysql.caPem);
  writeFileSync(join(directory, "mysql-password"), MYSQL_PASSWORD);
  writeFileSync(join(directory, "pipeline-password"), PIPELINE_PASSWORD);
  const [prepare, install, configure, start, ...others] = blocksOf("eks.md");
  assert.ok(prepare && install && configure && start && others.length === 0, "the guide has other blocks");

  await prepare.run(directory);
  await run("kubectl label namespace vault pod-security.kubernetes.io/enforce=restricted");
  await aws.admitPods();
  await install.run(directory);
  say("the cluster is installed");
  writeFileSync(join(directory, "ca.crt"), await release.tlsFile("ca"));
  const terminal = `unset NODE_TLS_REJECT_UNAUTHORIZED
export PATH='${join(checkout, "bin")}${delimiter}'"$PATH" HOME='${directory}'
export VAULT_ADDR=${await serviceAddress("vault-active")} VAULT_CACERT=ca.crt VAULT_TLS_SERVER_NAME=vault-internal\n`;
  await configure.run(directory, (script) =>
    Object.entries(SHORTER).reduce((text, [shown, here]) => {
      assert.ok(text.includes(shown), `the guide has no ${shown}`);
      return text.replace(shown, here);
    }, terminal + script),
  );
  say("the pipeline has configured it");
  await start.run(directory);
  say("the application has its files");
}

async function breakThings({ directory, mysql, say }: EksOptions, aws: MockAws): Promise<void> {
  using pipeline = await logInAsPipeline();
  const [first = ""] = await applicationPods();
  const read = await filesOf(first);
  using application = new WatchedApplication({
    read,
    accepts: (key) => aws.accepts(key),
    writer: pipeline,
    say,
  });
  const containers = () =>
    run(`kubectl -n default get pod ${first} -o jsonpath='{.status.containerStatuses[*].containerID}'`);
  const before = await containers();

  await application.survives("delete the leader", async () => {
    await release.restart(await release.leader());
    await allReady();
  });
  await application.survives("fail MySQL over while the key is due", async () => {
    await delay(await untilFailoverMs(pipeline));
    say("MySQL fails now");
    await mysql.failOver();
    await application.outlivesKey();
    await allReady();
  });
  await application.survives("interrupt the KMS, and kill the leader", () => interruptKms(aws, application));
  await application.survives("rotate the identity tokens", async () => {
    await rotateTokens(aws);
    say("the old tokens and sessions have expired");
    await Promise.all([
      application.outlivesKey(),
      eventually("each pod to use the KMS again", async () => PODS.every((pod) => aws.kmsUsers.has(pod))),
    ]);
    await allReady();
  });
  await application.survives("start another copy of the application", async () => {
    await run("kubectl -n default scale deploy/orders --replicas=2");
    await run("kubectl -n default rollout status deploy/orders --timeout=120s");
    const second = (await applicationPods()).find((pod) => pod !== first) ?? "";
    await application.requireSame(await filesOf(second));
  });
  await application.survives("upgrade with a wrong table, and roll back", () => nameWrongTable(directory));
  await application.finish();
  assert.equal(await containers(), before, "the application or its agent restarted");
  const restarts = await release.kubectl(`get pods ${PODS.join(" ")} -o jsonpath='{..restartCount}'`);
  assert.equal(restarts, "0 0 0", "a server exited");
}

/** @returns the chart and the guide's values with another table, for `helm` in `directory` */
function withOtherTable(directory: string): string {
  const values = readFileSync(join(ROOT, "deploy/helm/eks/values.yaml"), "utf8");
  const changed = values.replace(/^( *)database +=.*$/m, '$&\n$1table = "valut"');
  assert.notEqual(changed, values);
  writeFileSync(join(directory, "other-table.yaml"), changed);
  return "vault deploy/helm/coffer -n vault -f other-table.yaml";
}

async function nameWrongTable(directory: string): Promise<void> {
  const others = await release.containers("vault-0 vault-1");
  const upgrade = run(`helm upgrade ${withOtherTable(directory)} --wait --timeout=60s`, directory);
  await assert.rejects(upgrade, /UPGRADE FAILED/);
  const hasRefused = async () => (await release.kubectl("logs vault-2")).includes("but its storage is empty");
  await eventually("vault-2 to name the cause", hasRefused);
  assert.match(await release.kubectl("exec vault-2 -- vault operator health || true"), /wrong-storage/);
  assert.deepEqual(await release.readyPods(), ["vault-0", "vault-1"]);
  await release.helm("rollback vault --wait");
  await release.restored();
  assert.equal(await release.containers("vault-0 vault-1"), others, "the rollout went on");
}

/** The steps of "Change to another cluster" in docs/operate/storage-backends.md. */
async function changeCluster({ directory, say }: EksOptions): Promise<void> {
  await release.helm("uninstall vault --wait");
  await release.kubectl(`delete pvc ${PODS.map((pod) => `data-${pod}`).join(" ")}`);
  await run(`helm install ${withOtherTable(directory)} --wait`, directory);
  await allReady();
  say("with new volumes, the pods have created another cluster");
}

async function serviceAddress(name: string): Promise<string> {
  return `https://${await release.kubectl(`get service ${name} -o jsonpath={.spec.clusterIP}`)}:8200`;
}

/** Also checks the parts of its policy that the guide does not use. */
async function logInAsPipeline(): Promise<HttpClient> {
  using client = new HttpClient({ address: await serviceAddress("vault"), timeoutMs: WRITE_TIMEOUT_MS });
  using patient = client.with({ timeoutMs: 30_000 });
  const login = await patient.put("/v1/auth/userpass/login/pipeline", { password: PIPELINE_PASSWORD });
  const token = login.expect(200).json.auth.client_token;
  using pipeline = patient.with({ token });
  const config = { kubernetes_host: "https://kubernetes.default.svc" };
  (await pipeline.put("/v1/auth/kubernetes/config", config)).expect(204);
  for (const path of ["sys/mounts", "sys/auth", "sys/auth/kubernetes/tune"])
    (await pipeline.get(`/v1/${path}`)).expect(200);
  for (const path of ["sys/audit", "shop/data/orders/db", "aws/static-creds/orders"])
    (await pipeline.get(`/v1/${path}`)).expect(403);
  return client.with({ token });
}

async function applicationPods(): Promise<string[]> {
  return (
    await run("kubectl -n default get pods -l app=orders -o jsonpath='{.items[*].metadata.name}'")
  ).split(" ");
}

/** The application's container serves its files, so that reading them depends on no part of Kubernetes. */
async function filesOf(pod: string): Promise<Application["read"]> {
  await run(`kubectl -n default exec ${pod} -c orders -- httpd -p 8080 -h /app/secrets`);
  const address = await run(`kubectl -n default get pod ${pod} -o jsonpath={.status.podIP}`);
  return async (file) => {
    using client = new HttpClient({ address: `http://${address}:8080` });
    return (await client.get(`/${file}`)).expect(200).text;
  };
}

function allReady(): Promise<unknown> {
  return eventually("three ready pods", async () => (await release.readyPods()).length === PODS.length);
}

function untilFailoverMs(pipeline: HttpClient): Promise<number> {
  return eventually("the time of the next rotation", async () => {
    const { next_vault_rotation } = (await pipeline.get("/v1/aws/static-roles/orders")).expect(200).data;
    const leftMs = Date.parse(next_vault_rotation) - Date.now() - FAILOVER_LEAD_MS;
    return leftMs > 0 ? leftMs : undefined;
  });
}

async function interruptKms(aws: MockAws, application: WatchedApplication): Promise<void> {
  aws.isKmsDown = true;
  const pod = await eventually("a leader", () => release.leader());
  await release.kubectl(`delete pod ${pod} --grace-period=1`);
  await release.started(pod);
  const hasTried = async () => (await release.kubectl(`logs ${pod}`)).includes("cannot unseal automatically");
  await eventually(`${pod} to call the KMS`, hasTried);
  await application.receivesSecret();
  const status = await release.kubectl(`exec ${pod} -- vault status -format=json || [ $? -eq 2 ]`);
  assert.equal(JSON.parse(status).sealed, true, `${pod} unsealed without the KMS`);
  aws.isKmsDown = false;
  await until(`${pod} to unseal`, async () => (await release.readyPods()).includes(pod), 60_000, 2000);
}

/** A kubelet replaces a token after eight minutes at the earliest, or when it restarts. */
async function rotateTokens(aws: MockAws): Promise<void> {
  const tokens = () => Promise.all(PODS.map((pod) => release.kubectl(`exec ${pod} -- cat ${TOKEN_FILE}`)));
  const [containers, old] = [await release.containers(PODS.join(" ")), await tokens()];
  const foreign = await run(`kubectl -n default create token orders --audience=${AUDIENCE}`);
  assert.match(await aws.assumeRole(foreign), /InvalidIdentityToken/);
  await restartKubelet(dirname(process.env.KUBECONFIG ?? ""));
  await eventually("new tokens", async () => (await tokens()).every((token) => !old.includes(token)));
  aws.trust.expire(old);
  aws.endSessions();
  for (const token of old) assert.match(await aws.assumeRole(token), /ExpiredTokenException/);
  assert.equal(await release.containers(PODS.join(" ")), containers, "a server restarted with the kubelet");
}
