// The connections of database plugins. The engine stores configuration, roles and leases. A plugin stores
// nothing and gets its settings whenever it starts.
import type { DescMessage } from "@bufbuild/protobuf";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import * as dbplugin from "#proto/plugin-database_pb.js";
import type { DatabaseCall } from "#sdk/logical/database-programs.ts";
import type { PooledProcess, ProcessPool } from "../host/process-pool.ts";
import { toExternalCallError } from "../mount/external-call-error.ts";
import { type CallOptions, type Method, PluginRejection } from "../program/plugin-client.ts";
import type { PluginProgram } from "../program/plugin-process.ts";

const INITIALIZE = ofDatabase(
  "Initialize",
  dbplugin.InitializeRequestSchema,
  dbplugin.InitializeResponseSchema,
);
const METHODS = {
  create: ofDatabase("NewUser", dbplugin.NewUserRequestSchema, dbplugin.NewUserResponseSchema),
  update: ofDatabase("UpdateUser", dbplugin.UpdateUserRequestSchema, dbplugin.EmptySchema),
  drop: ofDatabase("DeleteUser", dbplugin.DeleteUserRequestSchema, dbplugin.EmptySchema),
};
const CLOSE = ofDatabase("Close", dbplugin.EmptySchema, dbplugin.EmptySchema);

function ofDatabase<A extends DescMessage, B extends DescMessage>(
  name: string,
  requestType: A,
  responseType: B,
): Method<A, B> {
  return { path: `/dbplugin.v5.Database/${name}`, requestType, responseType };
}

interface Instance {
  readonly pooled: PooledProcess;
  readonly multiplexId: string | undefined;
}

interface CachedInstance {
  readonly opening: Promise<Instance>;
  usedAtMs: number;
}

const IDLE_MS = 300_000;
const CLOSE_MS = 5000;

export interface DatabaseInstancesOptions {
  readonly pool: ProcessPool;
  monotonicMs(): number;
  /** @throws VaultError when none is registered */
  programOf(name: string, version: string): PluginProgram;
}

export class DatabaseInstances {
  readonly #options: DatabaseInstancesOptions;
  /** By the hash of program and settings. */
  readonly #cached = new Map<string, CachedInstance>();

  constructor(options: DatabaseInstancesOptions) {
    this.#options = options;
  }

  async call({ plugin, version, config, method, message, timeoutMs }: DatabaseCall): Promise<JsonObject> {
    const program = this.#options.programOf(plugin, version);
    const key = sha256(JSON.stringify([program, config])).toHex();
    try {
      if (method === "verify") return await this.#verify(key, program, { config, timeoutMs });
      const { pooled, multiplexId } = await this.#instanceOf(key, program, { config, timeoutMs });
      if (method === "open") return {};
      const response = await pooled.process.client.call<DescMessage, DescMessage>(METHODS[method], message, {
        timeoutMs,
        multiplexId,
      });
      return { ...response } as JsonObject;
    } catch (error) {
      throw error instanceof PluginRejection ? toExternalCallError(error.message, error) : error;
    }
  }

  /** Closes instances that have not been used for five minutes. */
  async closeIdle(): Promise<void> {
    const beforeMs = this.#options.monotonicMs() - IDLE_MS;
    for (const [key, kept] of this.#cached) {
      if (kept.usedAtMs > beforeMs) continue;
      this.#cached.delete(key);
      await kept.opening.then(close, () => {});
    }
  }

  /** Forgets all instances, after their processes were killed. */
  forget(): void {
    this.#cached.clear();
  }

  /** Opens a new instance, since an open one does not show whether a login still works. */
  async #verify(key: string, program: PluginProgram, settings: Settings): Promise<JsonObject> {
    const instance = await this.#open(program, settings);
    const before = this.#cached.get(key);
    this.#cache(key, Promise.resolve(instance));
    await before?.opening.then(close, () => {});
    return {};
  }

  #instanceOf(key: string, program: PluginProgram, settings: Settings): Promise<Instance> {
    const kept = this.#cached.get(key);
    if (kept) {
      kept.usedAtMs = this.#options.monotonicMs();
      return kept.opening;
    }
    return this.#cache(key, this.#open(program, settings));
  }

  #cache(key: string, opening: Promise<Instance>): Promise<Instance> {
    const kept = { opening, usedAtMs: this.#options.monotonicMs() };
    this.#cached.set(key, kept);
    const forget = (): void => {
      if (this.#cached.get(key) === kept) this.#cached.delete(key);
    };
    opening.then(({ pooled }) => pooled.process.exited.then(forget), forget);
    return opening;
  }

  async #open(program: PluginProgram, { config, timeoutMs }: Settings): Promise<Instance> {
    const pooled = await this.#options.pool.acquire(program);
    const multiplexId = pooled.process.isMultiplexed ? randomUuid() : undefined;
    const options: CallOptions = { timeoutMs, multiplexId };
    try {
      const message = { configData: JSON.parse(JSON.stringify(config)), verifyConnection: true };
      await pooled.process.client.call(INITIALIZE, message, options);
      return { pooled, multiplexId };
    } catch (error) {
      void pooled.release();
      throw error;
    }
  }
}

type Settings = Pick<DatabaseCall, "config" | "timeoutMs">;

async function close({ pooled, multiplexId }: Instance): Promise<void> {
  await pooled.process.client.call(CLOSE, {}, { timeoutMs: CLOSE_MS, multiplexId }).catch(() => {});
  void pooled.release();
}
