// Runs plugins, on one thread of the leader. They are started when a node becomes the leader, and killed when
// it is no longer.
import type { Pause } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { DatabaseCall } from "#sdk/logical/database-programs.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { accessOfPlugin } from "#sdk/logical/special-paths.ts";
import { DatabaseInstances } from "../database/database-instances.ts";
import { BackendInstance, type InstanceFacts } from "../mount/backend-instance.ts";
import { type MountServices, NO_SERVICES } from "../mount/mount-services.ts";
import type { MountId, PluginCall, PluginPort, PluginResult } from "../mount/plugin-port.ts";
import { requireRolledBack, rollbackRequest } from "../mount/rollback.ts";
import type { PluginDir } from "../program/plugin-dir.ts";
import type { PluginProgram } from "../program/plugin-process.ts";
import { removeStaleDirs } from "../program/socket-dir.ts";
import { ProcessPool } from "./process-pool.ts";

/** Runs a mount's background work, unless that is set aside. Never rejects. */
export type Guarded = (mount: HostedMount, work: () => Promise<unknown>) => Promise<unknown>;

export interface HostedMount extends MountId {
  readonly uuid: string;
  /** Plugins may use it in the names of their records. */
  readonly backendUuid: string;
  readonly kind: "secret" | "auth";
  readonly name: string;
  /** As the root namespace sees it. */
  readonly path: string;
  readonly options: Readonly<Record<string, string>>;
  /** Changes at each reload, which replaces the process. */
  readonly reloadId: string;
  readonly isClosing: boolean;
}

export interface HostedProgram extends Omit<PluginProgram, "kind"> {
  readonly type: "auth" | "database" | "secret";
  readonly name: string;
  readonly version: string;
}

export interface PluginHostOptions {
  readonly plugins: PluginDir;
  readonly logger: Logger;
  readonly pause: Pause;
  monotonicMs(): number;
  mounts(): Promise<readonly HostedMount[]>;
  find(mount: MountId): HostedMount | undefined;
  /** The program to start for the mount. @throws VaultError if none is registered */
  programOf(mount: HostedMount): HostedProgram;
  servicesOf(mount: HostedMount): MountServices;
  /** Records the facts that a started program reports about itself. */
  started(mount: HostedMount, program: HostedProgram, facts: InstanceFacts): Promise<void>;
  /** @throws VaultError if no database plugin of this name is registered */
  databaseOf(name: string, version: string): HostedProgram;
  /** Changes when a snapshot has replaced all data. Plugins are then restarted, since they cache data. */
  dataId(): number;
  /** The reason why plugins must not run now. */
  holdReason(): string | undefined;
}

interface OpenMount {
  readonly mount: HostedMount;
  readonly instance: Promise<BackendInstance>;
  /** Closes the instance, and stops its process if no other mount uses it. */
  close(): Promise<void>;
  /** Time of the next periodic work. */
  dueMs: number;
  isRotating: boolean;
  /** Set once the instance has started. */
  running?: BackendInstance;
}

const POLL_MS = 1000;
const PERIOD_MS = 60_000;
const MAX_PARALLEL_STARTS = 4;
const RETRY_MS = 15_000;
/** Time allowed for a process to exit after its connection is lost. */
const EXIT_MS = 2000;

export class PluginHost implements PluginPort {
  readonly #options: PluginHostOptions;
  readonly #pool: ProcessPool;
  readonly #databases: DatabaseInstances;
  /** By UUID. */
  readonly #open = new Map<string, OpenMount>();
  /** Mounts whose plugin failed to start, by UUID. A request starts it again without waiting. */
  readonly #failed = new Map<string, { readonly message: string; readonly untilMs: number }>();
  #isLeading = false;
  /** Mounts whose plugin has to be started, by UUID. */
  readonly #waiting = new Map<string, HostedMount>();
  #starters = 0;
  #leading = Promise.withResolvers<void>();

  static async make(options: PluginHostOptions): Promise<PluginHost> {
    await removeStaleDirs();
    return new PluginHost(options);
  }

  private constructor(options: PluginHostOptions) {
    this.#options = options;
    this.#pool = new ProcessPool(options);
    this.#databases = new DatabaseInstances({
      pool: this.#pool,
      monotonicMs: options.monotonicMs,
      programOf: (...of) => programFor(options.databaseOf(...of), "database"),
    });
  }

  async handle({ mount, request, timeoutMs, authorizedBy }: PluginCall): Promise<PluginResult> {
    const { monotonicMs } = this.#options;
    const untilMs = monotonicMs() + timeoutMs;
    const running = this.#open.get(this.#options.find(mount)?.uuid ?? "")?.running;
    const instance = await this.#instanceOf(mount, timeoutMs);
    if (authorizedBy && instance !== running)
      return { response: undefined, fault: undefined, walKeys: [], isUnsent: true };
    const { path = "" } = request;
    // The mount's record lacks the paths of an imported plugin or a new version until it has started.
    if (authorizedBy && accessOfPlugin(authorizedBy, path) !== accessOfPlugin(instance.facts, path))
      throw new VaultError("not_executed", "not executed: the plugin's access rules have changed: try again");
    try {
      return await instance.handle(request, Math.max(1, untilMs - monotonicMs()));
    } catch (error) {
      const failure = error instanceof EgressError ? error.failure : undefined;
      if (failure === "timed out") void this.#killIfHung(mount, instance);
      // Waits for the exit, so a caller that retries after a crash gets a new process.
      if (failure === "given up") await Promise.race([instance.exited, this.#options.pause(EXIT_MS)]);
      throw error;
    }
  }

  async #killIfHung(id: MountId, instance: BackendInstance): Promise<void> {
    if (!(await instance.killIfHung())) return;
    const mount = this.#options.find(id)?.path;
    this.#options.logger.warn("killed a plugin that no longer responded", { mount });
  }

  async exists({ mount, request, timeoutMs }: PluginCall): Promise<boolean> {
    const instance = await this.#instanceOf(mount, timeoutMs);
    return instance.exists(request, timeoutMs);
  }

  async start(mount: MountId): Promise<void> {
    await this.#instanceOf(mount, RETRY_MS);
  }

  /** For the database engine. */
  async callDatabase(asked: DatabaseCall): Promise<JsonObject> {
    await this.#requireLeading(asked.timeoutMs);
    return this.#databases.call(asked);
  }

  /** Starts a program to check it, then stops it. @throws VaultError with the reason if it cannot be used */
  async check(program: HostedProgram): Promise<InstanceFacts> {
    const { type } = program;
    const kind = type === "database" ? "database" : "backend";
    try {
      const taken = await this.#pool.acquire(programFor(program, kind));
      try {
        if (type === "database") return { kind: undefined, version: "", open: [], sudo: [] };
        const options = { ...program, kind: type, uuid: randomUuid(), options: {}, services: NO_SERVICES };
        const instance = await BackendInstance.open(taken.process, options);
        await instance.close();
        const { facts } = instance;
        if (facts.kind === type) return facts;
        throwInvalid(`plugin ${program.name} is not of type ${type}: register it as ${facts.kind}`);
      } finally {
        void taken.release();
      }
    } catch (error) {
      if (error instanceof VaultError) throw error;
      throw new VaultError("invalid_request", String((error as Error).message), { cause: error });
    }
  }

  /** Keeps the plugins of all mounts running until the signal; never rejects. For a leader only. */
  async run(signal: AbortSignal, guarded: Guarded = (_mount, work) => work()): Promise<void> {
    this.#isLeading = true;
    this.#leading.resolve();
    let dataId = this.#options.dataId();
    while (!signal.aborted) {
      try {
        if (dataId !== this.#options.dataId()) await this.#killAll();
        dataId = this.#options.dataId();
        if (this.#options.holdReason() === undefined) await this.#checkMounts(signal, guarded);
      } catch (error) {
        if (!signal.aborted)
          this.#options.logger.warn("cannot list the mounts of plugins", { error: String(error) });
      }
      await this.#options.pause(POLL_MS, signal);
    }
    this.#isLeading = false;
    this.#leading = Promise.withResolvers();
    await this.#killAll();
  }

  /** Starts the periodic work and the rotations of running plugins, where they are due. */
  startDueWork(guarded: Guarded): void {
    for (const opened of this.#open.values())
      void guarded(opened.mount, () => Promise.all([this.#runPeriodicWork(opened), this.#rotate(opened)]));
  }

  #killAll(): Promise<void> {
    this.#open.clear();
    this.#failed.clear();
    this.#databases.forget();
    return this.#pool.killAll();
  }

  async #checkMounts(signal: AbortSignal, guarded: Guarded): Promise<void> {
    const mounts = await this.#options.mounts();
    const known = new Set(mounts.map(({ uuid }) => uuid));
    for (const [uuid, opened] of this.#open) {
      if (!known.has(uuid)) void this.#close(opened);
    }
    const nowMs = this.#options.monotonicMs();
    const missing = mounts.filter(
      ({ uuid }) => !this.#open.has(uuid) && nowMs >= (this.#failed.get(uuid)?.untilMs ?? 0),
    );
    for (const mount of missing) this.#waiting.set(mount.uuid, mount);
    // Several start in parallel, so that a plugin that hangs does not block the others.
    while (this.#starters < MAX_PARALLEL_STARTS && this.#waiting.size > 0)
      void this.#startWaiting(signal, guarded);
    void this.#databases.closeIdle();
  }

  async #startWaiting(signal: AbortSignal, guarded: Guarded): Promise<void> {
    this.#starters++;
    for (const [uuid, mount] of this.#waiting) {
      this.#waiting.delete(uuid);
      if (!signal.aborted) await guarded(mount, () => this.#tryOpen(mount));
    }
    this.#starters--;
  }

  async #tryOpen(mount: HostedMount): Promise<void> {
    const { uuid, path } = mount;
    try {
      await this.#openMount(mount).instance;
      this.#failed.delete(uuid);
    } catch (error) {
      // The plugin is restarted soon, which has been logged already.
      if (error instanceof EgressError && error.failure === "busy") return;
      const { message } = error as Error;
      if (this.#failed.get(uuid)?.message !== message)
        this.#options.logger.warn("the plugin of a mount is not running, so its requests fail", {
          mount: path,
          error: message,
        });
      this.#failed.set(uuid, { message, untilMs: this.#options.monotonicMs() + RETRY_MS });
    }
  }

  async #instanceOf(id: MountId, timeoutMs: number): Promise<BackendInstance> {
    await this.#requireLeading(timeoutMs);
    const mount = this.#options.find(id);
    if (!mount) throw new EgressError("busy", "the mount no longer exists");
    return this.#openMount(mount).instance;
  }

  /** Waits until a new leader has started its plugins. @throws EgressError */
  async #requireLeading(timeoutMs: number): Promise<void> {
    const { pause, holdReason } = this.#options;
    if (!this.#isLeading && holdReason() === undefined)
      await Promise.race([this.#leading.promise, pause(timeoutMs)]);
    const held = holdReason();
    if (held !== undefined) throw new EgressError("busy", held);
    if (!this.#isLeading) throw new EgressError("busy", "this node has not started its plugins yet");
  }

  /** The running instance, or a new one if there is none or the mount was reloaded. */
  #openMount(mount: HostedMount): OpenMount {
    const before = this.#open.get(mount.uuid);
    if (before && isSame(before.mount, mount)) return before;
    const closing = before ? this.#close(before) : Promise.resolve();
    const opened = this.#startMount(mount, closing);
    this.#open.set(mount.uuid, opened);
    // A plugin that failed or exited is restarted by the next request or check.
    opened.instance.catch(() => this.#ended(opened));
    return opened;
  }

  #startMount(mount: HostedMount, closing: Promise<void>): OpenMount {
    const { programOf, servicesOf, started, monotonicMs } = this.#options;
    let release = async (): Promise<void> => {};
    const begin = async (): Promise<BackendInstance> => {
      await closing;
      const program = programOf(mount);
      const taken = await this.#pool.acquire(programFor(program, "backend"), mount.reloadId);
      release = taken.release;
      void taken.process.exited.then(() => this.#ended(opened));
      let instance: BackendInstance | undefined;
      try {
        const options = {
          ...mount,
          uuid: mount.backendUuid,
          version: program.version,
          services: servicesOf(mount),
        };
        instance = await BackendInstance.open(taken.process, options);
        await started(mount, program, instance.facts);
        await instance.initialize();
        opened.running = instance;
        return instance;
      } catch (error) {
        // The process may go on to serve other mounts.
        await instance?.close();
        void release();
        if (error instanceof VaultError || error instanceof EgressError) throw error;
        const reason = `plugin ${program.name} cannot serve ${mount.path}: ${(error as Error).message}`;
        throw new EgressError("unreachable", reason, { cause: error });
      }
    };
    const instance = begin();
    const opened: OpenMount = {
      mount,
      instance,
      // Immediately: the previous leader may not have finished its work.
      dueMs: monotonicMs(),
      isRotating: false,
      close: async () => {
        const running = await instance.catch(() => undefined);
        await running?.close();
        if (running) void release();
      },
    };
    return opened;
  }

  #ended(opened: OpenMount): void {
    const { uuid } = opened.mount;
    if (this.#open.get(uuid) === opened) this.#open.delete(uuid);
  }

  async #close(opened: OpenMount): Promise<void> {
    this.#ended(opened);
    await opened.close().catch(() => {});
  }

  /** Lets the plugin rotate passwords and clean up after interrupted requests. */
  async #runPeriodicWork(opened: OpenMount): Promise<void> {
    const { monotonicMs, logger } = this.#options;
    if (monotonicMs() < opened.dueMs) return;
    opened.dueMs = monotonicMs() + PERIOD_MS;
    try {
      const instance = await opened.instance;
      const isClosing = this.#options.find(opened.mount)?.isClosing === true;
      requireRolledBack(await instance.handle(rollbackRequest(isClosing), PERIOD_MS));
    } catch (error) {
      const fields = { mount: opened.mount.path, error: String((error as Error).message) };
      logger.warn("the periodic work of a plugin failed and will be retried", fields);
    }
  }

  /** Runs the credential rotations that the plugin has registered. */
  async #rotate(opened: OpenMount): Promise<void> {
    const { accessor, name, path } = opened.mount;
    if (opened.isRotating || this.#options.find(opened.mount)?.isClosing !== false) return;
    opened.isRotating = true;
    try {
      const mount = { mountPoint: path, mountType: name, mountAccessor: accessor };
      for (const failure of await (await opened.instance).rotate(mount, PERIOD_MS)) {
        this.#options.logger.warn("a plugin failed to rotate a credential and will retry", {
          mount: path,
          failure,
        });
      }
    } catch {
      // A plugin that is not running is reported when it is started.
    } finally {
      opened.isRotating = false;
    }
  }
}

function isSame(before: HostedMount, now: HostedMount): boolean {
  return before.reloadId === now.reloadId && JSON.stringify(before.options) === JSON.stringify(now.options);
}

function programFor(
  { command, sha256, args, env }: HostedProgram,
  kind: PluginProgram["kind"],
): PluginProgram {
  return { command, sha256, args, env, kind };
}
