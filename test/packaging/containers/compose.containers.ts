// docker-compose.ha.yml, really started: the image of Coffer that was just built, and stand-ins made of Debian's
// packages for the load balancer's and Prometheus' images.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { Agent, get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { GenericContainer } from "testcontainers";
import { engineClient, execIn } from "#test/containers/coffer-container.ts";
import { Compose, composeIsMissing } from "#test/containers/compose.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";

const FILE = join(import.meta.dirname, "../../../docker-compose.ha.yml");
const NODES = ["node1", "node2", "node3"];
const TIMEOUT_MS = 120_000;
const LOAD_BALANCER = 'CMD ["haproxy", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]';
const skip = composeIsMissing();

const folder = mkdtempSync(join(tmpdir(), "coffer-compose-"));
let compose: Compose | undefined;
let ca: string;
let apiPort: number;
let prometheus: HttpClient;
/** With the root token. */
let root: HttpClient;

before(async () => {
  if (skip) return;
  apiPort = await freePort();
  const prometheusPort = await freePort();
  compose = await Compose.up(FILE, {
    project: "coffer-test",
    environment: {
      PROMETHEUS_IMAGE: await buildPrometheus(),
      LOAD_BALANCER_IMAGE: process.env.LOAD_BALANCER_IMAGE ?? (await build("haproxy", [LOAD_BALANCER])),
      COFFER_PORT: `127.0.0.1:${apiPort}`,
      PROMETHEUS_PORT: `127.0.0.1:${prometheusPort}`,
    },
  });
  ca = await execIn(node("node1"), ["cat", "/vault/tls/tls.pem"], {});
  prometheus = new HttpClient({ address: `http://127.0.0.1:${prometheusPort}`, timeoutMs: 5000 });
});
after(async () => {
  await compose?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

function node(name: string) {
  assert.ok(compose);
  return compose.service(name);
}

/** The engine's own handle, for what testcontainers does not do: kill, pause, start again. */
async function handle(name: string) {
  return (await engineClient()).getContainer(node(name).getId());
}

async function buildPrometheus(): Promise<string> {
  copyFileSync("/usr/bin/prometheus", join(folder, "prometheus"));
  return build("prometheus", [
    "COPY prometheus /bin/prometheus",
    "RUN install -d -o 65534 -g 65534 /prometheus",
    "USER 65534:65534",
    'ENTRYPOINT ["/bin/prometheus"]',
  ]);
}

async function build(name: string, lines: readonly string[]): Promise<string> {
  const file = `${name}.Dockerfile`;
  writeFileSync(join(folder, file), [`FROM ${process.env.COFFER_BASE}`, ...lines, ""].join("\n"));
  const image = `coffer-${name}:test`;
  await GenericContainer.fromDockerfile(folder, file).build(image, { deleteOnExit: false });
  return image;
}

/** Until `look` finds something; what fails meanwhile counts as not yet. */
async function eventually<T>(what: string, look: () => Promise<T | undefined>): Promise<T> {
  const deadline = Date.now() + TIMEOUT_MS;
  let reason = "";
  for (;;) {
    try {
      const found = await look();
      if (found !== undefined) return found;
    } catch (error) {
      reason = String(error);
    }
    if (Date.now() > deadline) throw new Error(`never: ${what} ${reason}\n${await lastLines()}`);
    await delay(500);
  }
}

async function lastLines(): Promise<string> {
  const ofNode = async (name: string): Promise<string> => {
    const lines = [`--- ${name}\n`];
    // The stream goes on for as long as the container runs.
    const logs = await node(name).logs({ tail: 40 });
    logs.on("data", (chunk) => lines.push(chunk));
    await delay(1000);
    logs.destroy();
    return lines.join("");
  };
  return (await Promise.all(["peer", ...NODES].map(ofNode))).join("\n");
}

test("once `up` returns, one command initializes the cluster, and the load balancer serves it", {
  skip,
}, async () => {
  const init = ["vault", "operator", "init", "-format=json", "-recovery-shares=1", "-recovery-threshold=1"];
  const made = JSON.parse(await execIn(node("node1"), init, {}));
  const api = new HttpClient({ address: `https://127.0.0.1:${apiPort}`, ca, timeoutMs: 5000 });
  root = api.with({ token: made.root_token });
  (await root.get("/v1/auth/token/lookup-self")).expect(200);
  await eventually("three voters", async () => {
    const { servers } = (await root.get("/v1/sys/storage/raft/configuration")).expect(200).data.config;
    return servers.filter(({ voter }: { voter: boolean }) => voter).length === 3 || undefined;
  });
  (await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(200, 204);
  (await root.put("/v1/secret/a", { b: "c" })).expect(204);
  assert.deepEqual((await root.get("/v1/secret/a")).expect(200).data, { b: "c" });
});

test("no container has a volume without a name, which `down` would leave behind", { skip }, async () => {
  for (const name of ["peer", ...NODES]) {
    const { Mounts } = await (await handle(name)).inspect();
    const volumes = Mounts.filter(({ Type }) => Type === "volume");
    assert.ok(volumes.length > 0);
    for (const { Name } of volumes) assert.match(Name ?? "", /^coffer-test_/);
  }
});

test("the nodes audit without further setup", { skip }, async () => {
  assert.match(await execIn(node("node1"), ["cat", "/vault/logs/audit.log"], {}), /"type":"request"/);
});

test("the leader saves a snapshot without further setup", { skip }, async () => {
  await eventually("the first snapshot", async () => {
    const status = await root.get("/v1/sys/storage/raft/snapshot-auto/status/daily");
    return status.expect(200).data.last_snapshot_url?.includes("/vault/file/snapshots/") || undefined;
  });
});

test("Prometheus sees every node, and which one leads", { skip }, async () => {
  await eventually("all targets are up", async () => {
    const up = await query('up{job="coffer"}');
    return NODES.every((node) => up[`${node}:8210`] === "1") || undefined;
  });
  await eventually("one node is active", activeNode);
});

test("the peer is scraped, audits, saves snapshots and has no condition", { skip }, async () => {
  await eventually("the peer's snapshot", async () => {
    return (await query('vault_autosnapshots_last_success_time{job="coffer-peer"} > 0'))["peer:8210"];
  });
  assert.deepEqual(await query('coffer_conditions{job="coffer-peer"}'), {});
});

test("all three and then the peer are killed: they unseal themselves once the peer is back", {
  skip,
}, async () => {
  const [peer, ...nodes] = await Promise.all(["peer", ...NODES].map(handle));
  await Promise.all([peer, ...nodes].map((each) => each?.kill()));
  await Promise.all(nodes.map((each) => each.start()));
  await eventually("they wait, sealed", async () => {
    const statuses = await Promise.all(NODES.map((name) => node(name).exec(["vault", "status"])));
    return statuses.every(({ exitCode }) => exitCode === 2) || undefined;
  });
  await peer?.start();
  await eventually("a read through the load balancer", async () => {
    return (await root.get("/v1/secret/a")).status === 200 || undefined;
  });
});

test("the leader is killed: another one serves, and Prometheus sees it", { skip }, async () => {
  const former = await eventually("one node is active", activeNode);
  await (await handle(former)).kill();
  await eventually("a write through the load balancer", async () => {
    return (await root.put("/v1/secret/b", { after: former })).isDone || undefined;
  });
  assert.deepEqual((await root.get("/v1/secret/a")).expect(200).data, { b: "c" });
  await eventually("another node is active", async () => {
    const now = await activeNode();
    return now !== undefined && now !== former ? now : undefined;
  });
  await (await handle(former)).start();
  await eventually(
    "it is back",
    async () => (await query('up{job="coffer"}'))[`${former}:8210`] === "1" || undefined,
  );
});

test("a node freezes: clients that kept their connections to it are let go within seconds", {
  skip,
}, async () => {
  const frozen = await handle(await eventually("one node is active", activeNode));
  // One a node: the load balancer takes the one with the fewest connections.
  const clients = NODES.map(() => new Agent({ keepAlive: true, maxSockets: 1, ca }));
  for (const client of clients) assert.equal(await healthOver(client), "answered");
  await frozen.pause();
  try {
    const outcomes = await Promise.all(clients.map(healthOver));
    assert.ok(outcomes.includes("closed"), outcomes.join());
    assert.ok(!outcomes.includes("silent"), outcomes.join());
  } finally {
    await frozen.unpause();
    for (const client of clients) client.destroy();
  }
});

function healthOver(agent: Agent): Promise<"answered" | "closed" | "silent"> {
  const { promise, resolve } = Promise.withResolvers<"answered" | "closed" | "silent">();
  const url = `https://localhost:${apiPort}/v1/sys/health`;
  const request = get(url, { agent, timeout: 15_000 }, (response) => {
    response.resume().once("end", () => resolve("answered"));
  });
  request.once("timeout", () => {
    resolve("silent");
    request.destroy();
  });
  request.once("error", () => resolve("closed"));
  return promise;
}

/** By instance. */
async function query(text: string): Promise<Record<string, string>> {
  const response = await prometheus.get(`/api/v1/query?query=${encodeURIComponent(text)}`);
  const { result } = response.expect(200).data as {
    result: { metric: { instance: string }; value: [number, string] }[];
  };
  return Object.fromEntries(result.map(({ metric, value }) => [metric.instance, value[1]]));
}

/** As Prometheus sees it, if it sees exactly one. */
async function activeNode(): Promise<string | undefined> {
  const active = Object.entries(await query('vault_core_active{job="coffer"}')).filter(
    ([, value]) => value === "1",
  );
  return active.length === 1 ? active[0]?.[0].split(":")[0] : undefined;
}
