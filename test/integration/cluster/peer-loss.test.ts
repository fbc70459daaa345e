// Every accident of a three-node peer, with a three-node cluster running and stopped. The cells share both
// clusters, and each ends with a restart that unseals all nodes.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { startCluster, type TestCluster, unseal } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { sectionCommands } from "#test/tour/section-commands.ts";
import { until } from "#test/until.ts";

const BIN = join(import.meta.dirname, "../../../bin");
const REPLACED = "/v1/sys/seal-replaced-keys";
const SECRET = "/v1/secret/kept";
const SCHEDULES = "/v1/sys/storage/raft/snapshot-auto";

// If the setup fails, no `after` hook runs.
await using starting = new AsyncDisposableStack();
const peer = starting.use(await UnsealPeer.start(3));
const cluster = starting.use(await startCluster({ nodes: 3, seal: { hcl: peer.seal() } }));
const root = cluster.root(cluster.node(0));
const peerToken = peer.cluster.rootToken;
(await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(204);
(await root.put(SECRET, { value: "kept" })).expect(204);
const storage = {
  storage_type: "local",
  path_prefix: join(cluster.folder, "snapshots"),
  local_max_space: 1e9,
};
(await root.put(`${SCHEDULES}/config/daily`, { interval: "24h", retain: 9, ...storage })).expect(200, 204);
await until("the first snapshot", newestSnapshot);
await runSection(peer.cluster, "Back up the peer");
const started = starting.move();
after(() => started.disposeAsync());

async function runSection(target: TestCluster, title: string): Promise<true> {
  const env = {
    ...process.env,
    PATH: `${BIN}:${process.env.PATH}`,
    VAULT_ADDR: target.node(0).address,
    VAULT_TOKEN: target.rootToken,
  };
  await promisify(execFile)("sh", ["-ec", sectionCommands("concepts/seal.md", title)], {
    env,
    cwd: target.folder,
  });
  return true;
}

async function newestSnapshot(): Promise<string | undefined> {
  return (await root.get(`${SCHEDULES}/status/daily`)).expect(200).data.last_snapshot_url || undefined;
}

async function stop({ nodes }: TestCluster): Promise<void> {
  await Promise.all(nodes.map((node) => node.end("SIGKILL")));
}

async function start({ nodes }: TestCluster): Promise<void> {
  await Promise.all(nodes.filter((node) => !node.isRunning).map((node) => node.start()));
}

async function sealAll(target: TestCluster): Promise<void> {
  for (const node of [...(await target.followers()), await target.leader()])
    (await target.root(node).put("/v1/sys/seal")).expect(204);
}

async function restorePeer(): Promise<void> {
  await runSection(peer.cluster, "Restore the peer");
  peer.cluster.rootToken = peerToken;
  await peer.cluster.whole();
}

/** SIGHUP spares the wait for the next health check. */
async function logsAfter(accident: () => Promise<unknown>, pattern: RegExp): Promise<void> {
  const lengths = cluster.nodes.map(({ output }) => output.length);
  await accident();
  for (const node of cluster.running) node.signal("SIGHUP");
  const isLogged = () => cluster.nodes.some(({ output }, at) => pattern.test(output.slice(lengths[at])));
  await until(`${pattern}`, isLogged, 120_000);
}

/** A node logs an outage once, so it must have noticed the end of the previous one. */
async function noticeRecovery(lengths: readonly number[]): Promise<void> {
  for (const node of cluster.running) node.signal("SIGHUP");
  const hasRecovered = (log: string) =>
    log.lastIndexOf("the seal is not available") <= log.lastIndexOf("the seal is available again");
  await until("the end of the outage", () =>
    cluster.nodes.every(({ output }, at) => hasRecovered(output.slice(lengths[at]))),
  );
}

async function findings(): Promise<string> {
  (await root.put("/v1/sys/verification")).expect(200);
  return until("all reports", async () => {
    const { data } = await root.get("/v1/sys/verification");
    return data.waiting_for.length === 0 ? JSON.stringify(data.findings) : undefined;
  });
}

async function serves(): Promise<void> {
  await cluster.whole();
  assert.equal((await root.get(SECRET)).expect(200).data.value, "kept");
}

async function retire(): Promise<void> {
  await until("the retirement", () => runSection(cluster, "If the seal's key is replaced"), 120_000);
}

const REWRAPPED = /wrapped the root key with the seal's latest key/;
const UNAVAILABLE = /make sure that the peer is running, reachable and unsealed/;

type State = "running" | "stopped";

interface Accident {
  readonly prepare?: () => Promise<unknown>;
  readonly happen: () => Promise<unknown>;
  /** What a running cluster logs. */
  readonly noticed?: RegExp;
  /** In these states, the nodes stay sealed after their next start, and log the remedy. */
  readonly remedy?: { readonly when: readonly State[]; readonly named: RegExp; apply(): Promise<unknown> };
  readonly finish?: (state: State) => Promise<unknown>;
}

const ACCIDENTS: Readonly<Record<string, Accident>> = {
  down: {
    happen: () => stop(peer.cluster),
    noticed: UNAVAILABLE,
    remedy: { when: ["running", "stopped"], named: UNAVAILABLE, apply: () => start(peer.cluster) },
  },
  sealed: {
    happen: () => sealAll(peer.cluster),
    noticed: UNAVAILABLE,
    remedy: {
      when: ["running", "stopped"],
      named: UNAVAILABLE,
      apply: () => Promise.all(peer.cluster.nodes.map((node) => unseal(peer.cluster, node))),
    },
  },
  "failed over": {
    prepare: () =>
      until("the first address leads", async () => {
        if ((await peer.cluster.leader()) === peer.node) return true;
        await peer.root.put("/v1/sys/step-down", { server_id: peer.node.name });
        return false;
      }),
    happen: () => peer.node.end("SIGKILL"),
    finish: () => start(peer.cluster),
  },
  "silent at its first address": {
    happen: async () => peer.node.signal("SIGSTOP"),
    finish: async () => peer.node.signal("SIGCONT"),
  },
  emptied: {
    happen: () => peer.empty(),
    noticed: REWRAPPED,
    remedy: { when: ["stopped"], named: /restore it from a backup of the peer/, apply: restorePeer },
    finish: async (state) => state === "running" && logsAfter(restorePeer, REWRAPPED).then(retire),
  },
  restored: {
    prepare: () => logsAfter(() => peer.empty(), REWRAPPED),
    happen: restorePeer,
    noticed: REWRAPPED,
    finish: retire,
  },
  rotated: {
    happen: () => peer.rotateKey(),
    noticed: REWRAPPED,
    finish: () => runSection(peer.cluster, "Back up the peer"),
  },
};

for (const [name, { prepare, happen, noticed, remedy, finish }] of Object.entries(ACCIDENTS)) {
  for (const state of ["stopped", "running"] as const) {
    test(`the peer is ${name} while the cluster is ${state}`, async () => {
      await prepare?.();
      if (state === "running") {
        await (noticed ? logsAfter(happen, noticed) : happen());
        await serves();
      }
      await stop(cluster);
      if (state === "stopped") await happen();
      const lengths = cluster.nodes.map(({ output }) => output.length);
      await start(cluster);
      if (remedy?.when.includes(state)) {
        for (const node of cluster.nodes) {
          await node.printed(remedy.named);
          assert.equal((await node.client.get("/v1/sys/seal-status")).json.sealed, true);
        }
        await remedy.apply();
      }
      await serves();
      if (remedy?.named === UNAVAILABLE && state === "stopped") await noticeRecovery(lengths);
      await finish?.(state);
      await peer.cluster.whole();
      assert.deepEqual((await root.get(REPLACED)).expect(200).data.seals, []);
    });
  }
}

test("verify fails if the seal cannot decrypt the newest snapshot, and the seal stays healthy", async () => {
  await logsAfter(() => peer.rotateKey(), REWRAPPED);
  await peer.forgetOldVersions();
  assert.match(await findings(), /the current seal cannot decrypt the newest snapshot/);
  assert.doesNotMatch(await findings(), /does not work/);
});

test("a replaced key is reported, runs the schedules and blocks root key rotation until it is retired", async () => {
  const metrics = async () =>
    (await cluster.root(await cluster.leader()).get("/v1/sys/metrics?format=prometheus")).text;
  const before = await newestSnapshot();
  await logsAfter(() => peer.empty(), REWRAPPED);
  await until("a new snapshot", async () => (await newestSnapshot()) !== before);
  const found = await findings();
  assert.match(found, /its key was replaced/);
  assert.doesNotMatch(found, /newest snapshot/);
  assert.match(await metrics(), /^coffer_seal_key_replaced\S* 1$/m);
  assert.match((await root.put("/v1/sys/rotate/root")).expect(400).text, /retire it first/);
  await retire();
  assert.doesNotMatch(await findings(), /replaced/);
  (await root.put("/v1/sys/rotate/root")).expect(200, 204);
});
