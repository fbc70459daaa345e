// Starts, connects, calls and stops a node's threads. If one exits unexpectedly, so does the process.

import { setTimeout as delay } from "node:timers/promises";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import type { Initialization } from "#core/sealing/initialize.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import type { SiteRootKey } from "#core/sealing/site-root-key.ts";
import type { HostPort } from "#lib/address/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Outcome } from "#storage/consensus.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { storeSettings } from "../consensus/open-store.ts";
import { endsUnlessFull } from "../disk/unless-full.ts";
import type { GrowthMethods, MainMethods, RequestMethods } from "../links/main-messages.ts";
import { Rpc } from "../links/rpc.ts";
import type { ConsensusTelemetryMethods } from "../observability/threads/consensus-telemetry.ts";
import type { MainObservability } from "../observability/threads/main-observability.ts";
import { StartedThreads } from "../threads/started-threads.ts";
import { requestCodeChecksum, SpawnedThread, tuneV8 } from "../threads/worker-threads.ts";
import { withPortLocks } from "./port-lock.ts";
import { assertPortsFree, exitNow } from "./process.ts";
import type { RequestThreadInput } from "./thread-data.ts";
import { type ConsensusThreadData, requestThreadData } from "./thread-data.ts";

/** The process exits if a thread still holds keys after this time. */
const QUIESCE_MS = 5000;
/** For the consensus thread to make its state durable. After a timeout, the next start replays the log. */
const CLOSE_MS = 10_000;
/** What a step of the shutdown gets on a full disk. */
const FULL_DISK_MS = 2000;

export interface NodeThreadsOptions extends RequestThreadInput {
  readonly observability: MainObservability;
  readonly logger: Logger;
  /** Reports the reason and exits the process. */
  readonly fail: (reason: string) => void;
  /** The same after a thread has failed, which a request may have caused. */
  readonly crash: (reason: string, hasTasks: boolean) => void;
}

export interface ServeOptions {
  /** The addresses that the request threads share. */
  readonly addresses: readonly HostPort[];
  readonly methods: MainMethods;
  /** Everything is ready but no port is open, so that clients find a node that unseals itself unsealed. */
  readonly beforeListening: () => Promise<void>;
}

/** A thread that is loading its code or waiting for the state. */
interface LoadingThread {
  readonly thread: SpawnedThread;
  readonly port: MessagePort;
}

interface RequestThread {
  readonly thread: SpawnedThread;
  readonly rpc: Rpc<RequestMethods>;
}

interface Channels {
  readonly proposals: MessageChannel;
  readonly cluster: MessageChannel;
  /** Between this request thread and the first one. */
  readonly plugins: MessageChannel;
}

export class NodeThreads {
  /** To the consensus thread, about the cluster. */
  readonly clusterPort: MessagePort;
  readonly #options: NodeThreadsOptions;
  readonly #channels: readonly Channels[];
  readonly #consensus: SpawnedThread;
  /** For the consensus thread's metrics. */
  readonly #telemetry = new MessageChannel();
  readonly #loading: LoadingThread[] = [];
  readonly #requestThreads: RequestThread[] = [];
  readonly #closeBeforeState: (() => Promise<void>)[] = [];
  readonly #failedStart = Promise.withResolvers<never>();
  #phase: "starting" | "running" | "draining" | "stopping" = "starting";
  readonly #codeChecksum = requestCodeChecksum();
  readonly #openConnections: Int32Array;
  /** Exceeds the running threads while some are starting, and forever if one could not. */
  #wantedThreads = 1;
  /** These two are repeated for each thread that starts later. */
  #lastReload: Parameters<RequestMethods["reload"]>[0] | undefined;
  #isHandingOver = false;

  /** Starts the consensus thread, and loads the first request thread in parallel. */
  constructor(options: NodeThreadsOptions) {
    this.#options = options;
    // Stopping terminates the threads too, which rejects this promise without a waiter.
    this.#failedStart.promise.catch(() => {});
    this.#channels = Array.from({ length: options.settings.plan.requestThreads }, () => ({
      proposals: new MessageChannel(),
      cluster: new MessageChannel(),
      plugins: new MessageChannel(),
    }));
    const { port1, port2 } = new MessageChannel();
    this.clusterPort = port1;
    this.#consensus = this.#startConsensus(port2);
    const countBytes = options.config.listeners.length * Int32Array.BYTES_PER_ELEMENT;
    this.#openConnections = new Int32Array(new SharedArrayBuffer(countBytes));
    // The first request thread runs the leader's tasks.
    this.#load(0, (error) => this.#threadEnded(error, true));
  }

  /** Waits for the consensus thread to open the state, then opens it here. @throws if that fails */
  async openState<T>(open: () => Promise<T>): Promise<T> {
    await Promise.race([this.#consensus.ready, this.#failedStart.promise]);
    this.#loading[0]?.thread.worker.postMessage("open");
    return open();
  }

  /** The consensus thread owns LevelDB's block cache, so all readers must close first. */
  closeBeforeState(close: () => Promise<void>): void {
    this.#closeBeforeState.push(close);
  }

  /** @throws when a port is in use */
  async serve(options: ServeOptions): Promise<void> {
    await Promise.race([this.#serve(options), this.#failedStart.promise]);
    this.#phase = "running";
    // Loading takes CPU time, so the first thread serves before the others start.
    void this.#growTo(this.#options.settings.plan.initialThreads, options.methods)
      .then(tuneV8)
      .catch((error: Error) => this.#threadEnded(error));
  }

  get #isRunning(): boolean {
    return this.#phase === "running";
  }

  #threadEnded(error: Error, hasTasks = false): void {
    if (this.#phase === "starting") this.#failedStart.reject(error);
    else if (this.#phase !== "stopping") this.#options.crash(error.stack ?? error.message, hasTasks);
  }

  /** Settles when all request threads have dropped what they decrypted. */
  async forgetKeys(): Promise<void> {
    // Drained threads use no key, and may be terminated before they respond.
    if (this.#phase === "stopping") return;
    await Promise.all(this.#requestThreads.map((thread) => this.#forgetKeysOn(thread)));
  }

  async #forgetKeysOn({ thread, rpc }: RequestThread): Promise<void> {
    const forgotten = rpc.call("sealed");
    // A thread that is still loading, which is slow on a busy machine, has used no key yet.
    await Promise.race([forgotten, thread.ready]);
    // An unresponsive thread might still use a key, so the process must exit.
    const late = setTimeout(
      () => this.#options.fail("a request thread did not release the keys"),
      QUIESCE_MS + new NodeStatus(this.#options.memory.status).get("slackMs"),
    );
    try {
      await forgotten;
    } finally {
      clearTimeout(late);
    }
  }

  async commitInit(made: Initialization): Promise<void> {
    await this.#requestThreads[0]?.rpc.call("commitInit", made);
  }

  /** Stores records that the main thread has wrapped or encrypted. */
  async commitSealed(proposal: SealedProposal): Promise<Outcome["kind"]> {
    return (await this.#requestThreads[0]?.rpc.call("commitSealed", proposal)) ?? "not-leader";
  }

  async storeSiteRootKey(made: SiteRootKey): Promise<void> {
    await this.#requestThreads[0]?.rpc.call("storeSiteRootKey", made);
  }

  /** @returns the listeners that keep their previous certificate or client CAs, and why */
  async reload(changes: Parameters<RequestMethods["reload"]>[0]): Promise<string[]> {
    this.#lastReload = changes;
    const failures = await Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("reload", changes)));
    return [...new Set(failures.flat())];
  }

  /** Settles when all request threads use the node's new certificate. */
  async credentialsChanged(): Promise<void> {
    await Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("credentialsChanged")));
  }

  /** Runs `work` once the requests' external calls have finished, or after `waitMs`. New ones wait for it. */
  async betweenExternalCalls(waitMs: number, work: () => Promise<void>): Promise<void> {
    this.#isHandingOver = true;
    const finished = Promise.allSettled(this.#requestThreads.map(({ rpc }) => rpc.call("closeHandoverGate")));
    try {
      await Promise.race([finished, delay(waitMs, undefined, { ref: false })]);
      await work();
    } finally {
      this.#isHandingOver = false;
      // A hung thread must not delay the caller.
      void Promise.allSettled(this.#requestThreads.map(({ rpc }) => rpc.call("openHandoverGate")));
    }
  }

  /** Completes the requests that are being served, and accepts no others. */
  async drain(deadlineMs: number): Promise<void> {
    this.#phase = "draining";
    const drained = Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("drain", { deadlineMs })));
    // Background tasks wait for their writes, and must not outlive the keys.
    if (!(await endsUnlessFull(drained, this.#options.settings.dataDirectory, deadlineMs + FULL_DISK_MS)))
      await this.#terminateRequests();
    this.#phase = "stopping";
  }

  async stop(): Promise<void> {
    await this.#terminateRequests();
    await this.#stopConsensus();
  }

  /** Terminates all threads without completing any work, so that the process can exit. */
  async abandon(): Promise<void> {
    await this.#terminateRequests();
    for (const close of this.#closeBeforeState) await close();
    await this.#consensus.worker.terminate();
  }

  async #terminateRequests(): Promise<void> {
    this.#phase = "stopping";
    await Promise.all(this.#loading.map(({ thread }) => thread.worker.terminate()));
  }

  async #serve({ methods, beforeListening, addresses }: ServeOptions): Promise<void> {
    const first = this.#connect(0, methods);
    await first.thread.ready;
    await beforeListening();
    await withPortLocks(
      addresses.map(({ port }) => port),
      async () => {
        // Another server may have bound them since the first check.
        await assertPortsFree(addresses);
        await first.rpc.call("listen");
      },
    );
  }

  async #double(running: number, methods: MainMethods): Promise<void> {
    if (!this.#isRunning || running !== this.#wantedThreads) return;
    const { settings, logger } = this.#options;
    const wanted = Math.min(2 * running, settings.plan.requestThreads);
    const earlier = [...this.#requestThreads];
    this.#wantedThreads = wanted;
    try {
      // Threads of different builds may disagree about their shared memory.
      if (requestCodeChecksum() !== this.#codeChecksum) throw new Error("the program's files were replaced");
      await this.#growTo(wanted, methods);
      if (!this.#isRunning) return;
      await Promise.all(earlier.map(({ rpc }) => rpc.call("rebalance")));
      logger.info("started more request threads", { request_threads: wanted });
    } catch (error) {
      if (!this.#isRunning) return;
      logger.warn("cannot start more request threads until a restart", { reason: (error as Error).message });
    }
  }

  async #growTo(running: number, methods: MainMethods): Promise<void> {
    const indexes = [...this.#channels.keys()].slice(this.#requestThreads.length, running);
    this.#wantedThreads = running;
    const loaded = this.#loadAll(indexes);
    // The initial threads are required, and even the first scrape includes them.
    if (running > this.#options.settings.plan.initialThreads) await loaded;
    if (!this.#isRunning) return;
    await Promise.all(indexes.map((index) => this.#join(index, methods)));
    await Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("threadsChanged", { running })));
  }

  /** Nothing depends on a thread until it joins, so the node survives one that fails to load. */
  async #loadAll(indexes: readonly number[]): Promise<void> {
    const failure = Promise.withResolvers<never>();
    const threads = indexes.map((index) =>
      this.#load(index, (error) =>
        this.#requestThreads[index] ? this.#threadEnded(error) : failure.reject(error),
      ),
    );
    await Promise.race([Promise.all(threads.map(({ loaded }) => loaded)), failure.promise]);
  }

  async #join(index: number, methods: MainMethods): Promise<void> {
    const first = this.#requestThreads[0] as RequestThread;
    const { thread, rpc } = this.#connect(index, methods);
    new StartedThreads(this.#options.memory.startedThreads).add();
    thread.worker.postMessage("open");
    let reload = this.#lastReload;
    await Promise.all([
      reload && rpc.call("reload", reload),
      this.#isHandingOver && rpc.call("closeHandoverGate"),
      thread.ready,
    ]);
    // What the first thread reported before a reload must not undo that reload.
    do {
      reload = this.#lastReload;
      await rpc.call("inherit", await first.rpc.call("inheritance"));
    } while (reload !== this.#lastReload);
    if (this.#isRunning) await rpc.call("listen");
  }

  #startConsensus(clusterPort: MessagePort): SpawnedThread {
    const { settings, config, identity, observability, memory } = this.#options;
    const { port1, port2 } = this.#telemetry;
    const ports = this.#channels.map(({ proposals }) => proposals.port1);
    const requests = this.#channels.map(({ cluster }) => cluster.port1);
    const data: ConsensusThreadData = {
      memory,
      dataDirectory: settings.dataDirectory,
      record: identity.record,
      addresses: settings.addresses,
      placement: settings.placement,
      log: settings.log,
      maxMounts: config.telemetry.maximumGaugeCardinality,
      sharedStore: storeSettings(config.storage.sharedStore),
      telemetryPort: port2,
      ports,
      clusterPorts: { main: clusterPort, requests },
    };
    const thread = new SpawnedThread({
      kind: "consensus",
      workerData: data,
      transferList: [...ports, ...requests, port2, clusterPort],
      ended: (error) => this.#threadEnded(error),
    });
    const rpc = new Rpc<ConsensusTelemetryMethods>(port1, {});
    observability.addThread({ name: "consensus", read: () => rpc.call("readMeter") });
    return thread;
  }

  #load(index: number, ended: (error: Error) => void): SpawnedThread {
    const { proposals, cluster } = this.#channels[index] as Channels;
    const { port1, port2 } = new MessageChannel();
    const plugins = this.#pluginPorts(index);
    const ports = { main: port2, consensus: proposals.port2, cluster: cluster.port2, plugins };
    const thread = new SpawnedThread({
      kind: "request",
      heapBytes: this.#options.settings.plan.heapBytes,
      workerData: requestThreadData(this.#options, { index, ports, openConnections: this.#openConnections }),
      transferList: [port2, proposals.port2, cluster.port2, ...plugins],
      ended,
    });
    this.#loading[index] = { thread, port: port1 };
    return thread;
  }

  #pluginPorts(index: number): MessagePort[] {
    if (this.#options.config.plugins === undefined) return [];
    if (index === 0) return this.#channels.slice(1).map(({ plugins }) => plugins.port1);
    return this.#channels.slice(index, index + 1).map(({ plugins }) => plugins.port2);
  }

  #connect(index: number, methods: MainMethods): RequestThread {
    const { thread, port } = this.#loading[index] as LoadingThread;
    const growth: GrowthMethods = { needThreads: ({ running }) => void this.#double(running, methods) };
    const rpc = new Rpc<RequestMethods>(port, { ...methods, ...growth });
    const connected = { thread, rpc };
    this.#requestThreads[index] = connected;
    this.#options.observability.addRequestThread({
      name: `request-${index}`,
      read: () => rpc.call("readMeter"),
      readConditions: (scope) => rpc.call("readConditions", scope),
      describeInFlight: () => rpc.call("describeInFlight"),
      takeProfile: (request) => rpc.call("takeProfile", request),
    });
    return connected;
  }

  async #stopConsensus(): Promise<void> {
    const { worker } = this.#consensus;
    const { settings, logger } = this.#options;
    const exited = new Promise((resolve) => worker.once("exit", resolve));
    const ended = endsUnlessFull(exited, settings.dataDirectory, FULL_DISK_MS);
    worker.postMessage("close");
    if (await Promise.race([ended, delay(CLOSE_MS, false, { ref: false })])) return;
    logger.warn(
      "stopping without a checkpoint, because the disk is full or slow: the next start replays the log",
    );
    // Terminating the thread would wait for LevelDB, which may wait for space. The process exits around it.
    for (const handle of [worker, this.clusterPort, this.#telemetry.port1]) handle.unref();
    process.once("beforeExit", exitNow);
  }
}
