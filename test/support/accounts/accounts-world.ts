// A core with one engine that makes accounts, its counterpart, and time that passes as fast as both allow.
import assert from "node:assert/strict";
import { setImmediate, setTimeout } from "node:timers/promises";
import type { ComparedAccounts } from "#core/state/compared-accounts.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { MemoryStore } from "#test/core-harness/memory-store.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { type LeasingCore, leasingCore } from "#test/effects/leasing-core.ts";
import { Counterpart, type Faults, WELL } from "./counterpart.ts";
import type { EngineRow } from "./counterparts-of-engines.ts";
import { WebCryptoWork } from "./web-crypto-work.ts";

const SHORTEST_STEP_MS = 500;
const LONGEST_STEP_MS = 1_024_000;
/** So many turns in which nothing is asked or written mean that all wait for time. */
const QUIET_TURNS = 6;
const MAX_TURNS = 400;

interface Works {
  underWay: number;
}

async function count<T>(works: Works, work: Promise<T>): Promise<T> {
  works.underWay++;
  try {
    return await work;
  } finally {
    works.underWay--;
  }
}

/** The engine, whose work on accounts is counted while it lasts. */
function counted(engine: AnyEngine, works: Works): AnyEngine {
  const secrets = engine.secrets?.map((secret) =>
    secret.isExternal
      ? {
          ...secret,
          exists: (...of: Parameters<typeof secret.exists>) => count(works, secret.exists(...of)),
          revoke: (...of: Parameters<typeof secret.revoke>) =>
            count(works, secret.revoke(...of) as Promise<undefined>),
        }
      : secret,
  );
  return { ...engine, ...(secrets && { secrets }) };
}

export class AccountsWorld implements AsyncDisposable {
  core: TestCore;
  readonly server: Counterpart;
  readonly #restart: LeasingCore["restart"];
  readonly #signing = new WebCryptoWork();
  readonly #ended = Promise.withResolvers<void>();
  /** What clients and the leader wait for. Engines may need real time, as for signatures. */
  readonly #works: Works;

  private constructor(works: Works, { core, restart }: LeasingCore, server: Counterpart) {
    this.#works = works;
    this.core = core;
    this.#restart = restart;
    this.server = server;
    core.node.turns.onTurn(() => this.#signing.finished());
    void core.node.turns.during(this.#ended.promise);
  }

  /** @param namespace with trailing slash; "": the root */
  static async with(row: EngineRow, namespace = ""): Promise<AccountsWorld> {
    let server: Counterpart | undefined;
    const { type } = row.engine;
    const works = { underWay: 0 };
    const leasing = await leasingCore({
      engines: [counted(row.engine, works)],
      egress: () => row.egress(server as Counterpart),
      ownIdentity: { googleToken: async () => ({ value: "token", endsAtMs: undefined }) },
    });
    const { core } = leasing;
    server = new Counterpart(core.clock, row.things ?? new Map());
    const world = new AccountsWorld(works, leasing, server);
    if (namespace !== "") await world.must(core.post(`sys/namespaces/${namespace.slice(0, -1)}`));
    const config = { default_lease_ttl: "1h", max_lease_ttl: "2h" };
    const [table, mount] = row.engine.kind === "auth" ? ["auth", "auth/m"] : ["mounts", "m"];
    await world.must(core.post(`${namespace}sys/${table}/m`, { type, config }));
    for (const [path, body] of Object.entries(row.setup))
      await world.must(core.post(`${namespace}${mount}/${path}`, body as Record<string, unknown>));
    core.startLeaderTasks();
    return world;
  }

  set faults(faults: Partial<Faults>) {
    this.server.faults = { ...WELL, ...faults };
  }

  async must(response: Promise<TestResponse>): Promise<TestResponse> {
    const { status, errors, ...more } = await this.during(response);
    assert.ok(status < 300, `${status} ${errors}`);
    return { status, errors, ...more };
  }

  async during<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const response = count(this.#works, work).finally(() => {
      isDone = true;
    });
    await this.pass(600_000, () => isDone);
    return await response;
  }

  /** @returns whether `isOver` came true. Steps become longer while nobody asks anything. */
  async pass(ms: number, isOver: () => boolean = () => false): Promise<boolean> {
    const { clock } = this.core;
    const untilMs = Math.ceil(clock.monotonicMs() + ms);
    let stepMs = SHORTEST_STEP_MS;
    await this.#settled();
    while (!isOver() && clock.monotonicMs() < untilMs) {
      const { asked } = this.server;
      clock.advanceMs(Math.min(stepMs, Math.max(1, untilMs - clock.monotonicMs())));
      await this.#settled();
      const isBusy = this.#works.underWay > 0 || this.server.asked > asked;
      stepMs = isBusy ? SHORTEST_STEP_MS : Math.min(stepMs * 2, LONGEST_STEP_MS);
    }
    return isOver();
  }

  async #settled(): Promise<void> {
    const { consensus, node } = this.core;
    const applied = () => node.status.get("appliedIndex");
    for (let turn = 0, quiet = 0; quiet < QUIET_TURNS && turn < MAX_TURNS; turn++) {
      const { asked } = this.server;
      const index = applied();
      const isComputing = this.#works.underWay > 0 && this.server.waiting === 0;
      await this.#signing.finished();
      await (isComputing ? setTimeout(1) : setImmediate());
      const isQuiet = consensus.pending === 0 && this.server.asked === asked && applied() === index;
      quiet = isQuiet ? quiet + 1 : 0;
    }
  }

  /** What a comparison of leases with accounts finds. */
  async compared(): Promise<ComparedAccounts | undefined> {
    const { comparison } = this.core.thread.effectServices;
    const servers = await this.during(comparison.run(new AbortController().signal));
    return servers?.find(({ leases }) => leases > 0) ?? servers?.[0];
  }

  snapshot(): MemoryStore {
    return this.core.store.restored();
  }

  /** The cluster has the data of a snapshot again, and the other servers have not. */
  async restore(snapshot: MemoryStore): Promise<void> {
    await this.during(this.core.stopLeaderTasks());
    this.core.node.disk.store = snapshot;
    this.core = await this.#restart(this.core);
    this.core.node.turns.onTurn(() => this.#signing.finished());
    void this.core.node.turns.during(this.#ended.promise);
    this.core.startLeaderTasks();
  }

  leases(namespace = "root"): string[] {
    return this.core.store.allKeys(`lease/${namespace}/`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.during(this.core.stopLeaderTasks());
    this.#ended.resolve();
    this.#signing[Symbol.dispose]();
  }
}
