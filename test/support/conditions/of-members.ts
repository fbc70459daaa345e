// Conditions of three nodes that need no other program.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Gate } from "#apps/chaos/local/network/gate.ts";
import { Link } from "#apps/chaos/local/network/link.ts";
import { NodeNetwork } from "#apps/chaos/local/network/node-network.ts";
import { TURN_MS } from "#apps/server/fallback/restart-turn.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { damagedStateDirectory, stateDirectory } from "#storage/disk/state-directory.ts";
import { tablesOf } from "#storage/level/live-tables.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { PlantedCrashes } from "#test/crashes/planted-crashes.ts";
import { until } from "#test/until.ts";
import type { Caused, Trials } from "./trial.ts";
import { HealthyWorld, SEAL } from "./world.ts";

const AUDIT_RECOVERY_MS = 60_000;
const PROMOTION_MS = 15_000;
const REMOVE_PEER = "/v1/sys/storage/raft/remove-peer";

export function startMembers(): Promise<HealthyWorld> {
  const world = new HealthyWorld();
  const key = join(world.folder, "key");
  writeFileSync(key, "a key that signs the saved configuration");
  return world.start({
    nodes: 3,
    envOf: (name) => ({
      COFFER_SAVED_CONFIG: join(world.folder, `${name}.saved`),
      COFFER_SAVED_CONFIG_KEY_FILE: key,
    }),
  });
}

async function aStandby({ cluster }: HealthyWorld): Promise<{ node: ClusterNode; through: ClusterNode }> {
  const [node = cluster.node(1), through = cluster.node(2)] = await cluster.followers();
  return { node, through };
}

async function loseQuorum({ cluster }: HealthyWorld): Promise<Caused> {
  const others = cluster.nodes.slice(1);
  await Promise.all(others.map((node) => node.end("SIGKILL")));
  return { expected: { node: "node1" }, remedy: () => Promise.all(others.map((node) => node.start())) };
}

/** Makes the folder of an audit file disappear, as an unmounted volume does. */
function breakAudit(world: HealthyWorld, node: ClusterNode, device: string): () => void {
  const folder = join(world.folder, `${node.name}-${device}`);
  rmSync(folder, { recursive: true });
  writeFileSync(folder, "");
  node.signal("SIGHUP");
  return () => {
    rmSync(folder);
    world.audit(node.name, device);
  };
}

function configureAll(world: HealthyWorld, configOf: (name: string) => string): void {
  for (const node of world.cluster.nodes) world.reload(node, SEAL + configOf(node.name));
}

export const OF_MEMBERS: Trials<HealthyWorld> = {
  async "member-missing"(world) {
    const { node, through } = await aStandby(world);
    await node.end("SIGKILL");
    return { through, expected: { node: node.name }, remedy: () => node.start() };
  },
  async sealed(world) {
    const { node, through } = await aStandby(world);
    (await world.cluster.root(node).put("/v1/sys/seal")).expect(204);
    return { through, expected: { node: node.name }, remedy: () => node.restart() };
  },
  "no-leader": loseQuorum,
  async "saved-configuration"(world) {
    const { node, through } = await aStandby(world);
    node.configure(`${SEAL}${world.audit(node.name)}default_lease_ttl = "1 day"`);
    await node.restart();
    const remedy = (): void => world.reload(node, SEAL + world.audit(node.name));
    return { through, expected: { node: node.name }, remedy };
  },
  async "configuration-not-applied"(world) {
    const { node, through } = await aStandby(world);
    // A pod that restarted during an upgrade, which was then rolled back.
    node.configure(`${SEAL}${world.audit(node.name)}default_lease_ttl = "2h"`);
    await node.restart();
    node.configure(SEAL + world.audit(node.name));
    return { through, expected: { node: node.name }, detectedMs: TURN_MS, remedy: () => node.restart() };
  },
  async "audit-blocked"(world) {
    const { node } = await aStandby(world);
    return { through: node, remedy: breakAudit(world, node, "main"), lingersMs: AUDIT_RECOVERY_MS };
  },
  async "audit-device-failing"(world) {
    const { node, through } = await aStandby(world);
    configureAll(world, (name) => world.audit(name) + world.audit(name, "second"));
    await until("the second device", async () => (await world.root.get("/v1/sys/audit")).data["second/"]);
    const remedy = breakAudit(world, node, "second");
    return {
      through,
      expected: { node: node.name, subject: "second/" },
      remedy,
      lingersMs: AUDIT_RECOVERY_MS,
    };
  },
  async "audit-device-missing"(world) {
    const { node, through } = await aStandby(world);
    const both = (name: string): string => world.audit(name) + world.audit(name, "third");
    configureAll(world, (name) => (name === node.name ? world.audit(name) : both(name)));
    return { through, expected: { node: node.name }, remedy: () => configureAll(world, both) };
  },
  async "no-audit"(world) {
    configureAll(world, () => "");
    for (const path of Object.keys((await world.root.get("/v1/sys/audit")).data))
      await until(
        `${path} is disabled`,
        async () => (await world.root.delete(`/v1/sys/audit/${path}`)).status === 204,
      );
    return { remedy: () => configureAll(world, (name) => world.audit(name)) };
  },
  async "state-repaired"(world) {
    const { node, through } = await aStandby(world);
    await node.end("SIGTERM");
    writeFileSync(join(stateDirectory(node.dataDirectory), "CURRENT"), "garbage");
    await node.start();
    const remedy = (): void => rmSync(damagedStateDirectory(node.dataDirectory), { recursive: true });
    return { through, expected: { node: node.name }, remedy };
  },
  async "state-damaged"(world) {
    const [node, others] = [world.cluster.node(0), world.cluster.nodes.slice(1)];
    // A restart moves the newest writes into tables.
    await node.restart();
    await world.cluster.whole();
    await Promise.all(others.map((other) => other.end("SIGKILL")));
    for (const { path } of tablesOf(new NodeDisk(), stateDirectory(node.dataDirectory)).tables)
      writeFileSync(path, Buffer.alloc(64, 1), { flag: "r+" });
    await until("the node to find the damage", () => /state is damaged/.test(node.output), 120_000);
    return {
      async remedy() {
        await Promise.all(others.map((other) => other.start()));
        await until("the repair", () => {
          rmSync(damagedStateDirectory(node.dataDirectory), { recursive: true });
          return true;
        });
      },
    };
  },
  async "unverified-reads"(world) {
    const { node, through } = await aStandby(world);
    const withoutBinding = `export COFFER_TRIAL=1 NODE_OPTIONS=--import=${import.meta.resolve("#test/emulate-macos.ts")}`;
    return { through, expected: { node: node.name }, remedy: await world.restartAfter(node, withoutBinding) };
  },
  async overloaded(world) {
    const { node, through } = await aStandby(world);
    await world.restartAfter(node, "ulimit -n 256");
    await world.cluster.whole();
    const clients = new AbortController();
    const options = { headers: { "X-Vault-Token": world.cluster.rootToken }, signal: clients.signal };
    const streams: unknown[] = [];
    for (let count = 0; count < 150; count++)
      streams.push(fetch(`${node.address}/v1/sys/monitor?log_level=error`, options).catch(() => {}));
    return {
      through,
      expected: { node: node.name },
      remedy: () => clients.abort(streams),
      lingersMs: 30_000,
    };
  },
  async "quorum-at-risk"(world) {
    const { cluster } = world;
    const { node, through } = await aStandby(world);
    await node.end("SIGKILL");
    await writeUntilTaken(cluster.root(through), REMOVE_PEER, { server_id: node.name });
    return {
      through,
      expected: { subject: "", action: "add-node" },
      async remedy() {
        node.loseDisk();
        await node.start();
      },
      lingersMs: PROMOTION_MS,
    };
  },
};

export function startWithStaleReads(): Promise<HealthyWorld> {
  return new HealthyWorld().start({ nodes: 3, config: 'stale_reads = "1h"' });
}

export const OF_MEMBERSHIP: Trials<HealthyWorld> = {
  "stale-reads": loseQuorum,
  async removed({ cluster }) {
    const [node = cluster.node(2)] = await cluster.followers();
    const leader = cluster.root(await cluster.leader());
    (await leader.put(REMOVE_PEER, { server_id: node.name })).expect(204);
    return {
      through: node,
      async remedy() {
        await node.end("SIGTERM");
        node.loseDisk();
        await node.start();
      },
      lingersMs: PROMOTION_MS,
    };
  },
  async uninitialized(world) {
    const node = await world.cluster.add({ storage: "" });
    node.configure(SEAL + world.audit(node.name));
    await node.start();
    const leader_api_addr = world.cluster.node(0).address;
    return { through: node, remedy: () => node.client.put("/v1/sys/storage/raft/join", { leader_api_addr }) };
  },
};

/** The third node's cluster ports can be closed one by one. */
class PortNetwork extends NodeNetwork {
  gates: readonly Gate[] = [];

  override admit(name: string, port: number): number {
    if (name !== "node3") return port;
    const linksOf = async () => [new Link(), new Link()] as const;
    this.gates = [0, 1].map((up) => new Gate({ port: port + 2 + up, targetPort: port + up, linksOf }));
    for (const gate of this.gates) gate.open();
    return port + 2;
  }

  override [Symbol.dispose](): void {
    super[Symbol.dispose]();
    for (const gate of this.gates) gate.close();
  }
}

export class PortWorld extends HealthyWorld {
  readonly network = this.parts.use(new PortNetwork());

  static start(): Promise<PortWorld> {
    const world = new PortWorld();
    return world.start({ nodes: 3, network: world.network });
  }
}

export const OF_PORTS: Trials<PortWorld> = {
  async "forwarding-blocked"({ cluster, network }) {
    const [, forwarding] = network.gates;
    forwarding?.reject();
    await cluster.node(2).restart();
    return { expected: { node: "node3" }, remedy: () => forwarding?.open() };
  },
  async joining({ cluster, network, root }) {
    const [node, [raft]] = [cluster.node(2), network.gates];
    await node.end("SIGKILL");
    await writeUntilTaken(root, REMOVE_PEER, { server_id: node.name });
    node.loseDisk();
    raft?.reject();
    await node.start();
    return { through: node, remedy: () => raft?.open(), lingersMs: PROMOTION_MS };
  },
};

const JOB_STEP = { after: "async #advance(key, transaction) {" };
const REPORT = { after: "async read(scope) {", when: 'process.env.PLANTED_CRASHES_NODE === "node3"' };

export class CrashWorld extends HealthyWorld {
  readonly crashes = this.parts.use(new PlantedCrashes([JOB_STEP, REPORT]));

  static start(): Promise<CrashWorld> {
    const world = new CrashWorld();
    return world.start({ nodes: 3, envOf: world.crashes.envOf });
  }
}

export const OF_CRASHES: Trials<CrashWorld> = {
  async "work-set-aside"(world) {
    const { cluster, crashes } = world;
    const [leader, { through }] = [await cluster.leader(), await aStandby(world)];
    crashes.arm(JOB_STEP, "throw");
    await cluster.root(through).put("/v1/auth/token/tidy", {});
    await until("the leader has exited", () => !leader.isRunning);
    crashes.disarm();
    return { through, remedy: () => leader.start() };
  },
  async "node-unchecked"({ cluster, crashes }) {
    crashes.arm(REPORT, "hang");
    return {
      expected: { node: "node3" },
      async remedy() {
        crashes.disarm();
        await cluster.node(2).end("SIGKILL");
        await cluster.node(2).start();
      },
    };
  },
};
