// A cluster whose two sites are far from each other is used at both while one is lost: killed first, and cut off later, when it goes on
// answering. What clients were told on each side of a failover must be linearizable, and what was lost must be listed.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startNodes, type TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";
import type { Weather } from "./addresses.ts";
import { INCIDENTS, type Incident } from "./incidents.ts";
import { SideOfFailover } from "./side-of-failover.ts";
import { unlisted, writeSteadily } from "./steady-writes.ts";
import { TwoPlaces } from "./two-places.ts";

export interface SitesOptions {
  /** Of work before and after each loss. */
  readonly seconds: number;
  readonly weather: Weather;
  readonly seed: number;
  /** During the last partition. */
  readonly incidents: readonly Incident[];
  /** By the role in which a site starts: its program, if not this checkout's. */
  readonly launchers?: { readonly primary?: string; readonly secondary?: string };
  /** Empty, for the nodes' data. */
  readonly folder: string;
  readonly say: (line: string) => void;
}

type Site = "geneva" | "zurich";
const SITE_OF: Readonly<Record<string, Site>> = {
  node1: "geneva",
  node2: "geneva",
  node3: "zurich",
  node4: "zurich",
};

/** @returns what is wrong */
export async function runSites(options: SitesOptions): Promise<readonly string[]> {
  using places = await TwoPlaces.make(options.weather);
  const [geneva, zurich] = places.places;
  await using cluster = await startNodes({
    nodes: Object.keys(SITE_OF).length,
    folder: options.folder,
    storageOf: (name) => `site = "${SITE_OF[name]}"`,
    launcherOf: (name) => options.launchers?.[SITE_OF[name] === "geneva" ? "primary" : "secondary"],
    placeOf: (name) => (SITE_OF[name] === "geneva" ? geneva : zurich),
  });
  const made = await cluster
    .node(0)
    .client.put("/v1/sys/init", { recovery_shares: 1, recovery_threshold: 1 });
  cluster.rootToken = made.expect(200).json.root_token;
  cluster.keys = made.json.recovery_keys_base64;
  const run = new SitesRun(options, cluster, places);
  try {
    await run.killed("geneva", "zurich");
    await run.cutOff("zurich", "geneva");
    await run.troubled("geneva", "zurich");
    return run.problems;
  } catch (error) {
    const { message, cause } = error as Error;
    return [...run.problems, cause instanceof Error ? `${message}: ${cause.message}` : message];
  } finally {
    writeFileSync(join(options.folder, "nodes.log"), cluster.output, { mode: 0o600 });
  }
}

class SitesRun {
  readonly problems: string[] = [];
  readonly #options: SitesOptions;
  readonly #cluster: TestCluster;
  readonly #places: TwoPlaces;

  constructor(options: SitesOptions, cluster: TestCluster, places: TwoPlaces) {
    this.#options = options;
    this.#cluster = cluster;
    this.#places = places;
  }

  /** All nodes of `lost` end at the same moment, and come back later. */
  async killed(lost: Site, left: Site): Promise<void> {
    await this.#settled(lost);
    await writeUntilTaken(this.#cluster.root(await this.#cluster.leader()), "/v1/sys/mounts/kv", {
      type: "kv",
    });
    const before = await this.#work("before the kill", this.#cluster.nodes);
    await this.#pass();
    await Promise.all(this.#of(lost).map((node) => node.end("SIGKILL")));
    this.problems.push(...(await before.end()));
    await this.#failover(left);
    const after = await this.#work("after the kill", this.#of(left));
    await this.#pass();
    await Promise.all(this.#of(lost).map((node) => node.start()));
    await this.#settled(left);
    this.problems.push(...(await after.end()), ...(await after.stored()));
  }

  /** `lost` goes on without knowing of the failover, until the link is repaired. */
  async cutOff(lost: Site, left: Site): Promise<void> {
    const before = await this.#work("at the site that is cut off", this.#of(lost));
    const near = await this.#work("at the other site before the cut", this.#of(left));
    await this.#pass();
    await this.#places.cut();
    const writing = writeSteadily(this.#cluster.root(await this.#leaderAt(lost)), "cut-off");
    this.problems.push(...(await near.end()));
    await this.#failover(left);
    const after = await this.#work("after the take-over", this.#of(left));
    await this.#pass();
    const ended = before.end();
    await this.#places.heal();
    this.problems.push(...(await ended));
    await this.#follows(lost, left);
    const taken = await writing.end();
    const client = this.#cluster.root(this.#of(left)[0] as ClusterNode);
    const replaced = this.#of(lost).map((node) => this.#cluster.root(node));
    const found = await unlisted(taken, client, replaced);
    this.#options.say(
      `${taken.length} writes answered at ${lost} without a link, ${found.lost} of them lost and listed`,
    );
    if (found.lost === 0) this.problems.push(`${lost} did not go on without a link`);
    this.problems.push(
      ...found.unlisted.map((path) => `${path} was answered, and is neither there nor listed`),
    );
    this.problems.push(...(await after.end()), ...(await after.stored()));
  }

  /** Keys, members and data change at `lost` while it is cut off. `left` must be the only primary afterward. */
  async troubled(lost: Site, left: Site): Promise<void> {
    const { incidents, say } = this.#options;
    await this.#settled(lost);
    const primary = this.#cluster.root(await this.#leaderAt(lost));
    const snapshot = (await primary.get("/v1/sys/storage/raft/snapshot")).expect(200).bytes;
    await this.#follows(left, lost);
    await this.#places.cut();
    say(`during the partition: ${incidents.join(", ")}`);
    const partition = { cluster: this.#cluster, primary, secondaries: this.#of(left), snapshot };
    for (const incident of incidents) await INCIDENTS[incident](partition);
    const path = "kv/after-incidents";
    await writeUntilTaken(primary, `/v1/${path}`, { site: lost });
    await this.#failover(left);
    await this.#places.heal();
    try {
      await this.#follows(lost, left);
    } catch (error) {
      const health = this.#cluster.nodes.map(async ({ name, client }) => {
        return `${name} (${SITE_OF[name]}) ${(await client.get("/v1/sys/health")).status}`;
      });
      throw new Error(
        `${left} is not the only primary: health is ${(await Promise.all(health)).join(", ")}`,
        { cause: error },
      );
    }
    const replaced = this.#of(lost).map((node) => this.#cluster.root(node));
    const found = await unlisted([path], this.#cluster.root(await this.#leaderAt(left)), replaced);
    if (found.lost !== 1 || found.unlisted.length > 0) this.problems.push(`${path} is not listed as lost`);
    await this.#settled(left);
  }

  async #failover(site: Site): Promise<void> {
    const [asked] = this.#of(site);
    const client = this.#cluster.root(asked as ClusterNode);
    const fromMs = performance.now();
    const sinceMs = (): number => Math.round(performance.now() - fromMs);
    await until(`${site} takes over`, async () => {
      const response = await client.put("/v1/sys/site/take-over", {});
      if (response.status !== 200) throw new Error(response.text);
      return true;
    });
    const takenMs = sinceMs();
    await writeUntilTaken(client, "/v1/kv/after", { site });
    this.#options.say(`${site} took over after ${takenMs} ms, and wrote after ${sinceMs()} ms`);
  }

  #work(name: string, nodes: readonly ClusterNode[]): Promise<SideOfFailover> {
    const { seed, say } = this.#options;
    return SideOfFailover.start({ name, nodes, rootToken: this.#cluster.rootToken, seed, say });
  }

  /** The nodes of `site` have what `leader` wrote after its failover. */
  async #follows(site: Site, leader: Site): Promise<void> {
    for (const node of this.#of(site)) {
      await until(`${node.name} follows ${leader}`, async () => {
        const response = await this.#cluster.root(node).get("/v1/kv/after");
        return response.status === 200 && response.data.site === leader;
      });
    }
  }

  /** `site` has all votes and leads, and the other one follows. */
  async #settled(site: Site): Promise<void> {
    await until(`${site} votes and leads`, async () => {
      const servers = await this.#cluster.servers(await this.#leaderAt(site));
      const isRight = servers.every((server) => server.voter === (server.site === site));
      return (servers.length === this.#cluster.nodes.length && isRight) || undefined;
    });
  }

  #leaderAt(site: Site): Promise<ClusterNode> {
    return until(`a leader at ${site}`, async () => {
      const leaders = await Promise.all(
        this.#of(site).map(async (node) =>
          (await node.client.get("/v1/sys/leader")).json.is_self === true ? node : undefined,
        ),
      );
      return leaders.find((node) => node !== undefined);
    });
  }

  #of(site: Site): ClusterNode[] {
    return this.#cluster.nodes.filter(({ name }) => SITE_OF[name] === site);
  }

  #pass(): Promise<void> {
    return delay(this.#options.seconds * 1000);
  }
}
