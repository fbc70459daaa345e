// One run: create the scratch space, apply load while faults occur, verify, and clean up.
import { addAbortListener } from "node:events";
import { ChaosError } from "./chaos-error.ts";
import { type LeaderChange, watchLeader } from "./cluster-watch.ts";
import type { FaultDriver, FaultRecord } from "./faults/fault-driver.ts";
import { Findings } from "./history/findings.ts";
import { type Call, RunHistory, seconds } from "./history/run-history.ts";
import { isUnsent, tunnelAmong } from "./history/tunnel.ts";
import { probeIntervalMs, RATE_SHARES, Workload } from "./load/workload.ts";
import { pause } from "./pause.ts";
import { RECOVERY_MS, type Requester } from "./requester.ts";
import { Scratch } from "./scratch/scratch.ts";
import type { ScratchKindName } from "./scratch/scratch-kind.ts";

export interface RunOptions {
  readonly requester: Requester;
  readonly scratch: ScratchKindName;
  readonly rate: number;
  readonly seed: number;
  readonly driver: FaultDriver;
  readonly interrupted: AbortSignal;
  /** Progress, one line at a time. */
  readonly say: (line: string) => void;
  /** A short name for a leader's address. */
  readonly labelOf: (address: string) => string;
}

/** Everything that a run observed. */
export interface Observations {
  readonly calls: readonly Call[];
  readonly probes: readonly Call[];
  readonly findings: Findings;
  readonly faults: readonly FaultRecord[];
  readonly leaders: readonly LeaderChange[];
  /** Defects that the fault driver saw. */
  readonly problems: readonly string[];
  /** When the load stopped. */
  readonly endMs: number;
  readonly wasInterrupted: boolean;
}

const MIN_LEADER_POLL_MS = 200;
/** A longer wait for an acknowledged write is shown as it happens. */
const SHOWN_STALL_MS = 1000;
/** The load after an outage that outlasted the run. A new leader is most likely to serve stale data then. */
const AFTERMATH_MS = 2000;

export class ChaosRun {
  readonly #options: RunOptions;
  readonly #history = new RunHistory();
  readonly #findings = new Findings();
  readonly #faults: FaultRecord[] = [];
  readonly #leaders: LeaderChange[] = [];
  readonly #problems: string[] = [];
  readonly #control: Requester;
  readonly #scratch: Scratch;
  readonly #workload: Workload;
  #phase: "Preparing" | "Running" | "Verifying" | "Cleaning up" = "Preparing";

  constructor(options: RunOptions) {
    const { requester, rate, seed, say } = options;
    this.#options = options;
    this.#control = requester.with({ perSecond: rate * RATE_SHARES.control });
    this.#scratch = new Scratch({ requester: this.#control, kind: options.scratch, say });
    const { space } = this.#scratch;
    this.#workload = new Workload({
      requester,
      space,
      rate,
      seed,
      history: this.#history,
      findings: this.#findings,
    });
  }

  /** One line for a live display. */
  get status(): string {
    if (this.#phase !== "Running") return this.#phase;
    const stallMs = this.#history.nowMs - this.#workload.probes.acknowledgedAtMs;
    const writes = stallMs > SHOWN_STALL_MS ? `NO WRITES for ${seconds(stallMs)}` : "writes succeed";
    return `${this.#history.calls.length} requests, leader ${this.#leaders.at(-1)?.leader ?? "unknown"}, ${writes}`;
  }

  /** @throws ChaosError if the load could not start */
  async run(): Promise<Observations> {
    const { interrupted, say, scratch } = this.#options;
    const findings = this.#findings;
    using _notice = addAbortListener(interrupted, () =>
      say("Interrupted: verifying and cleaning up (Ctrl-C again to exit now)"),
    );
    try {
      say(`Creating the scratch ${scratch} ${this.#scratch.name}`);
      await this.#scratch.create();
      await this.#workload.prepare();
      const endMs = await this.#applyLoad();
      const wasInterrupted = interrupted.aborted;
      await this.#verify();
      this.#phase = "Cleaning up";
      await this.#scratch.removeAbandoned(interrupted).catch((error) => say(`Warning: ${messageOf(error)}`));
      const probes = [...this.#workload.probes.calls.values()];
      const events = { faults: this.#faults, leaders: this.#leaders, problems: this.#problems };
      return { endMs, ...events, calls: this.#history.calls, probes, findings, wasInterrupted };
    } finally {
      await this.#scratch.remove().catch((error) => {
        findings.errors.push(messageOf(error));
        say(`Warning: ${messageOf(error)}`);
      });
    }
  }

  async #applyLoad(): Promise<number> {
    const { driver, interrupted, rate } = this.#options;
    const history = this.#history;
    history.restartClock();
    const stop = new AbortController();
    this.#phase = "Running";
    this.#note("load started");
    // Leaves half of the control share to the heartbeat and the faults.
    const intervalMs = Math.max(MIN_LEADER_POLL_MS, 2000 / (rate * RATE_SHARES.control));
    const watch = { requester: this.#control, intervalMs, onChange: (to: string) => this.#leaderChanged(to) };
    const running = Promise.all([this.#workload.run(stop.signal), watchLeader(watch, stop.signal)]);
    const begin = (name: string, description: string): Disposable => this.#begin(name, description);
    const fail = (problem: string): void => void this.#problems.push(problem);
    try {
      const leaders = this.#leaders;
      const driving = driver({ requester: this.#control, history, leaders, interrupted, begin, fail });
      await Promise.race([driving.catch((error) => this.#findings.errors.push(messageOf(error))), running]);
      await this.#outlastOutage();
    } finally {
      stop.abort();
    }
    const endMs = history.nowMs;
    this.#phase = "Verifying";
    this.#note("verifying");
    await running;
    return endMs;
  }

  /** Extends the load during an outage, so that its whole length is measured and the recovery is tested. */
  async #outlastOutage(): Promise<void> {
    const { probes } = this.#workload;
    const deadlineMs = this.#history.nowMs + RECOVERY_MS;
    const previousMs = probes.acknowledgedAtMs;
    await this.#waitForWrite(deadlineMs);
    if (probes.acknowledgedAtMs - previousMs <= SHOWN_STALL_MS) return;
    await pause(AFTERMATH_MS, this.#options.interrupted);
    await this.#waitForWrite(deadlineMs);
  }

  async #waitForWrite(deadlineMs: number): Promise<void> {
    const { interrupted, rate } = this.#options;
    const fromMs = this.#history.nowMs;
    while (this.#workload.probes.acknowledgedAtMs < fromMs && !interrupted.aborted) {
      if (this.#history.nowMs > deadlineMs) return;
      await pause(probeIntervalMs(rate));
    }
  }

  async #verify(): Promise<void> {
    try {
      this.#requireOpenTunnel();
      if (await this.#scratch.exists()) await this.#workload.verifyState();
      else return this.#findings.invalidate(`${this.#scratch.name} was deleted or lost during the run`);
    } catch (error) {
      this.#findings.errors.push(`could not verify the stored data: ${messageOf(error)}`);
      this.#findings.isIncomplete = true;
    }
    this.#workload.verifyHistory();
  }

  /** The load has already waited for it to reopen. @throws ChaosError */
  #requireOpenTunnel(): void {
    const tunnel = tunnelAmong(
      this.#control.endpoints.map(({ name }) => name),
      this.#leaders,
    );
    if (tunnel === undefined || !isUnsent([...this.#workload.probes.calls.values()].at(-1))) return;
    this.#note(`${tunnel} refuses connections: if it is a tunnel, reopen it now for the cleanup`);
    throw new ChaosError(`${tunnel} refuses connections`);
  }

  #leaderChanged(address: string): void {
    const leader = this.#options.labelOf(address);
    this.#leaders.push({ atMs: this.#history.nowMs, leader });
    this.#note(`leader is ${leader}`);
  }

  #begin(name: string, description: string): Disposable {
    const { nowMs } = this.#history;
    const fault: FaultRecord = { name, description, startMs: nowMs, endMs: nowMs };
    this.#faults.push(fault);
    this.#note(`fault ${name}: ${description}`);
    return {
      [Symbol.dispose]: () => {
        fault.endMs = this.#history.nowMs;
      },
    };
  }

  #note(what: string): void {
    this.#options.say(`${(this.#history.nowMs / 1000).toFixed(1).padStart(6)} s  ${what}`);
  }
}

/** Any other error is a bug, and is thrown again. */
function messageOf(error: unknown): string {
  if (error instanceof ChaosError) return error.message;
  throw error;
}
