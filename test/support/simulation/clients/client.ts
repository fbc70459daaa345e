// A client that does one thing after the other: reads, writes, and changes what it has read. Writes go to whatever
// node it thinks leads, reads to any. It is patient only so long, and sends again what may not have been executed, under the same id.

import type { Operation } from "#apps/chaos/history/operation.ts";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { type Outcome, type Proposal, proposalName } from "#storage/consensus.ts";
import type { Write } from "#storage/kv-store.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { World } from "../world/world.ts";
import type { ClientHistory } from "./client-history.ts";
import type { ReadResponse } from "./request-service.ts";

export interface ClientOptions {
  readonly number: number;
  readonly world: World;
  readonly history: ClientHistory;
  /** Machines that clients know of. */
  readonly machines: () => readonly SimulatedMachine[];
}

/** A write and all that is known of its attempts. */
interface Attempts {
  readonly proposal: Omit<Proposal, "epoch">;
  readonly name: string;
  readonly operations: readonly Omit<Operation, "endedAt">[];
  sent: number;
  /** Attempts whose answer never came. */
  unanswered: number;
  isUnknown: boolean;
}

const MAX_ATTEMPTS = 6;
const VALUE_BYTES = 8;

export class Client {
  readonly #options: ClientOptions;
  readonly #random: SeededRandom;
  #sequence = 0;
  #leader = 0;
  #isStopped = false;
  thinkMs: number;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#random = options.world.fork(`client ${options.number}`);
    this.thinkMs = options.world.settings.thinkMs;
  }

  start(): void {
    this.#think();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #think(): void {
    if (this.#isStopped) return;
    this.#after(this.#random.below(this.thinkMs * 2 + 1), () => this.#act());
  }

  #act(): void {
    const key = this.#key();
    const chance = this.#random.below(100);
    if (chance < 40) this.#read(key, () => this.#think());
    else if (chance < 65) this.#write([key], this.#value());
    else if (chance < 70) this.#write([key], 0);
    else if (chance < 76) this.#write([key, this.#key()], this.#value());
    else this.#change(key);
  }

  #read(key: string, done: (found: { value: number; version: number } | undefined) => void): void {
    const { history, world } = this.#options;
    const begunAt = history.next();
    const floor = history.timeFloor();
    this.#ask<ReadResponse>(
      this.#random.chance(0.5) ? this.#anyMachine() : this.#choose(),
      { found: undefined, logTimeMs: 0 },
      (machine, respond) => {
        const requestService = machine.process?.requestService;
        if (requestService === undefined || machine.isSealed) respond({ found: undefined, logTimeMs: 0 });
        else requestService.read(key, respond);
      },
      (response) => {
        world.events.clientOperations++;
        if (response?.found === undefined) {
          done(undefined);
          return;
        }
        const value = decodeValue(response.found.value);
        history.timeRead(response.logTimeMs, floor);
        const { number: client } = this.#options;
        history.add({ client, key, kind: "read", expected: 0, value, begunAt, endedAt: history.next() });
        done({ value, version: response.found.version });
      },
    );
  }

  #write(keys: readonly string[], value: number): void {
    const begunAt = this.#options.history.next();
    const client = this.#options.number;
    const distinct = [...new Set(keys)];
    const operations = distinct.map((key) => ({
      client,
      key,
      kind: "write" as const,
      expected: 0,
      value,
      begunAt,
    }));
    const writes = distinct.map((key) => this.#writeOf(key, value));
    this.#attempt(this.#attempts(writes, [], operations));
  }

  /** Read, then write only if nobody else has meanwhile. */
  #change(key: string): void {
    this.#read(key, (found) => {
      if (found === undefined) {
        this.#think();
        return;
      }
      const value = this.#value();
      const client = this.#options.number;
      const begunAt = this.#options.history.next();
      const operation = { client, key, kind: "cas" as const, expected: found.value, value, begunAt };
      const checks = [{ key, version: found.version }];
      this.#attempt(this.#attempts([this.#writeOf(key, value)], checks, [operation]));
    });
  }

  #attempts(writes: Write[], checks: Proposal["checks"], operations: Attempts["operations"]): Attempts {
    const id = { origin: this.#options.number, sequence: ++this.#sequence, sentAtMs: 0 };
    const proposal = { checks, writes, id };
    this.#options.history.begin(operations);
    return { proposal, name: proposalName(id), operations, sent: 0, unanswered: 0, isUnknown: false };
  }

  #attempt(attempts: Attempts): void {
    const { faults } = this.#options.world;
    if (attempts.sent++ > 0) faults["request sent again"]++;
    const asked = this.#choose();
    this.#ask<Outcome>(
      asked,
      { kind: "not-leader" },
      (machine, respond) => {
        const requestService = machine.process?.requestService;
        const node = machine.process?.node;
        if (requestService === undefined || node === undefined || machine.isSealed) {
          respond({ kind: "not-leader" });
          return;
        }
        const { id } = attempts.proposal;
        if (id.sentAtMs === 0) id.sentAtMs = node.clock.nowMs();
        requestService.propose(
          { ...attempts.proposal, epoch: machine.process?.status.get("sealEpoch") ?? 0 },
          respond,
        );
      },
      (outcome) => {
        if (outcome !== undefined && asked !== undefined) this.#leader = asked.id;
        this.#settle(attempts, outcome);
      },
    );
  }

  #settle(attempts: Attempts, outcome: Outcome | undefined): void {
    const { history } = this.#options;
    if (outcome === undefined) attempts.unanswered++;
    switch (outcome?.kind) {
      case "committed":
        history.committed(attempts.name, outcome.version);
        this.#finish(attempts, history.next());
        return;
      case "unknown":
        attempts.isUnknown = true;
        this.#again(attempts);
        return;
      case "conflict":
        this.#rejected(attempts);
        return;
      case "not-leader":
        this.#leader = 0;
        this.#again(attempts);
        return;
      default:
        this.#again(attempts);
    }
  }

  #again(attempts: Attempts): void {
    if (attempts.sent >= MAX_ATTEMPTS || this.#isStopped) this.#rejected(attempts);
    else this.#after(this.#random.below(60), () => this.#attempt(attempts));
  }

  /** No attempt was answered with success. */
  #rejected(attempts: Attempts): void {
    if (attempts.unanswered > 0 || attempts.isUnknown) {
      this.#finish(attempts, Number.POSITIVE_INFINITY);
      return;
    }
    this.#options.history.notExecuted(attempts.name);
    this.#options.history.end(attempts.operations, undefined);
    this.#options.world.events.clientOperations++;
    this.#think();
  }

  #finish(attempts: Attempts, endedAt: number): void {
    this.#options.history.end(attempts.operations, endedAt);
    this.#options.world.events.clientOperations++;
    this.#think();
  }

  /** Sends a request and waits for its answer, `undefined` when patience ends first. */
  #ask<FakeResponse>(
    machine: SimulatedMachine | undefined,
    rejection: FakeResponse,
    send: (machine: SimulatedMachine, respond: (response: FakeResponse) => void) => void,
    done: (response: FakeResponse | undefined) => void,
  ): void {
    const { time } = this.#options.world;
    let isOver = false;
    const conclude = (response: FakeResponse | undefined): void => {
      if (isOver) return;
      isOver = true;
      patience.isCancelled = true;
      done(response);
    };
    const patience = time.after(200 + this.#random.below(1500), () => conclude(undefined));
    if (machine === undefined) return;
    this.#after(this.#travelMs(), () => {
      const { process } = machine;
      if (process === undefined || !process.isUp) {
        conclude(rejection);
        return;
      }
      process.threads.later("request", 0, () =>
        send(machine, (response) => this.#after(this.#travelMs(), () => conclude(response))),
      );
    });
  }

  #choose(): SimulatedMachine | undefined {
    const machines = this.#options.machines();
    const known = machines.find(({ id }) => id === this.#leader);
    if (known?.isUp && this.#random.chance(0.9)) return known;
    return this.#anyMachine();
  }

  #anyMachine(): SimulatedMachine | undefined {
    const up = this.#options.machines().filter((machine) => machine.isUp);
    return up[this.#random.below(Math.max(1, up.length))];
  }

  #key(): string {
    return `logical/k${this.#random.below(this.#options.world.settings.keys)}`;
  }

  /** Never used twice in a run. */
  #value(): number {
    return this.#options.number * 1_000_000 + this.#options.history.next();
  }

  #writeOf(key: string, value: number): Write {
    return value === 0
      ? { key, value: undefined }
      : { key, value: encodeValue(value, this.#random.below(60)) };
  }

  #travelMs(): number {
    return 0.05 + this.#random.below(1000) / 2000;
  }

  #after(ms: number, run: () => void): void {
    this.#options.world.time.after(ms, run);
  }
}

function encodeValue(value: number, padding: number): Uint8Array {
  return new ByteWriter(VALUE_BYTES + padding).u64(value).raw(new Uint8Array(padding)).finish().slice();
}

function decodeValue(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 0 : new ByteReader(bytes).u64();
}
