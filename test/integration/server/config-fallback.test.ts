// A server that saves its configuration, as the chart's pods do, and then gets a bad one.
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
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

async function untilGauge(value: number): Promise<void> {
  await until(`coffer_config_fallback to be ${value}`, async () => {
    const { text } = await cluster.root(node).get("/v1/sys/metrics?format=prometheus");
    return new RegExp(`^coffer_config_fallback\\S* ${value}$`, "m").test(text);
  });
}

async function expectStopThenFallback(message: RegExp): Promise<void> {
  await node.restart();
  await until("the server to stop", async () => !node.isRunning, 120_000);
  await node.start();
  await node.printed(message);
  await untilGauge(1);
}

test("serves despite an invalid setting, and reports it until a reload corrects it", async () => {
  node.configure(`${SEAL}default_lease_ttl = "1 day"`);
  await node.restart();
  await node.printed(/uses its saved configuration.*default_lease_ttl/);
  await untilGauge(1);
  node.configure(`${SEAL}log_level = "debug"`);
  node.signal("SIGHUP");
  await untilGauge(0);
  assert.match(readFileSync(saved, "utf8"), /debug/);
});

test("serves at the second start if a valid setting fails the first", async () => {
  node.configure(`${SEAL}pid_file = "${directory.path}/missing/pid"`);
  await assert.rejects(node.restart(), /Error starting the server/);
  await node.start();
  await untilGauge(1);
});

test("stops if only the saved seal can unseal it, and then starts with that seal", async () => {
  node.configure(sealWith("2"));
  await expectStopThenFallback(/uses its saved configuration.*changed seal/);
});

test("stops if a new audit socket is unreachable, and then starts without it", async () => {
  const options = `socket_type = "unix"\naddress = "${directory.path}/missing"`;
  node.configure(`${SEAL}audit "socket" "a" {\noptions {\n${options}\n}\n}`);
  await expectStopThenFallback(/uses its saved configuration.*no audit device works/);
});

// A regular file is in the place of the log's directory.
const BROKEN_AUDIT_FILE = `audit "file" "b" {\noptions {\nfile_path = "${directory.path}/1/audit.log"\n}\n}`;

test("stops if a new audit file cannot be written, and then starts without it", async () => {
  node.configure(SEAL + BROKEN_AUDIT_FILE);
  await expectStopThenFallback(/uses its saved configuration.*no audit device works/);
});

test("accepts a broken audit file beside a working device that the API enabled", async () => {
  const device = { type: "file", options: { file_path: "stdout" } };
  (await cluster.root(node).put("/v1/sys/audit/api", device)).expect(204);
  node.configure(`${SEAL}log_level = "info"\n${BROKEN_AUDIT_FILE}`);
  await node.restart();
  await until("the configuration to be saved", async () => readFileSync(saved, "utf8").includes("audit.log"));
  await untilGauge(0);
});
