// One mount in a plugin's process, from setup to cleanup.
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { utf8 } from "#lib/base/bytes.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { EmptySchema, VersionReplySchema } from "#proto/plugin_pb.js";
import * as pb from "#proto/plugin-backend_pb.js";
import type { HostSocket } from "../program/broker.ts";
import { type CallOptions, type Method, PluginRejection } from "../program/plugin-client.ts";
import type { PluginProcess } from "../program/plugin-process.ts";
import type { MountServices } from "./mount-services.ts";
import type { PluginRequest, PluginResult } from "./plugin-port.ts";
import { isLeased } from "./plugin-port.ts";
import { RotationJobs, rotationInfo } from "./rotation-jobs.ts";
import { hostServices, type MountParts } from "./serve-host.ts";
import { WalEntries } from "./wal-entries.ts";

const DEFAULT_TIMEOUT_MS = 60_000;

class BackendCalls {
  readonly process: PluginProcess;
  readonly #multiplexId: string | undefined;
  readonly #running = new Set<Promise<unknown>>();

  constructor(process: PluginProcess) {
    this.process = process;
    this.#multiplexId = process.isMultiplexed ? randomUuid() : undefined;
  }

  async call<A extends DescMessage, B extends DescMessage>(
    method: Method<A, B>,
    message: MessageInitShape<A>,
    options: Partial<CallOptions> = {},
  ): Promise<MessageShape<B>> {
    const callOptions = { timeoutMs: DEFAULT_TIMEOUT_MS, multiplexId: this.#multiplexId, ...options };
    const response = this.process.client.call(method, message, callOptions);
    this.#running.add(response);
    try {
      return await response;
    } finally {
      this.#running.delete(response);
    }
  }

  /** Resolves when no call is in progress, or after `withinMs`. */
  async ended(withinMs: number): Promise<void> {
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, withinMs);
    await Promise.race([Promise.allSettled(this.#running), late.promise]);
    clearTimeout(timer);
  }
}

export interface InstanceOptions {
  readonly name: string;
  readonly kind: "secret" | "auth";
  readonly version: string;
  /** UUID of the mount. Plugins may use it in the names of their records. */
  readonly uuid: string;
  readonly options: Readonly<Record<string, string>>;
  readonly services: MountServices;
}

/** What the plugin reports about itself. */
export interface InstanceFacts {
  readonly kind: "secret" | "auth" | undefined;
  readonly version: string;
  readonly open: readonly string[];
  readonly sudo: readonly string[];
}

const END_MS = 5000;
/** Time limit for open requests when a mount is reloaded or disabled. */
const REQUESTS_MS = 10_000;
const KINDS = [undefined, "secret", "auth"] as const;
/** Operations that clients cannot request and that create no lease. */
const INTERNAL = new Set(["renew", "revoke", "rollback", "rotate", "help"]);

const SETUP = ofBackend("Setup", pb.SetupArgsSchema, pb.SetupReplySchema);
const TYPE = ofBackend("Type", pb.EmptySchema, pb.TypeReplySchema);
const SPECIAL_PATHS = ofBackend("SpecialPaths", pb.EmptySchema, pb.SpecialPathsReplySchema);
const INITIALIZE = ofBackend("Initialize", pb.EmptySchema, pb.InitializeReplySchema);
const HANDLE = ofBackend("HandleRequest", pb.HandleRequestArgsSchema, pb.HandleRequestReplySchema);
const EXISTS = ofBackend(
  "HandleExistenceCheck",
  pb.HandleRequestArgsSchema,
  pb.HandleExistenceCheckReplySchema,
);
const CLEANUP = ofBackend("Cleanup", pb.EmptySchema, pb.EmptySchema);
const VERSION = {
  path: "/logical.PluginVersion/Version",
  requestType: EmptySchema,
  responseType: VersionReplySchema,
};

function ofBackend<A extends DescMessage, B extends DescMessage>(
  name: string,
  requestType: A,
  responseType: B,
): Method<A, B> {
  return { path: `/pb.Backend/${name}`, requestType, responseType };
}

interface HostSide extends MountParts {
  readonly socket: HostSocket;
}

export class BackendInstance {
  readonly facts: InstanceFacts;
  readonly #calls: BackendCalls;
  readonly #host: HostSide;

  private constructor(calls: BackendCalls, facts: InstanceFacts, host: HostSide) {
    this.#calls = calls;
    this.facts = facts;
    this.#host = host;
  }

  /** @throws Error with the plugin's message if its setup fails */
  static async open(process: PluginProcess, mount: InstanceOptions): Promise<BackendInstance> {
    const { services, uuid, name, kind, version, options } = mount;
    const rotations = new RotationJobs({ storage: services.rotations, wallMs: services.wallMs });
    const parts = { services, walEntries: new WalEntries(), rotations };
    const calls = new BackendCalls(process);
    const socket = await process.broker.serve(hostServices(parts));
    try {
      const config = { ...options, plugin_name: name, plugin_type: kind, plugin_version: version };
      const { err } = await calls.call(SETUP, { brokerId: socket.id, Config: config, backendUUID: uuid });
      if (err) throw new Error(`its setup failed: ${err}`);
      return new BackendInstance(calls, await factsOf(calls), { socket, ...parts });
    } catch (error) {
      socket.close();
      throw error;
    }
  }

  /** From now on the plugin may also run background work. */
  async initialize(): Promise<void> {
    try {
      const { err } = await this.#calls.call(INITIALIZE, {});
      if (err) throw new Error(`its initialization failed: ${err.errMsg}`);
    } catch (error) {
      if (!(error instanceof PluginRejection && error.isUnimplemented)) throw error;
    }
  }

  async handle(request: PluginRequest, timeoutMs: number): Promise<PluginResult> {
    const { walEntries } = this.#host;
    const tag = request.id ?? "";
    if (request.operation === "rollback") walEntries.beginRollback();
    if (!INTERNAL.has(request.operation ?? "")) walEntries.begin(tag);
    try {
      const { response, err } = await this.#calls.call(HANDLE, { request }, { timeoutMs, tag });
      const hasLease = !err && isLeased(response);
      const due = walEntries.end(tag, hasLease);
      // Without a lease, no later commit deletes them.
      if (!hasLease) await this.#delete(due);
      return {
        response,
        fault: err ? { type: err.errType, message: err.errMsg, code: Number(err.errCode) } : undefined,
        walKeys: hasLease ? due : [],
      };
    } finally {
      // Without a response the entries stay: the plugin finds them later and removes the unused account.
      walEntries.end(tag, false);
    }
  }

  /** Resolves when the process has exited. */
  get exited(): Promise<unknown> {
    return this.#calls.process.exited;
  }

  /** Kills a plugin that fails a health check. Call after a request has timed out. */
  async killIfHung(): Promise<boolean> {
    const { process } = this.#calls;
    const isHung = await process.isHung();
    if (isHung) process.kill();
    return isHung;
  }

  async exists(request: PluginRequest, timeoutMs: number): Promise<boolean> {
    const input = { request: { ...request, operation: "create" } };
    const { err, checkFound, exists } = await this.#calls.call(EXISTS, input, { timeoutMs });
    if (err) throw new PluginRejection(err.errMsg, false);
    return !checkFound || exists;
  }

  /** Lets the plugin rotate the credentials that are due. @returns the failures */
  async rotate(mount: PluginRequest, timeoutMs: number): Promise<string[]> {
    const { rotations } = this.#host;
    const failures: string[] = [];
    for (const job of await rotations.due()) {
      const after = rotations.changedNow(job);
      const input = { ...mount, id: randomUuid(), operation: "rotate", path: job.path, data: utf8("{}") };
      const request = { ...input, rotationInfo: rotationInfo(after) };
      const failure = await this.handle(request, timeoutMs).then(
        ({ fault }) => fault?.message,
        (error: Error) => error.message,
      );
      await rotations.commitOutcome(job, failure === undefined ? after : undefined);
      if (failure !== undefined) failures.push(`${job.path}: ${failure}`);
    }
    return failures;
  }

  /** Waits for open requests first. */
  async close(): Promise<void> {
    await this.#calls.ended(REQUESTS_MS);
    await this.#calls.call(CLEANUP, {}, { timeoutMs: END_MS }).catch(() => {});
    this.#host.socket.close();
  }

  async #delete(keys: readonly string[]): Promise<void> {
    // If this fails, the entries stay and the plugin checks them again.
    await Promise.allSettled(keys.map((key) => this.#host.services.storage.delete(key)));
  }
}

async function factsOf(calls: BackendCalls): Promise<InstanceFacts> {
  const { type } = await calls.call(TYPE, {});
  const { paths } = await calls.call(SPECIAL_PATHS, {});
  const version = await calls.call(VERSION, {}).then(
    ({ pluginVersion }) => pluginVersion,
    () => "",
  );
  return {
    kind: KINDS[type],
    version,
    open: [...(paths?.unauthenticated ?? [])],
    sudo: [...(paths?.root ?? [])],
  };
}
