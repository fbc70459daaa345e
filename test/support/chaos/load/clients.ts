// Clients at work: each does one thing after the other through a node of its own, and never sends anything twice.
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { SeededRandom } from "#test/simulated-disk/seeded-random.ts";
import type { RunHistory } from "../history/run-history.ts";
import { responseOf, type Told } from "./response-of.ts";
import type { Effect, Load, Step } from "./step.ts";

export interface ClientsOptions {
  readonly nodes: readonly Pick<ClusterNode, "name" | "address">[];
  readonly rootToken: string;
  readonly loads: readonly Load[];
  readonly history: RunHistory;
  readonly clients: number;
  readonly seed: number;
}

/** Longer than any election, shorter than the longest pause of a node. */
const TIMEOUT_MS = 10_000;
/** Between two requests: the machine is not to be busy with clients alone. */
const MAX_THINKING_MS = 25;

export class Clients {
  readonly #options: ClientsOptions;
  readonly #connections: readonly HttpClient[];
  readonly #done: Promise<unknown>;
  #isOn = true;
  /** Answers that no correct server gives. */
  readonly problems: string[] = [];

  constructor(options: ClientsOptions) {
    this.#options = options;
    this.#connections = options.nodes.map(
      ({ address }) => new HttpClient({ address, timeoutMs: TIMEOUT_MS, sockets: options.clients }),
    );
    this.#done = Promise.all(Array.from({ length: options.clients }, (_, client) => this.#run(client)));
  }

  /** Resolves when every client knows what it will ever know. */
  async end(): Promise<void> {
    this.#isOn = false;
    await this.#done;
    for (const connection of this.#connections) connection[Symbol.dispose]();
  }

  async #run(client: number): Promise<void> {
    const random = new SeededRandom(this.#options.seed * 1000 + client);
    while (this.#isOn) {
      await this.#perform(client, this.#draw(random).next(client, random));
      await delay(random.below(MAX_THINKING_MS));
    }
  }

  #draw(random: SeededRandom): Load {
    const { loads } = this.#options;
    let left = random.below(loads.reduce((sum, { weight }) => sum + weight, 0));
    const chosen = loads.find(({ weight }) => {
      left -= weight;
      return left < 0;
    });
    return chosen as Load;
  }

  async #perform(client: number, step: Step): Promise<void> {
    const { history, rootToken, nodes } = this.#options;
    // One that does not answer holds up its own clients alone.
    const at = client % nodes.length;
    const begunAt = history.next();
    const atMs = history.nowMs;
    const headers = { "X-Vault-Token": step.token ?? rootToken };
    const told = await responseOf(this.#connections[at] as HttpClient, { ...step.call, headers });
    const endedAt = history.next();
    const { name } = step;
    const node = nodes[at]?.name ?? "";
    const { effect, problem } = settle(step, told);
    if (problem !== undefined) this.problems.push(`${name} through ${node} at ${atMs} ms: ${problem}`);
    const { outcome, status, reason } = told;
    const operation = effect && {
      ...effect,
      client,
      begunAt,
      endedAt: outcome === "answered" ? endedAt : Number.POSITIVE_INFINITY,
    };
    const tookMs = history.nowMs - atMs;
    history.add({ client, name, node, atMs, tookMs, begunAt, endedAt, outcome, status, reason, operation });
  }
}

/** The server's effect on a register, as far as the client can know it. */
function settle(step: Step, told: Told): { effect?: Effect | undefined; problem?: string } {
  try {
    const effect = step.settle(told);
    if (told.outcome === "unexpected")
      return { effect: step.intendedEffect, problem: `${told.status} ${told.reason}` };
    return { effect: told.outcome === "unknown" ? step.intendedEffect : effect };
  } catch (error) {
    return { effect: step.intendedEffect, problem: (error as Error).message };
  }
}
