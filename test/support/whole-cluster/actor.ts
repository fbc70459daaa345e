// The client of one story, with its own random source.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import type { Cluster } from "./cluster.ts";
import type { Call, Exchange } from "./exchange.ts";
import type { Node } from "./node.ts";

/** Something that users or operators do, or that happens to the cluster. */
export type Story = (actor: Actor) => Promise<void>;

/** The faults end well within this time. */
const PATIENCE_MS = 120_000;

export class Actor {
  readonly cluster: Cluster;
  readonly random: SeededRandom;
  /** Unique, and valid in paths. */
  readonly name: string;

  constructor(cluster: Cluster, name: string, random: SeededRandom) {
    this.cluster = cluster;
    this.name = name;
    this.random = random;
  }

  anyNode(): Node {
    return this.random.pick(this.cluster.nodes);
  }

  note(text: string): void {
    this.cluster.world.note(`${this.name}: ${text}`);
  }

  pause(leastMs: number, maxMs = leastMs): Promise<void> {
    return this.cluster.world.sleep(this.random.between(leastMs, maxMs));
  }

  /** Runs `work` without waiting for it. Its failure ends the run. */
  begin(work: Promise<unknown>): void {
    work.catch((error) => this.cluster.world.fail(error));
  }

  /** With the root token, unless the call has another. */
  send(call: Call, node = this.anyNode()): Promise<Exchange> {
    return this.cluster.clients.send(this.name, node, { token: this.cluster.rootToken, ...call });
  }

  /** Repeats `attempt` until the cluster gives a verdict. @throws Violation */
  async untilAnswered(attempt: () => Promise<Exchange>): Promise<Exchange> {
    const { world } = this.cluster;
    const untilMs = world.nowMs + PATIENCE_MS;
    for (let pauseMs = 100; ; pauseMs = Math.min(2 * pauseMs, 1500)) {
      const exchange = await attempt();
      if (exchange.outcome === "succeeded" || exchange.outcome === "rejected") return exchange;
      if (world.nowMs > untilMs) throw new Violation("the cluster serves again", exchange.summary);
      await this.pause(pauseMs);
    }
  }

  /** For a valid request that can be repeated. @throws Violation */
  async must(call: Call, node?: Node): Promise<Exchange> {
    return succeeded(await this.untilAnswered(() => this.send(call, node)));
  }

  put(path: string, body: object = {}): Promise<Exchange> {
    return this.must({ method: "PUT", path, body });
  }

  /** Polls. @throws Violation if `isDone` stays false */
  async until(invariant: string, what: string, isDone: () => Promise<boolean>): Promise<void> {
    const untilMs = this.cluster.world.nowMs + PATIENCE_MS;
    for (let pauseMs = 100; !(await isDone()); pauseMs = Math.min(2 * pauseMs, 1500)) {
      if (this.cluster.world.nowMs > untilMs)
        throw new Violation(invariant, `${this.name} still waits for ${what}`);
      await this.pause(pauseMs);
    }
  }

  onAllNodes<T>(work: (node: Node) => Promise<T>): Promise<T[]> {
    return Promise.all(this.cluster.nodes.map(work));
  }

  /** Does nothing while other work of that kind is in progress. */
  async alone(kind: string, work: () => Promise<void>): Promise<void> {
    const { inProgress } = this.cluster;
    if (inProgress.has(kind)) return;
    inProgress.add(kind);
    await work().finally(() => inProgress.delete(kind));
  }
}

/** @throws Violation */
export function succeeded(exchange: Exchange): Exchange {
  if (exchange.outcome !== "succeeded") throw new Violation("valid requests succeed", exchange.summary);
  return exchange;
}
