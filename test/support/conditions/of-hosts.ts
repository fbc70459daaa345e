// Conditions of disks, clocks, seals, external storage, sites and versions.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { FakedClocks } from "#test/cluster/faked-clocks.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { Postgresql } from "#test/databases/postgresql.ts";
import { Ext4Volumes } from "#test/ext4-volumes.ts";
import { checkOut } from "../../../bench/beside/commit-tree.ts";
import type { Caused, Trials } from "./trial.ts";
import { HealthyWorld, SCHEDULE, SEAL } from "./world.ts";

const MIB = 1024 ** 2;
const SLOW_WRITE_MS = 900;

/** The third node's data and the audit files have volumes of their own. */
export class HostWorld extends HealthyWorld {
  readonly data = this.parts.use(new Ext4Volumes(["node3"], 1400));
  readonly logs = this.parts.use(new Ext4Volumes(["audit"], 64));
  readonly clocks = new FakedClocks(this.folder);

  static start(): Promise<HostWorld> {
    const world = new HostWorld();
    assert.ok(world.data.areMounted && world.logs.areMounted, "these trials need the right to mount");
    return world.start({
      nodes: 3,
      folder: world.data.folder,
      configOf: (name) => world.audit(name, "main", join(world.logs.folder, "audit")),
      envOf: (name) => world.clocks.environment(name),
    });
  }

  /** A node cannot exit while its volume is frozen. */
  override [Symbol.asyncDispose](): Promise<void> {
    this.data.thaw();
    return super[Symbol.asyncDispose]();
  }
}

function fillData({ data }: HostWorld, leftBytes: number): Caused {
  data.fill(leftBytes);
  return { expected: { node: "node3" }, remedy: () => data.removeForeignFiles() };
}

export const OF_HOSTS: Trials<HostWorld> = {
  "disk-low": async (world) => fillData(world, 500 * MIB),
  "disk-full": async (world) => fillData(world, 4 * MIB),
  async "disk-stalled"({ data }) {
    data.freeze();
    // The cluster is idle, so only the probe can notice it.
    return { expected: { node: "node3" }, remedy: () => data.thaw() };
  },
  async "disk-slow"({ data, root }) {
    const write = () => writeUntilTaken(root, "/v1/cubbyhole/a", { value: "a" });
    const keep = async (): Promise<void> => {
      data.freeze();
      await Promise.all([write(), delay(SLOW_WRITE_MS).then(() => data.thaw())]);
    };
    return { expected: { node: "node3" }, keep, remedy: write };
  },
  async "member-behind"(world) {
    const { root, data } = world;
    await writeUntilTaken(root, "/v1/sys/storage/raft/autopilot/configuration", { max_trailing_logs: 5 });
    const keep = async (): Promise<void> => {
      data.fill();
      for (let count = 0; count < 5; count++) await writeUntilTaken(root, "/v1/cubbyhole/a", { count });
    };
    return { ...fillData(world, 0), keep };
  },
  async "audit-volume-low"({ logs }) {
    logs.fill(5 * MIB);
    return { expected: { subject: "main/" }, remedy: () => logs.removeForeignFiles() };
  },
  async "clock-wrong"({ clocks }) {
    clocks.set("node2", 3600);
    return { expected: { node: "node2" }, remedy: () => clocks.set("node2", 0) };
  },
  async "clocks-disagree"({ clocks }) {
    clocks.set("node2", 3600);
    clocks.set("node3", -3600);
    return { remedy: () => ["node2", "node3"].map((name) => clocks.set(name, 0)) };
  },
  // Last, because the clocks stay ahead.
  async "leader-unstable"({ cluster, clocks }) {
    return {
      async keep() {
        const leader = await cluster.leader();
        await leader.end("SIGKILL");
        await cluster.leader();
        await leader.start();
        await cluster.whole();
      },
      detectedMs: 60_000,
      remedy: () => cluster.nodes.map(({ name }) => clocks.set(name, 600)),
    };
  },
};

export class PeerWorld extends HealthyWorld {
  peer = undefined as unknown as UnsealPeer;

  static async start(): Promise<PeerWorld> {
    const world = new PeerWorld();
    world.peer = world.parts.use(await UnsealPeer.start());
    return await world.start({ nodes: 1, seal: { hcl: world.peer.seal() } });
  }
}

/** SIGHUP spares the wait for the seal's next health check. */
export const OF_SEALS: Trials<PeerWorld> = {
  async "seal-unusable"({ cluster, peer }) {
    await peer.node.end("SIGKILL");
    cluster.node(0).signal("SIGHUP");
    return { expected: { subject: "transit" }, remedy: () => peer.node.start(), lingersMs: 10_000 };
  },
  async "seal-key-replaced"({ cluster, peer, root, schedule }) {
    await peer.empty();
    cluster.node(0).signal("SIGHUP");
    await cluster.node(0).printed(/wrapped the root key with the seal's latest key/);
    return {
      async remedy() {
        (await root.put(SCHEDULE, schedule)).expect(204);
        (await root.delete("/v1/sys/seal-replaced-keys")).expect(204);
      },
    };
  },
};

export function startShamir(): Promise<HealthyWorld> {
  return new HealthyWorld().start({ nodes: 1, seal: "shamir" });
}

export const OF_SHAMIR: Trials<HealthyWorld> = {
  async "seal-migration-pending"(world) {
    const { cluster } = world;
    const node = cluster.node(0);
    node.configure(SEAL + world.audit(node.name));
    await node.restart();
    return { remedy: () => node.client.put("/v1/sys/unseal", { key: cluster.keys[0], migrate: true }) };
  },
};

export class StoreWorld extends HealthyWorld {
  database = undefined as unknown as Postgresql;

  static async start(): Promise<StoreWorld> {
    const world = new StoreWorld();
    world.database = world.parts.use(await Postgresql.start({ fsync: "on" }));
    const url = `postgres://postgres:root-pw@127.0.0.1:${world.database.port}/postgres`;
    return await world.start({
      nodes: 2,
      sharedStorage: `storage "postgresql" { connection_url = "${url}" }`,
      envOf: (name) => ({ COFFER_SERVED_CLUSTER: join(world.folder, `${name}-served`) }),
    });
  }
}

export const OF_STORES: Trials<StoreWorld> = {
  async "storage-unavailable"({ database }) {
    await database.kill();
    return { remedy: () => database.startAgain(), lingersMs: 15_000 };
  },
  async "wrong-storage"({ cluster, folder }) {
    const node = cluster.node(1);
    const record = join(folder, `${node.name}-served`);
    await node.end("SIGTERM");
    writeFileSync(record, "another-cluster\n");
    await node.start();
    const remedy = async (): Promise<void> => {
      await node.end("SIGTERM");
      rmSync(record);
      await node.start();
    };
    return { through: node, remedy };
  },
  async "cluster-not-recorded"({ cluster, folder }) {
    const node = cluster.node(1);
    const record = join(folder, `${node.name}-served`);
    rmSync(record);
    // Unlike a missing permission, this also stops root.
    mkdirSync(`${record}.new`);
    await node.restart();
    return { remedy: () => rmSync(`${record}.new`, { recursive: true }), lingersMs: 60_000 };
  },
  async "storage-not-durable"({ database, cluster }) {
    const restartWith = async (setting: string): Promise<void> => {
      await database.query(`ALTER TABLE vault_kv_store SET ${setting}`);
      await cluster.node(1).restart();
    };
    await restartWith("UNLOGGED");
    return { remedy: () => restartWith("LOGGED") };
  },
};

export function startSites(): Promise<HealthyWorld> {
  return new HealthyWorld().start({ nodes: 2, voters: 1, storageOf: (name) => `site = "of-${name}"` });
}

export const OF_SITES: Trials<HealthyWorld> = {
  async "failover-halted"(world) {
    const node = world.cluster.node(1);
    await node.printed(/stored the root key for this site/);
    await node.end("SIGTERM");
    // What a failover leaves behind if it is interrupted.
    const path = join(node.dataDirectory, "node.json");
    const record = JSON.parse(readFileSync(path, "utf8"));
    writeFileSync(path, JSON.stringify({ ...record, format: 3, halt: { kind: "pledged", pledge: "p" } }));
    await node.start();
    return {
      expected: { node: node.name },
      remedy: async () => (await world.cluster.root(node).delete("/v1/sys/site/take-over")).expect(204),
    };
  },
};

/** The oldest release that may be a member. */
export const OLDEST_RELEASE = "eb205ed";

export class VersionWorld extends HealthyWorld {
  readonly released = checkOut(OLDEST_RELEASE, join(this.folder, "released"));

  static start(): Promise<VersionWorld> {
    return new VersionWorld().start({ nodes: 3 });
  }
}

async function rollBackOne({ cluster, released }: VersionWorld): Promise<Caused> {
  const [node = cluster.node(2)] = await cluster.followers();
  const { launcher } = node;
  node.launcher = released;
  await node.restart();
  await cluster.whole();
  node.launcher = launcher;
  return {
    through: await cluster.leader(),
    async remedy() {
      assert.doesNotMatch(node.output, /\[ERROR\]/);
      await node.restart();
    },
  };
}

export const OF_VERSIONS: Trials<VersionWorld> = {
  "versions-differ": rollBackOne,
};
