// Starts, connects, calls and stops a node's threads. If one exits unexpectedly, so does the process.

import { setTimeout as delay } from "node:timers/promises";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import type { Initialization } from "#core/sealing/initialize.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import type { SiteRootKey } from "#core/sealing/site-root-key.ts";
import type { HostPort } from "#lib/address/host-port.ts";
import type { Outcome } from "#storage/consensus.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { storeSettings } from "../consensus/open-store.ts";
import type { MainMethods, RequestMethods } from "../links/main-messages.ts";
import { Rpc } from "../links/rpc.ts";
import type { ConsensusTelemetryMethods } from "../observability/threads/consensus-telemetry.ts";
import type { MainObservability } from "../observability/threads/main-observability.ts";
import { SpawnedThread, tuneV8 } from "../threads/worker-threads.ts";
import { withPortLocks } from "./port-lock.ts";
import { assertPortsFree } from "./process.ts";
import type { RequestThreadInput } from "./thread-data.ts";
import { type ConsensusThreadData, requestThreadData } from "./thread-data.ts";

/** The process exits if a thread still holds keys after this time. */
const QUIESCE_MS = 5000;
/** For the consensus thread to make its state durable. After a timeout, the next start replays the log. */
const CLOSE_MS = 10_000;

export interface NodeThreadsOptions extends RequestThreadInput {
  readonly observability: MainObservability;
  /** A thread failed: reports the reason and exits the process. */
  readonly fail: (reason: string) => void;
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
  readonly #loading: LoadingThread[] = [];
  readonly #requestThreads: RequestThread[] = [];
  readonly #closeBeforeState: (() => Promise<void>)[] = [];
  readonly #failedStart = Promise.withResolvers<never>();
  /** Until then, a thread's exit fails the start; afterward it exits the process. */
  #isRunning = false;
  #isDrained = false;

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
    this.#load(0);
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
    this.#isRunning = true;
  }

  #threadEnded(error: Error): void {
    if (this.#isRunning) this.#options.fail(error.stack ?? error.message);
    else this.#failedStart.reject(error);
  }

  /** Settles when all request threads have dropped what they decrypted. */
  async forgetKeys(): Promise<void> {
    // Drained threads use no key, and may be terminated before they respond.
    if (this.#isDrained) return;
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
    const failures = await Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("reload", changes)));
    return [...new Set(failures.flat())];
  }

  /** Settles when all request threads use the node's new certificate. */
  async credentialsChanged(): Promise<void> {
    await Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("credentialsChanged")));
  }

  /** Runs `work` once the requests' external calls have finished, or after `waitMs`. New ones wait for it. */
  async betweenExternalCalls(waitMs: number, work: () => Promise<void>): Promise<void> {
    const finished = Promise.allSettled(this.#requestThreads.map(({ rpc }) => rpc.call("closeHandoverGate")));
    try {
      await Promise.race([finished, delay(waitMs, undefined, { ref: false })]);
      await work();
    } finally {
      // A hung thread must not delay the caller.
      void Promise.allSettled(this.#requestThreads.map(({ rpc }) => rpc.call("openHandoverGate")));
    }
  }

  /** Completes the requests that are being served, and accepts no others. */
  async drain(deadlineMs: number): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#requestThreads.map(({ rpc }) => rpc.call("drain", { deadlineMs })));
    this.#isDrained = true;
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
    this.#isRunning = false;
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
    // Loading takes CPU time, so the first thread serves before the others start.
    const others = this.#channels.slice(1).map((_, at) => this.#join(at + 1, methods));
    void Promise.all(others).then(tuneV8);
  }

  async #join(index: number, methods: MainMethods): Promise<void> {
    this.#load(index);
    const { thread, rpc } = this.#connect(index, methods);
    thread.worker.postMessage("open");
    await thread.ready;
    if (!this.#isRunning) return;
    await rpc.call("listen").catch((error: Error) => this.#threadEnded(error));
  }

  #startConsensus(clusterPort: MessagePort): SpawnedThread {
    const { settings, config, identity, observability, memory } = this.#options;
    const { port1, port2 } = new MessageChannel();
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
    const thread = this.#spawn("consensus", data, [...ports, ...requests, port2, clusterPort]);
    const rpc = new Rpc<ConsensusTelemetryMethods>(port1, {});
    observability.addThread({ name: "consensus", read: () => rpc.call("readMeter") });
    return thread;
  }

  #load(index: number): void {
    const { proposals, cluster } = this.#channels[index] as Channels;
    const { port1, port2 } = new MessageChannel();
    const plugins = this.#pluginPorts(index);
    const ports = { main: port2, consensus: proposals.port2, cluster: cluster.port2, plugins };
    const data = requestThreadData(this.#options, { index, ports });
    const thread = this.#spawn("request", data, [port2, proposals.port2, cluster.port2, ...plugins]);
    this.#loading[index] = { thread, port: port1 };
  }

  #pluginPorts(index: number): MessagePort[] {
    if (this.#options.config.plugins === undefined) return [];
    if (index === 0) return this.#channels.slice(1).map(({ plugins }) => plugins.port1);
    return this.#channels.slice(index, index + 1).map(({ plugins }) => plugins.port2);
  }

  #connect(index: number, methods: MainMethods): RequestThread {
    const { thread, port } = this.#loading[index] as LoadingThread;
    const rpc = new Rpc<RequestMethods>(port, methods);
    const connected = { thread, rpc };
    this.#requestThreads[index] = connected;
    this.#options.observability.addRequestThread({
      name: `request-${index}`,
      read: () => rpc.call("readMeter"),
      describeInFlight: () => rpc.call("describeInFlight"),
      takeProfile: (request) => rpc.call("takeProfile", request),
    });
    return connected;
  }

  #spawn(
    kind: "consensus" | "request",
    workerData: object,
    transferList: readonly MessagePort[],
  ): SpawnedThread {
    const ended = (error: Error): void => this.#threadEnded(error);
    const heapBytes = kind === "request" ? this.#options.settings.plan.heapBytes : undefined;
    return new SpawnedThread({ kind, heapBytes, workerData, transferList, ended });
  }

  async #stopConsensus(): Promise<void> {
    const { worker } = this.#consensus;
    const ended = new Promise<void>((resolve) => worker.once("exit", () => resolve()));
    const late = setTimeout(() => void worker.terminate(), CLOSE_MS);
    worker.postMessage("close");
    await ended;
    clearTimeout(late);
  }
}
