// Connects all request threads to the plugin host on the first one. Only that thread loads its code.
import type { MessagePort } from "node:worker_threads";
import type { PluginOptions } from "#config/plugins.ts";
import type { PluginFacts, PluginPrograms, RegisteredPlugin } from "#core/state/plugin-registration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { PluginHost } from "#plugins/host/plugin-host.ts";
import type { MountId, PluginCall, PluginPort, PluginResult } from "#plugins/mount/plugin-port.ts";
import type { DatabaseCall } from "#sdk/logical/database-programs.ts";
import { RejectedCallError, type Rejection } from "#sdk/logical/effects/external-call.ts";
import { EgressError, type EgressFailure } from "#sdk/logical/egress.ts";
import { Rpc } from "../../links/rpc.ts";
import type { HostedMountsInput } from "./hosted-services.ts";
import { type PluginTasks, pluginTasks } from "./plugin-tasks.ts";

/** Thrown errors would reach another thread as internal errors. */
type Outcome<T> =
  | { readonly value: T }
  | { readonly rejection: Rejection; readonly message: string }
  | { readonly failure: EgressFailure; readonly message: string };

type HostMethods = {
  handle(asking: PluginCall): Promise<Outcome<PluginResult>>;
  exists(asking: PluginCall): Promise<Outcome<boolean>>;
  start(mount: MountId): Promise<Outcome<void>>;
  check(plugin: RegisteredPlugin): Promise<Outcome<PluginFacts>>;
  askDatabase(databaseCall: DatabaseCall): Promise<Outcome<JsonObject>>;
};

export interface PluginLinkOptions {
  readonly index: number;
  /** `undefined`: plugins are disabled. */
  readonly plugins: PluginOptions | undefined;
  /** To the first thread; from that one to all others. */
  readonly ports: { readonly plugins: readonly MessagePort[] };
}

const DISABLED = "plugins are disabled on this node: plugin_directory is not configured";

export class PluginLink implements PluginPort, PluginPrograms {
  readonly #options: PluginLinkOptions;
  readonly #host = Promise.withResolvers<PluginHost>();
  readonly #closing = new AbortController();
  readonly #first: Rpc<HostMethods> | undefined;

  constructor(options: PluginLinkOptions) {
    this.#options = options;
    const [port] = options.ports.plugins;
    if (options.index > 0 && port) this.#first = new Rpc<HostMethods>(port, {});
  }

  get isEnabled(): boolean {
    return this.#options.plugins !== undefined;
  }

  handle(asking: PluginCall): Promise<PluginResult> {
    return this.#call(
      (host) => host.handle(asking),
      (first) => first.call("handle", asking),
    );
  }

  exists(asking: PluginCall): Promise<boolean> {
    return this.#call(
      (host) => host.exists(asking),
      (first) => first.call("exists", asking),
    );
  }

  start(mount: MountId): Promise<void> {
    return this.#call(
      (host) => host.start(mount),
      (first) => first.call("start", mount),
    );
  }

  check(plugin: RegisteredPlugin): Promise<PluginFacts> {
    return this.#call(
      (host) => check(host, plugin),
      (first) => first.call("check", plugin),
    );
  }

  callDatabase(databaseCall: DatabaseCall): Promise<JsonObject> {
    return this.#call(
      (host) => host.callDatabase(databaseCall),
      (first) => first.call("askDatabase", databaseCall),
    );
  }

  /** On the first thread: hosts the plugins while this node leads. */
  serve(input: HostedMountsInput): PluginTasks | undefined {
    const { plugins: options, ports } = this.#options;
    if (options === undefined) return undefined;
    const logger: Logger = input.thread.logger.named("plugin");
    const folder = import("#plugins/program/plugin-users.ts").then(({ findPluginUsers }) => {
      const { directory, user, files } = options;
      return { directory, files, users: findPluginUsers(user, logger) };
    });
    const mounts = import("./hosted-mounts.ts");
    const host = import("#plugins/host/plugin-host.ts").then(async ({ PluginHost }) =>
      PluginHost.make({
        ...input.thread,
        plugins: await folder,
        logger,
        ...(await mounts).hostedMounts(input),
      }),
    );
    host.then(this.#host.resolve, this.#host.reject);
    const methods: HostMethods = {
      handle: (asking) => outcomeOf(host.then((one) => one.handle(asking))),
      exists: (asking) => outcomeOf(host.then((one) => one.exists(asking))),
      start: (mount) => outcomeOf(host.then((one) => one.start(mount))),
      check: (plugin) => outcomeOf(host.then((one) => check(one, plugin))),
      askDatabase: (databaseCall) => outcomeOf(host.then((one) => one.callDatabase(databaseCall))),
    };
    for (const port of ports.plugins) new Rpc(port, methods);
    void import("#plugins/host/file-watch.ts").then(async ({ watchFiles }) => {
      const watched = {
        ...input.thread,
        plugins: await folder,
        logger,
        changedPlugins: (await mounts).changedPlugins(input),
      };
      return watchFiles(watched, this.#closing.signal);
    });
    return pluginTasks(host, { ...input.thread, logger });
  }

  close(): void {
    this.#closing.abort();
  }

  async #call<T>(
    here: (host: PluginHost) => Promise<T>,
    there: (first: Rpc<HostMethods>) => Promise<Outcome<T>>,
  ): Promise<T> {
    if (!this.isEnabled) throw new EgressError("busy", DISABLED);
    if (!this.#first) return here(await this.#host.promise);
    const outcome = await there(this.#first);
    if ("rejection" in outcome) throw new RejectedCallError(outcome.rejection, outcome.message);
    if ("failure" in outcome) throw new EgressError(outcome.failure, outcome.message);
    return outcome.value;
  }
}

async function check(host: PluginHost, plugin: RegisteredPlugin): Promise<PluginFacts> {
  const { version, open, sudo } = await host.check(plugin);
  return { version, paths: { open, sudo } };
}

async function outcomeOf<T>(working: Promise<T>): Promise<Outcome<T>> {
  try {
    return { value: await working };
  } catch (error) {
    if (error instanceof RejectedCallError) return { rejection: error.rejection, message: error.message };
    if (error instanceof EgressError) return { failure: error.failure, message: error.message };
    throw error;
  }
}
