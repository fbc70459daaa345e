// Measures the duration and failures of external calls. Database metrics have Vault's names.
import type { ExternalCallConditions, ExternalCallRunner } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
import type { Counter } from "#lib/metrics/counter.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import type { Timer } from "#lib/metrics/timer.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";

type Purpose = NonNullable<ExternalCallConditions["purpose"]>;

interface Instruments {
  readonly timer: Timer;
  readonly failures: Counter;
}

export class MeteredExternalCalls implements ExternalCallRunner {
  readonly #externalCalls: ExternalCallRunner;
  readonly #ofDatabases: Readonly<Record<Purpose, Instruments>>;

  constructor(externalCalls: ExternalCallRunner, meter: Meter) {
    this.#externalCalls = externalCalls;
    const update = {
      timer: meter.timer("database.UpdateUser"),
      failures: meter.counter("database.UpdateUser.error"),
    };
    this.#ofDatabases = {
      create: { timer: meter.timer("database.NewUser"), failures: meter.counter("database.NewUser.error") },
      renew: update,
      change: update,
      revoke: {
        timer: meter.timer("database.DeleteUser"),
        failures: meter.counter("database.DeleteUser.error"),
      },
    };
  }

  holdReason(): string | undefined {
    return this.#externalCalls.holdReason();
  }

  async run<T>(
    mount: OpenMount,
    where: Connection,
    work: (externalCall: ExternalCall) => Promise<T>,
    conditions: ExternalCallConditions = {},
  ): Promise<T> {
    const { purpose } = conditions;
    const instruments = mount.entry.type === "database" && purpose && this.#ofDatabases[purpose];
    if (!instruments) return this.#externalCalls.run(mount, where, work, conditions);
    const startedMs = performance.now();
    try {
      return await this.#externalCalls.run(mount, where, work, conditions);
    } catch (error) {
      instruments.failures.add();
      throw error;
    } finally {
      instruments.timer.observe(performance.now() - startedMs);
    }
  }
}
