// A core that tests call like a client, without HTTP: `get`, `post`, `list`, `delete` and `request`.

import type { CoreResponse } from "#core/model/core-response.ts";
import { isUpgrading } from "#core/mounts/mount-upgrade.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { MemoryStore } from "./memory-store.ts";
import type { RecordingLogger } from "./recording-logger.ts";
import type { SimplePolicies } from "./simple-policies.ts";
import type { TestClock } from "./test-clock.ts";
import type { TestConsensus } from "./test-consensus.ts";
import { TestNode } from "./test-node.ts";
import { asRequest, type TestRequest } from "./test-request.ts";
import { rejected, responded, type TestResponse } from "./test-response.ts";
import { TestThread, type ThreadOptions } from "./test-thread.ts";

type Body = NonNullable<TestRequest["body"]>;

export class TestCore {
  readonly node: TestNode;
  readonly thread: TestThread;
  /** A root token without end. */
  readonly rootToken: string;
  readonly #options: ThreadOptions;

  constructor(node: TestNode, options: ThreadOptions, rootToken: string) {
    this.node = node;
    this.rootToken = rootToken;
    this.#options = options;
    this.thread = new TestThread(node, options);
  }

  get clock(): TestClock {
    return this.node.clock;
  }

  get consensus(): TestConsensus {
    return this.node.consensus;
  }

  get store(): MemoryStore {
    return this.node.disk.store;
  }

  get logger(): RecordingLogger {
    return this.node.logger;
  }

  get policies(): SimplePolicies {
    return this.#options.policies;
  }

  /** Never rejects for an invalid request, which gets a response with a status. */
  async request(test: TestRequest): Promise<TestResponse> {
    const request = asRequest(test, this.rootToken);
    try {
      const result = await this.node.turns.during(this.#handle(request));
      return responded(result);
    } catch (error) {
      return rejected(error);
    }
  }

  get(path: string, token?: string | null): Promise<TestResponse> {
    return this.request({ method: "GET", path, token });
  }

  list(path: string, token?: string | null): Promise<TestResponse> {
    return this.request({ method: "LIST", path, token });
  }

  post(path: string, body: Body = {}, token?: string | null): Promise<TestResponse> {
    return this.request({ method: "POST", path, body, token });
  }

  delete(path: string, token?: string | null): Promise<TestResponse> {
    return this.request({ method: "DELETE", path, token });
  }

  /** Another request thread of the same node, with its own caches. */
  anotherThread(): TestCore {
    return new TestCore(this.node, this.#options, this.rootToken);
  }

  /** Like kill -9 and a new start: only applied writes are left. */
  async restarted(): Promise<TestCore> {
    this.consensus.kill();
    void this.stopLeaderTasks();
    return new TestCore(await TestNode.over(this.node.disk), this.#options, this.rootToken);
  }

  /** Another node over the same state, as after a change of leader. This one must have stepped down. */
  async succeeded(disk = this.node.disk): Promise<TestCore> {
    return new TestCore(await TestNode.over(disk), this.#options, this.rootToken);
  }

  /** Loads the current state as a snapshot. @returns its ID */
  async loadSnapshot(): Promise<string> {
    const { thread, store } = await this.succeeded({ ...this.node.disk, store: this.store.snapshot() });
    const id = `snapshot-${this.thread.snapshots.size}`;
    const transaction = () =>
      new Transaction({ store, barrier: thread.barrier, nowMs: this.clock.logTimeMs() });
    this.thread.snapshots.set(id, {
      id,
      cache: thread.cache,
      findRoute: (namespace, path) => thread.router.find(namespace, path),
      liveEntryOf: (namespace, { path }) => this.thread.mounts.at(namespace, path),
      formerEntryOf: (_namespace, entry) => entry,
      isUpgrading: (entry) => isUpgrading(transaction(), entry),
      transaction,
      credentials: (...of) => thread.effectServices.effects.credentials(...of),
      restoreMount: () => Promise.reject(new Error("only a real server restores mounts")),
    });
    return id;
  }

  /** Starts the tasks of a leader on this thread: jobs, expiry, and periodic tasks of engines. */
  startLeaderTasks(): void {
    this.thread.runner.start();
    this.thread.sweeper.start();
    this.thread.engineTasks.start();
    this.thread.egressTask.start();
  }

  async stopLeaderTasks(): Promise<void> {
    const { runner, sweeper, engineTasks, egressTask } = this.thread;
    await Promise.all([runner.stop(), sweeper.stop(), engineTasks.stop(), egressTask.stop()]);
  }

  /** Lets time pass turn by turn until `condition` is true. */
  until(condition: () => boolean, what: string): Promise<void> {
    return this.node.turns.until(condition, what);
  }

  // A handler may throw before it returns a promise.
  async #handle(request: Request): Promise<CoreResponse> {
    return this.thread.pipeline.handle(request);
  }
}
