// Follows docs/kubernetes/eks.md, and then breaks each thing that the setup depends on.
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { HttpClient } from "#test/http-client/http-client.ts";
import { eventually, run } from "#test/kubernetes/node/chart-release.ts";
import { restartKubelet } from "#test/kubernetes/node/kubelet-restart.ts";
import { until } from "#test/until.ts";
import { EksGuide } from "./eks-guide.ts";
import { checkPipeline, configureWithCli, destroyModule } from "./eks-pipeline.ts";
import {
  allReady,
  changeAddress,
  changePassword,
  nameWrongTable,
  nameWrongTableWithoutVolumes,
  PODS,
  release,
  removeVolumes,
  restoreIntoEmptyDatabase,
} from "./eks-storage.ts";
import { MockAws } from "./mock-aws.ts";
import type { MysqlPair } from "./mysql-pair.ts";
import { AUDIENCE, TOKEN_FILE } from "./pod-identity.ts";
import { SnapshotBucket } from "./snapshot-bucket.ts";
import { type Application, WatchedApplication, WRITE_TIMEOUT_MS } from "./watched-application.ts";

/** MySQL begins to fail this long before a rotation, which then falls into the outage. */
const FAILOVER_LEAD_MS = 10_000;

export interface EksOptions {
  readonly directory: string;
  /** With the chart and the CLI. */
  readonly checkout: string;
  readonly mysql: MysqlPair;
  say(line: string): void;
}

interface Setup extends EksOptions {
  readonly guide: EksGuide;
  readonly aws: MockAws;
}

export async function runOnEks(options: EksOptions): Promise<void> {
  await using bucket = await SnapshotBucket.start();
  await using aws = await MockAws.start(bucket);
  const setup = {
    ...options,
    aws,
    guide: new EksGuide(options.directory, options.checkout, bucket.cliSetup),
  };
  try {
    await followGuide(setup);
    await loseDatabase(setup, await breakThings(setup));
    await startOver(setup);
  } catch (error) {
    options.say(await run(DIAGNOSIS));
    throw error;
  } finally {
    await setup.guide.type("kill $FORWARD || true");
  }
}

const DIAGNOSIS = `set +e; exec 2>&1
kubectl get pods -A
for pod in ${PODS.join(" ")}; do echo "=== $pod"; kubectl -n vault logs $pod | grep -v '^{' | tail -40; done
echo "=== agent"; kubectl -n default logs deploy/orders --all-containers | grep -v 'wrote: .*secrets.yaml' | tail -40`;

async function followGuide({ guide, aws, mysql, say }: Setup): Promise<void> {
  guide.write("mysql-ca.pem", mysql.caPem);
  await guide.follow("prepare");
  await mysql.execute([...guide.statements(/CREATE USER|GRANT/), "ALTER USER coffer REQUIRE SSL"]);
  await run("kubectl label namespace vault pod-security.kubernetes.io/enforce=restricted");
  await aws.admitPods();
  await guide.follow("install");
  await guide.follow("connect");
  say("the cluster is installed");
  await guide.follow("configure");
  say("Terraform has configured it");
  await guide.follow("start");
  say("the application has its files");
  await guide.follow("back up");
  say("the cluster has a snapshot, and is healthy");
  await checkPipeline(guide);
  say("Terraform plans no change, and no typo has deleted the key");
}

async function breakThings({ guide, aws, mysql, say }: Setup): Promise<WatchedApplication> {
  using pipeline = await logInAsPipeline(guide);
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
  const restarts = await release.kubectl(`get pods ${PODS.join(" ")} -o jsonpath='{..restartCount}'`);
  assert.equal(restarts, "0 0 0", "a server exited");
  await application.survives("change the database's address", () => changeAddress(guide));
  await application.survives("change the database's password", () => changePassword(guide, mysql));
  await application.survives("upgrade with a wrong table, and roll back", () => nameWrongTable(guide));
  await application.survives("remove the pods' volumes", () => removeVolumes(guide));
  await application.finish();
  assert.equal(await containers(), before, "the application or its agent restarted");
  return application;
}

async function loseDatabase({ guide, mysql, say }: Setup, application: WatchedApplication): Promise<void> {
  await guide.type("connect");
  const newest = () =>
    guide.type("vault read -field=last_snapshot_url sys/storage/raft/snapshot-auto/status/s3");
  const first = await newest();
  await guide.follow("back up");
  await eventually("another snapshot", async () => (await newest()) !== first);
  await restoreIntoEmptyDatabase(guide, mysql);
  await application.requireSame(await filesOfNewPod());
  await untilHealthy(guide);
  say("the snapshot is restored into an empty database, on pods without volumes");
  await nameWrongTableWithoutVolumes(guide);
  await application.requireSame(await filesOfNewPod());
  say("those pods have created no cluster in a wrong table");
}

async function startOver({ guide, aws, say }: Setup): Promise<void> {
  await guide.type("connect");
  await destroyModule(guide);
  await eventually("the keys to be deleted", async () => aws.keyCount === 0);
  say("Terraform has destroyed its resources");
  await configureWithCli(guide);
  assert.match(await (await filesOfNewPod())("secrets.yaml"), /by-cli/);
  say("the CLI has configured them again");
}

function untilHealthy(guide: EksGuide): Promise<string> {
  return eventually("a healthy cluster", () => guide.type("vault operator health"));
}

async function logInAsPipeline(guide: EksGuide): Promise<HttpClient> {
  const address = `https://${await release.kubectl("get service vault -o jsonpath={.spec.clusterIP}")}:8200`;
  using client = new HttpClient({ address, timeoutMs: WRITE_TIMEOUT_MS });
  using patient = client.with({ timeoutMs: 30_000 });
  const password = guide.read("pipeline-password");
  const login = await patient.put("/v1/auth/userpass/login/pipeline", { password });
  return client.with({ token: login.expect(200).json.auth.client_token });
}

async function filesOfNewPod(): Promise<Application["read"]> {
  await run(`kubectl -n default scale deploy/orders --replicas=1
kubectl -n default delete pods -l app=orders --grace-period=1
kubectl -n default rollout status deploy/orders --timeout=120s`);
  const [pod = ""] = await applicationPods();
  return filesOf(pod);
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
