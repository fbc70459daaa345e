// The state port in virtual time: what LevelDB's threads take, and what a power loss finds half done.

import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { StagedState } from "#storage/ordered-log.ts";
import type { RestoreEntry, StatePort, StateScan } from "#storage/replicated/state/state-port.ts";
import { planOfSwitch, RestoredState } from "#storage/snapshot/restored-state.ts";
import { LAST_OWN_KEY, type StateWrite } from "#storage/state/applied-state.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { SimulatedStateStore } from "./simulated-state-store.ts";

/** Content that was pulled and verified; it survives only once it is in the place of the state. */
export interface SimulatedStaged extends StagedState {
  readonly content: ReadonlyMap<string, Uint8Array>;
}

export interface SimulatedStatePortOptions {
  readonly store: () => SimulatedStateStore;
  readonly replace: (store: SimulatedStateStore) => void;
  readonly random: SeededRandom;
  readonly slowFactor: () => number;
  /** On the consensus thread, after so much time, with a turn of its loop to follow. */
  readonly later: (delayMs: number, run: () => void | Promise<void>) => void;
  readonly onOperation: () => void;
  readonly recentIds: number;
}

const SCAN_PAGE = 24;

export class SimulatedStatePort implements StatePort {
  readonly #options: SimulatedStatePortOptions;

  constructor(options: SimulatedStatePortOptions) {
    this.#options = options;
  }

  getRaw(key: string): Uint8Array | undefined {
    return this.#options.store().getRaw(key);
  }

  write(batch: readonly StateWrite[], done: () => void): void {
    this.#later(0.02, 0.4, () => {
      this.#options.store().write(batch);
      done();
    });
  }

  flush(done: () => void): void {
    const store = this.#options.store();
    const batches = store.unflushed;
    this.#later(0.5, 20, () => {
      if (store === this.#options.store()) store.flush(batches);
      done();
    });
  }

  /** Now and then the checksums cannot tell. */
  check(done: (isSound: boolean) => void): void {
    const { random, store } = this.#options;
    const isSound = random.chance(0.5) && !store().isRotten;
    this.#later(0.5, 20, () => done(isSound));
  }

  scan(): StateScan {
    const entries = this.#options
      .store()
      .entries()
      .filter(([key]) => key > LAST_OWN_KEY);
    let at = 0;
    return {
      next: (done) => {
        this.#later(0.05, 0.5, () => {
          at += SCAN_PAGE;
          done(entries.slice(at - SCAN_PAGE, at));
        });
      },
    };
  }

  restore(entry: RestoreEntry, done: (machine: StateMachine) => void): void {
    this.#later(1, 500, async () => {
      const [old, store] = [this.#options.store(), new SimulatedStateStore()];
      const before = {
        getRaw: async (key: string) => old.getRaw(key),
        async *pagesWithout(_size: unknown, prefixes: readonly string[]) {
          for await (const page of old.rawPages(""))
            yield page.filter(([key]) => !prefixes.some((prefix) => key.startsWith(prefix)));
        },
      };
      const restored = new RestoredState(planOfSwitch(old, entry), storeOf(store));
      while (await restored.addPiece(old));
      await restored.finish(before, entry);
      this.#options.replace(store);
      done(await StateMachine.open(storeOf(store), this.#options.recentIds));
    });
  }

  install(staged: StagedState, done: (machine: StateMachine) => void): void {
    const { content } = staged as SimulatedStaged;
    this.#later(1, 10, async () => {
      const store = SimulatedStateStore.holding(content);
      this.#options.replace(store);
      done(await StateMachine.open(storeOf(store), this.#options.recentIds));
    });
  }

  #later(leastMs: number, mostMs: number, run: () => void | Promise<void>): void {
    const { random, slowFactor, later, onOperation } = this.#options;
    const ms =
      leastMs + (random.next() / 0x1_0000_0000) * (random.chance(0.9) ? (mostMs - leastMs) / 4 : mostMs);
    later(ms * slowFactor(), () => {
      onOperation();
      return run();
    });
  }
}

/** The store for those who can wait: what they ask for happens at once. */
export function storeOf(store: SimulatedStateStore) {
  return {
    getRaw: (key: string) => store.getRaw(key),
    rawPages: (prefix: string) => store.rawPages(prefix),
    write: async (batch: readonly StateWrite[]) => store.write(batch),
    flush: async () => store.flush(store.unflushed),
  };
}
