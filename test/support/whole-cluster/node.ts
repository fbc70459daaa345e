// One server on its machine, as a service manager and an operator see it.
import type { ConsensusThreadData } from "#apps/server/main/thread-data.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { randomTorn } from "#test/simulated-disk/crash-policy.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import { DATA_DIRECTORY, LOG_DIRECTORY } from "./platform/file-system.ts";
import type { Machine } from "./platform/machine.ts";
import { Process } from "./platform/process.ts";
import type { Program } from "./platform/program.ts";
import { CONFIG_FILE, runServer } from "./platform/runtime.ts";
import type { Thread } from "./platform/thread.ts";

export const API_PORT = 8200;
export const AUDIT_FILE = `${LOG_DIRECTORY}/audit.log`;

export const CRASH_KINDS = ["throw", "out-of-memory", "kill", "hang"] as const;
export type CrashKind = (typeof CRASH_KINDS)[number];

export interface NodeOptions {
  readonly machine: Machine;
  readonly program: Program;
  /** HCL of its seal, storage and threads. */
  readonly configuration: (nodeId: string) => string;
  readonly onOutput: (text: string) => void;
}

export class Node {
  readonly machine: Machine;
  readonly #options: NodeOptions;
  #process: Process | undefined;
  /** The last process in which a story caused a crash. */
  #crashed: Process | undefined;
  #replacements = 0;
  #lastOutput = "";

  constructor(options: NodeOptions) {
    this.#options = options;
    this.machine = options.machine;
  }

  get name(): string {
    return this.machine.name;
  }

  get nodeId(): string {
    return this.#replacements === 0 ? this.name : `${this.name}-${this.#replacements}`;
  }

  get apiAddress(): string {
    return `http://${this.machine.address}:${API_PORT}`;
  }

  /** `undefined` while it is down. */
  get process(): Process | undefined {
    return this.#process?.isAlive ? this.#process : undefined;
  }

  get leads(): boolean {
    return this.#status?.isOpenLeader === true;
  }

  /** It is unsealed and knows a leader, in a process that has not crashed. */
  get serves(): boolean {
    return !this.hasCrashed && this.#status?.get("unsealed") === 1 && this.#status.get("leader") !== 0;
  }

  /** Read from its shared memory, because a request would show an earlier moment. */
  get #status(): NodeStatus | undefined {
    const data = this.process?.threads.find(({ name }) => name === "consensus-thread")?.data;
    return data === undefined ? undefined : new NodeStatus((data as ConsensusThreadData).memory.status);
  }

  /** What its LevelDB stores. */
  get records(): ReadonlyMap<string, Uint8Array> {
    return this.machine.files.newestLevel?.records ?? new Map();
  }

  get hasCrashed(): boolean {
    return this.#crashed === this.#process;
  }

  start(): void {
    if (this.process) return;
    const { machine, program, onOutput } = this.#options;
    machine.world.note(`${this.name} starts`);
    machine.hasPower = true;
    machine.files.install(CONFIG_FILE, this.#configuration());
    this.#process = new Process(machine);
    this.#process.onOutput = (text) => {
      this.#lastOutput = text;
      onOutput(text);
    };
    this.#process.onExit = (code) => this.#exited(code);
    runServer(this.#process, program);
  }

  kill(): void {
    this.machine.world.note(`${this.name} is killed`);
    this.process?.kill();
  }

  freeze(ms: number): Promise<void> {
    const { world } = this.machine;
    world.note(`${this.name} is frozen for ${ms} ms`);
    for (const thread of this.process?.threads ?? []) thread.stall(ms);
    return world.sleep(ms);
  }

  /** Call on the thread itself. */
  crash(thread: Thread, kind: CrashKind): void {
    this.machine.world.note(`${this.name} meets a bug in its ${thread.name}: ${kind}`);
    this.#crashed = thread.process;
    if (kind === "throw") {
      // Outside the caller's stack, where nothing catches it.
      queueMicrotask(() => {
        throw new Error("planted crash");
      });
      return;
    }
    if (kind === "kill") this.kill();
    if (kind === "out-of-memory")
      thread.exit(Object.assign(new Error("out of memory"), { code: "ERR_WORKER_OUT_OF_MEMORY" }));
    thread.halt();
  }

  losePower(): void {
    const { machine } = this;
    machine.world.note(`${this.name} loses power`);
    machine.hasPower = false;
    this.process?.kill();
    machine.files.losePower(randomTorn(machine.world.random(`${this.name} ${machine.starts} crash`).next()));
  }

  /** Resolves when the process has ended. */
  async stop(): Promise<void> {
    const { process, machine } = this;
    machine.world.note(`${this.name} gets SIGTERM`);
    process?.main.after(0, () => process.main.events.emit("SIGTERM") || process.kill());
    while (process?.isAlive) await machine.world.sleep(100);
  }

  /** The next start is that of a new member with an empty disk. */
  replace(): void {
    this.kill();
    if (this.machine.files.find(DATA_DIRECTORY)) this.machine.files.remove(DATA_DIRECTORY);
    this.#replacements++;
  }

  #exited(code: number): void {
    const { world } = this.machine;
    world.note(`${this.name} exits with ${code}`);
    const isExcused = this.hasCrashed || /the disk that holds \S+ is full/.test(this.#lastOutput);
    if (code !== 0 && !isExcused)
      world.fail(new Violation("no node fails", `${this.name}: ${this.#lastOutput}`));
  }

  #configuration(): string {
    const { machine, configuration } = this.#options;
    return `${configuration(this.nodeId)}
      api_addr = "${this.apiAddress}"
      cluster_addr = "https://${machine.address}:8201"
      listener "tcp" {
        address = "${machine.address}:${API_PORT}"
        tls_disable = true
      }
      audit "file" "file" {
        options { file_path = "${AUDIT_FILE}" }
      }`;
  }
}
