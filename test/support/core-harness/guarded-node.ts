// A node that was initialized under a seal far away, and is sealed: for tests of those who look after the seal. Time is
// the test's.
import { initialize } from "#core/sealing/initialize.ts";
import { SealManager } from "#core/sealing/seal-manager.ts";
import { SealMigration } from "#core/sealing/seal-migration.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import type { Seal } from "#seals/seal.ts";
import type { Outcome } from "#storage/consensus.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { TestNode } from "./test-node.ts";

/** How many recovery keys there are and are needed. */
const KEYS = { shares: 2, threshold: 2 };
const STEP_MS = 20;

export class GuardedNode {
  readonly node: TestNode;
  readonly peer = new FakePeer();
  readonly seal = new FakeRemoteSeal(this.peer);
  /** Base64. */
  recoveryKeys: readonly string[] = [];

  private constructor(node: TestNode) {
    this.node = node;
    node.seal();
  }

  static async initialised(): Promise<GuardedNode> {
    const guarded = await GuardedNode.fresh();
    await guarded.initialise();
    return guarded;
  }

  /** Not initialized yet. */
  static async fresh(): Promise<GuardedNode> {
    return new GuardedNode(await TestNode.initialised());
  }

  async initialise(): Promise<void> {
    const { checks, writes, shares } = await initialize({
      request: KEYS,
      seal: this.seal,
      clusterName: "test",
      nowMs: this.node.clock.logTimeMs(),
      seeds: [],
      seedRootToken: () => "none",
    });
    this.recoveryKeys = shares.base64;
    await this.commit({ epoch: this.node.status.get("sealEpoch"), checks, writes });
  }

  /** The parts of the node that the classes which look after the seal work on. */
  get dependencies() {
    const { disk, keys, status, logger, clock } = this.node;
    return {
      store: disk.store,
      keys,
      status,
      logger,
      pause: clock.pause,
      commit: this.commit,
      wallMs: () => clock.wallMs(),
    };
  }

  readonly commit = async (proposal: SealedProposal): Promise<Outcome["kind"]> => {
    const { consensus } = this.node;
    return (await consensus.propose({ ...proposal, id: this.node.nextId() })).kind;
  };

  migration(seal: Seal | undefined, previousSeal?: Seal): SealMigration {
    return new SealMigration({ ...this.dependencies, seal, previousSeal });
  }

  sealManager(
    seal: Seal | undefined = this.seal,
    migration = this.migration(seal),
    quiesce = async () => {},
  ): SealManager {
    return new SealManager({ ...this.dependencies, seal, migration, quiesce });
  }

  /** With this seal or, without one, by users with shares. */
  sealManagerFor(seal: Seal | undefined, migration: SealMigration): SealManager {
    return new SealManager({ ...this.dependencies, seal, migration, quiesce: async () => {} });
  }

  /** Time passes quickly until then. */
  until(what: string, isSo: () => boolean): Promise<void> {
    const { turns, clock } = this.node;
    const isSoNow = (): boolean => {
      clock.tick(STEP_MS);
      return isSo();
    };
    return turns.until(isSoNow, what);
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.node.clock.monotonicMs() + ms;
    await this.until(`${ms} ms`, () => this.node.clock.monotonicMs() >= endMs);
  }

  /** @returns how often a line was logged that matches */
  said(pattern: RegExp): number {
    return this.node.logger.lines.filter(({ message }) => pattern.test(message)).length;
  }
}
