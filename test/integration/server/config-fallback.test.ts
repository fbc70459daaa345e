// A server that saves its configuration, as the chart's pods do, and then gets a bad one.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startCluster, unseal } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const directory = mkdtempDisposableSync(join(tmpdir(), "coffer-fallback-"));
const saved = join(directory.path, "saved-config");

function sealWith(digit: string): string {
  const path = join(directory.path, digit);
  writeFileSync(path, `0123456789abcde${digit}`.repeat(4), { mode: 0o600 });
  return `seal "static" {\ncurrent_key_id = "a"\ncurrent_key = "file://${path}"\n}\n`;
}

const SEAL = sealWith("1");
const cluster = await startCluster({
  nodes: 1,
  seal: { hcl: SEAL },
  envOf: () => ({ COFFER_SAVED_CONFIG: saved, COFFER_SAVED_CONFIG_KEY_FILE: join(directory.path, "1") }),
});
const node = cluster.node(0);
await node.printed(/ready to serve/);
after(async () => {
  await cluster[Symbol.asyncDispose]();
  directory.remove();
});

const READINESS = "/v1/sys/health?standbyok=true&perfstandbyok=true";

async function untilReadiness(status: number, reason = /^$/): Promise<void> {
  await until(`the readiness probe to get ${status}`, async () => {
    const response = await cluster.root(node).get(READINESS);
    return response.status === status && reason.test(response.json.not_ready ?? "");
  });
}

async function gauge(): Promise<string | undefined> {
  const { text } = await cluster.root(node).get("/v1/sys/metrics?format=prometheus");
  return /^coffer_config_fallback\S* (\d)$/m.exec(text)?.[1];
}

async function untilItStopsAndStartAgain(): Promise<void> {
  await until("the server to stop", async () => !node.isRunning);
  await node.start();
}

test("serves despite an invalid setting, but is not ready until a reload corrects it", async () => {
  node.configure(`${SEAL}default_lease_ttl = "1 day"`);
  await node.restart();
  await node.printed(/uses its saved configuration.*default_lease_ttl/);
  await untilReadiness(474, /saved configuration/);
  (await cluster.root(node).get(`${READINESS}&haunhealthycode=204`)).expect(204);
  await until("the gauge", async () => (await gauge()) === "1");
  node.configure(`${SEAL}log_level = "debug"`);
  node.signal("SIGHUP");
  await untilReadiness(200);
  assert.equal(await gauge(), "0");
  assert.match(readFileSync(saved, "utf8"), /debug/);
});

test("serves at the second start if a valid setting fails the first, and then retries its files", async () => {
  node.configure(`${SEAL}pid_file = "${directory.path}/late/pid"`);
  await assert.rejects(node.restart(), /Error starting the server/);
  mkdirSync(join(directory.path, "late"));
  await node.start();
  await node.printed(/uses its saved configuration.*late/);
  await untilItStopsAndStartAgain();
  await untilReadiness(200);
});

test("waits unready for an audit collector, also if a reload has saved that device", async (t) => {
  const address = join(directory.path, "collector");
  node.configure(`${SEAL}pid_file = "${directory.path}/late/pid"
audit "socket" "a" {\noptions {\nsocket_type = "unix"\naddress = "${address}"\n}\n}`);
  node.signal("SIGHUP");
  await until("the configuration to be saved", async () => readFileSync(saved, "utf8").includes("collector"));
  await node.restart();
  await untilReadiness(474, /no audit device/);
  const collector = createServer((socket) =>
    socket
      .on("error", () => {})
      .resume()
      .unref(),
  ).listen(address);
  t.after(() => collector.close());
  await once(collector, "listening");
  await untilReadiness(200);
  // The last device outlasts its block, and the later tests have no collector.
  node.configure(SEAL);
  node.signal("SIGHUP");
  await until(
    "the device to be disabled",
    async () => (await cluster.root(node).delete("/v1/sys/audit/a")).status === 204,
  );
});

test("stays sealed with a wrong seal, and restarts when its files are corrected", async () => {
  node.configure(sealWith("2"));
  await node.restart();
  await untilReadiness(503);
  node.configure(SEAL);
  await untilItStopsAndStartAgain();
  await untilReadiness(200);
});

test("is ready as soon as its unseal request returns", async () => {
  const envOf = () => ({ COFFER_SAVED_CONFIG: join(directory.path, "shamir") });
  await using shamir = await startCluster({ nodes: 1, seal: "shamir", envOf });
  const pod = shamir.node(0);
  await pod.restart();
  await unseal(shamir, pod);
  assert.equal((await pod.client.get(READINESS)).json.not_ready, undefined);
});
