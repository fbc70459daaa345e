// One cluster over a store that goes back in time again and again, while answers are lost, nodes lead in turn, and some end. What a living
// node has applied and its writer was told must stay, on all nodes.
import assert from "node:assert/strict";
import { loseRecords } from "./lose-records.ts";
import { type Backup, SimulatedCluster, type SimulatedNode } from "./simulated-cluster.ts";

export interface GoneBack {
  readonly seed: number;
  /** `undefined`: all holds. */
  readonly broken: string | undefined;
  readonly restores: number;
  readonly confirmed: number;
}

const STEPS = 150;
/** How many of the store's last versions can return. */
const VERSIONS = 40;

/** @param say gets what happens */
export async function goBack(seed: number, say: (event: string) => void = () => {}): Promise<GoneBack> {
  const run = new Run(seed, await SimulatedCluster.of(3, seed), say);
  let broken: string | undefined;
  try {
    await run.play();
    await run.settle();
  } catch (error) {
    broken = (error as Error).message;
  }
  return { seed, broken, restores: run.restores, confirmed: run.confirmed };
}

class Run {
  restores = 0;
  readonly #seed: number;
  readonly #cluster: SimulatedCluster;
  readonly #say: (event: string) => void;
  readonly #versions: Backup[] = [];
  readonly #writes: { readonly key: string; readonly told: ReturnType<SimulatedNode["write"]> }[] = [];
  /** Confirmed writes that the witness has applied. */
  readonly #known = new Set<string>();
  /** Other nodes end, restart and pause. This one lives all the time. */
  readonly #witness: SimulatedNode;

  constructor(seed: number, cluster: SimulatedCluster, say: (event: string) => void) {
    this.#seed = seed;
    this.#cluster = cluster;
    this.#say = (event) => say(`${cluster.nowMs} ms: ${event}`);
    cluster.say = this.#say;
    this.#witness = cluster.random.pick(cluster.nodes as [SimulatedNode, ...SimulatedNode[]]);
  }

  /** In every third run. Else all nodes live, and nothing that was confirmed may be lost. */
  get #haveOthersEnd(): boolean {
    return this.#seed % 3 === 0;
  }

  get confirmed(): number {
    return this.#writes.filter(({ told }) => told.outcome?.kind === "committed").length;
  }

  async play(): Promise<void> {
    const cluster = this.#cluster;
    const { random } = cluster;
    await cluster.join();
    for (const { store } of cluster.nodes) store.isTransactional = this.#seed % 2 === 0;
    for (let step = 0; step < STEPS; step++) {
      this.#versions.push(cluster.backup());
      if (this.#versions.length > VERSIONS) this.#versions.shift();
      await this.#event(random.below(100));
      for (const leader of cluster.leaders) this.#write(leader);
      await cluster.pass(random.chance(0.05) ? random.below(3000) : random.between(5, 60));
      await this.#look();
    }
  }

  async #event(event: number): Promise<void> {
    const cluster = this.#cluster;
    const { random, nodes } = cluster;
    const node = random.pick(nodes as [SimulatedNode, ...SimulatedNode[]]);
    const id = nodes.indexOf(node) + 1;
    if (event < 6) this.#restore(random.pick(this.#versions as [Backup, ...Backup[]]));
    else if (event < 8) this.#restore(random.pick(this.#versions.slice(-3) as [Backup, ...Backup[]]));
    else if (event < 9) this.#loseLastRow();
    else if (event < 12) node.store.faults = random.below(3) / 10;
    else if (event < 14) await cluster.compact();
    else if (event < 18) cluster.leaders[0]?.node.log.transferLeadership(id);
    else if (event < 24 && this.#haveOthersEnd && node !== this.#witness) {
      if (event < 20) {
        this.#say(`node ${id} restarts`);
        await this.#start(node);
      } else {
        node.isPaused = !node.isPaused;
        this.#say(`node ${id} is ${node.isPaused ? "paused" : "running"}`);
      }
    }
  }

  #restore(backup: Backup): void {
    this.restores++;
    this.#say(`the store is as ${this.#versions.length - this.#versions.indexOf(backup)} steps ago`);
    this.#cluster.restore(backup);
  }

  #loseLastRow(): void {
    const { records } = this.#cluster;
    const rows = [...records.keys()].filter((key) => key.startsWith("log/")).sort();
    const row = rows.at(-1);
    this.#say(`the store loses ${row}`);
    if (row !== undefined) records.delete(row);
  }

  #write(leader: SimulatedNode): void {
    const key = `logical/${this.#writes.length}`;
    this.#writes.push({ key, told: leader.write(key, "x".repeat(this.#cluster.random.below(900))) });
  }

  async #start(node: SimulatedNode): Promise<void> {
    const next = await this.#cluster.restart(node);
    next.store.isTransactional = node.store.isTransactional;
  }

  /** Notes what may not be lost any more, and starts nodes again that have ended. */
  async #look(): Promise<void> {
    const { nodes } = this.#cluster;
    for (const { key, told } of this.#writes) {
      if (told.outcome?.kind !== "committed") continue;
      if (!this.#haveOthersEnd || this.#witness.state.getRaw(key)) this.#known.add(key);
    }
    for (const node of [...nodes]) {
      if (node.failures.length === 0) continue;
      const name = `node ${nodes.indexOf(node) + 1}`;
      this.#say(`${name} has ended: ${node.failures[0]}`);
      assert.ok(this.#haveOthersEnd && node !== this.#witness, `${name} has ended: ${node.failures[0]}`);
      await this.#start(node);
    }
  }

  /** All trouble ends. */
  async settle(): Promise<void> {
    const cluster = this.#cluster;
    for (const node of cluster.nodes) {
      node.isPaused = false;
      node.store.faults = 0;
    }
    this.#say("quiet");
    await this.#requireWhole("after all");
    for (const node of [...cluster.nodes]) await this.#start(node);
    this.#say("all nodes have restarted");
    await this.#requireWhole("after a restart of all nodes");
    await this.#cluster.random.pick([this.#slow, this.#damage, this.#empty]).call(this);
  }

  /** All responses of the store come late. */
  async #slow(): Promise<void> {
    const { random, nodes } = this.#cluster;
    const slowMs = random.between(500, 2000);
    this.#say(`the store answers after ${slowMs} ms`);
    for (const { store } of nodes) store.slowMs = slowMs;
    await this.#requireWhole("while the store is slow", 20 * slowMs);
  }

  /** The store loses records while no node runs, so that nobody knows what was in them. */
  async #damage(): Promise<void> {
    const cluster = this.#cluster;
    for (const node of cluster.nodes) node.end();
    const lost = loseRecords(cluster);
    this.#say(`no node runs, and the store loses ${lost.what}`);
    this.#forget((key) => lost.writes.includes(key));
    for (const node of [...cluster.nodes]) await this.#start(node);
    await this.#requireWhole("after the store has lost records");
    for (const node of [...cluster.nodes]) await this.#start(node);
    await this.#requireWhole("after one more restart of all nodes");
  }

  #forget(isLost: (key: string) => boolean): void {
    for (const { key, told } of this.#writes) {
      if (!isLost(key)) continue;
      this.#known.delete(key);
      told.outcome = undefined;
    }
  }

  /** A user deletes all while nodes write, and begins another cluster there. */
  async #empty(): Promise<void> {
    const cluster = this.#cluster;
    this.#say("the store is emptied");
    cluster.restore({ records: new Map(), state: undefined });
    for (const leader of cluster.leaders) this.#write(leader);
    await cluster.until("nodes go on over an emptied store", () =>
      cluster.nodes.every(({ failures }) => /emptied/.test(String(failures[0]))),
    );
    this.#forget(() => true);
    const former = this.#writes.map(({ key }) => key);
    for (const node of [...cluster.nodes]) await this.#start(node);
    await cluster.begin("next");
    await this.#requireWhole("in the next cluster");
    const inherited = former.filter((key) => cluster.nodes.some(({ state }) => state.getRaw(key)));
    assert.deepEqual(inherited, [], "the next cluster has writes of the former one");
    for (const node of [...cluster.nodes]) await this.#start(node);
    await this.#requireWhole("after a restart of the next cluster");
  }

  /** @param waitMs for the response to a write */
  async #requireWhole(when: string, waitMs = 1000): Promise<void> {
    const cluster = this.#cluster;
    for (let count = 0; count < 5; count++) {
      await cluster.until(`there is no leader ${when}`, () => cluster.leaders.length === 1, 40_000);
      this.#write(cluster.leaders[0] as SimulatedNode);
      await cluster.pass(waitMs);
      await this.#look();
    }
    await cluster.pass(4000);
    await this.#look();
    for (const { key, told } of this.#writes.slice(-3))
      if (told.outcome?.kind === "committed") this.#known.add(key);
    assert.equal(this.#writes.at(-1)?.told.outcome?.kind, "committed", `writes fail ${when}`);
    for (const { state } of cluster.nodes) {
      const lost = [...this.#known].filter((key) => state.getRaw(key) === undefined);
      assert.deepEqual(lost, [], `confirmed writes are lost ${when}: ${lost.join(" ")}`);
    }
    const [first, ...others] = cluster.nodes.map(({ state }) => state.entries().join());
    assert.ok(
      others.every((state) => state === first),
      `the nodes' states differ ${when}`,
    );
  }
}
