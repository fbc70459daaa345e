// Metrics of seals, sealing and unsealing under Vault's names. An outage of a remote seal shows here first.
import { type KeyUse, SealManager, type SealManagerOptions } from "#core/sealing/seal-manager.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { Counter } from "#lib/metrics/counter.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import type { Timer } from "#lib/metrics/timer.ts";
import type { Seal, SealHealth, SealPurpose, UnwrapOutcome, WrapOutcome } from "#seals/seal.ts";

/** Created at the start, so that a node with Shamir's seal reports them as 0. */
export function sealMeters(meter: Meter, name: string) {
  const labels = { seal_wrapper_name: name };
  return {
    encrypt: {
      count: meter.counter("seal.encrypt", labels),
      errors: meter.counter("seal.encrypt.error", labels),
      timer: meter.timer("seal.encrypt.time", labels),
    },
    decrypt: {
      count: meter.counter("seal.decrypt", labels),
      errors: meter.counter("seal.decrypt.error", labels),
      timer: meter.timer("seal.decrypt.time", labels),
    },
  };
}

export interface MeteredSealOptions {
  readonly name: string;
  readonly meter: Meter;
  readonly clock: Clock;
  /** Called when a health check finds another state than the one before. */
  readonly onHealth?: (health: SealHealth) => void;
}

export class MeteredSeal implements Seal {
  readonly type: string;
  readonly unsealsBy: Seal["unsealsBy"];
  readonly #seal: Seal;
  readonly #encrypt;
  readonly #decrypt;
  readonly #clock: Clock;
  readonly #onHealth: (health: SealHealth) => void;
  #wasHealthy = true;
  #unreachableSinceMs: number | undefined;
  /** A seal that lacks its newest key, or the permission to encrypt, can still decrypt. */
  #isUnableToWrap = false;
  /** Since when the seal has been unable to decrypt. */
  #foreignSinceMs: number | undefined;

  constructor(seal: Seal, { name, meter, clock, onHealth = () => {} }: MeteredSealOptions) {
    this.#seal = seal;
    this.#onHealth = onHealth;
    this.#clock = clock;
    this.type = seal.type;
    this.unsealsBy = seal.unsealsBy;
    const meters = sealMeters(meter, name);
    this.#encrypt = meters.encrypt;
    this.#decrypt = meters.decrypt;
  }

  /** 0: the seal could be reached when it was last needed. */
  get unreachableSeconds(): number {
    return this.#unreachableSinceMs === undefined
      ? 0
      : (this.#clock.monotonicMs() - this.#unreachableSinceMs) / 1000;
  }

  /** The seal is reachable and can decrypt what it encrypted. */
  get isHealthy(): boolean {
    return this.failingForMs === undefined;
  }

  /** The seal could not decrypt the last ciphertext. */
  get isForeign(): boolean {
    return this.#foreignSinceMs !== undefined;
  }

  get failingForMs(): number | undefined {
    const sinceMs = Math.min(this.#unreachableSinceMs ?? Infinity, this.#foreignSinceMs ?? Infinity);
    return sinceMs === Infinity ? undefined : this.#clock.monotonicMs() - sinceMs;
  }

  async wrap(secret: Secret, purpose: SealPurpose): Promise<WrapOutcome> {
    const outcome = await this.#measured(this.#encrypt, "wrapped", () => this.#seal.wrap(secret, purpose));
    this.#noteWrap(outcome.kind === "wrapped");
    // The seal has now wrapped a root key that it can unwrap.
    if (outcome.kind === "wrapped" && purpose === "root-key") this.#foreignSinceMs = undefined;
    return outcome;
  }

  async unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome> {
    const outcome = await this.#measured(this.#decrypt, "unwrapped", () => this.#seal.unwrap(blob, purpose));
    this.#note(outcome.kind === "unreachable" || this.#isUnableToWrap);
    if (outcome.kind === "unwrapped") this.#foreignSinceMs = undefined;
    else if (outcome.kind !== "unreachable") this.#foreignSinceMs ??= this.#clock.monotonicMs();
    return outcome;
  }

  needsRewrap(blob: Uint8Array): boolean {
    return this.#seal.needsRewrap(blob);
  }

  async checkHealth(): Promise<SealHealth> {
    const health = await this.#seal.checkHealth();
    this.#noteWrap(health.healthy);
    if (health.healthy !== this.#wasHealthy) this.#onHealth(health);
    this.#wasHealthy = health.healthy;
    return health;
  }

  close(): Promise<void> {
    return this.#seal.close();
  }

  async #measured<O extends WrapOutcome | UnwrapOutcome>(
    { count, errors, timer }: Measured,
    good: O["kind"],
    run: () => Promise<O>,
  ): Promise<O> {
    const startedMs = this.#clock.monotonicMs();
    const outcome = await run();
    timer.observe(this.#clock.monotonicMs() - startedMs);
    count.add();
    if (outcome.kind !== good) errors.add();
    return outcome;
  }

  #noteWrap(hasWorked: boolean): void {
    this.#isUnableToWrap = !hasWorked;
    this.#note(!hasWorked);
  }

  #note(isUnreachable: boolean): void {
    if (!isUnreachable) this.#unreachableSinceMs = undefined;
    else this.#unreachableSinceMs ??= this.#clock.monotonicMs();
  }
}

interface Measured {
  readonly count: Counter;
  readonly errors: Counter;
  readonly timer: Timer;
}

export class MeteredSealManager extends SealManager {
  readonly #unseal: Timer;
  readonly #seal: Timer;

  constructor(options: SealManagerOptions, meter: Meter) {
    const preSeal = meter.timer("core.pre_seal");
    super({ ...options, quiesce: () => timed(preSeal, () => options.quiesce()) });
    this.#unseal = meter.timer("core.unseal");
    this.#seal = meter.timer("core.seal_internal");
    // Vault measures here what it loads after unsealing. This server loads everything on demand.
    meter.timer("core.post_unseal");
  }

  override submit(keyText: string, use: KeyUse = "unseal"): Promise<void> {
    return this.#unsealing(() => super.submit(keyText, use));
  }

  override unsealItself(): Promise<string | undefined> {
    return this.#unsealing(() => super.unsealItself());
  }

  override seal(): Promise<void> {
    return this.isSealed ? super.seal() : timed(this.#seal, () => super.seal());
  }

  async #unsealing<T>(run: () => Promise<T>): Promise<T> {
    const wasSealed = this.isSealed;
    const startedMs = performance.now();
    const result = await run();
    if (wasSealed && !this.isSealed) this.#unseal.observe(performance.now() - startedMs);
    return result;
  }
}

async function timed<T>(timer: Timer, run: () => Promise<T>): Promise<T> {
  const startedMs = performance.now();
  try {
    return await run();
  } finally {
    timer.observe(performance.now() - startedMs);
  }
}
