// Lets clients wait for an external system in an admission line, so that the memory budget and the metrics
// count them and a hung database cannot lock out other mounts. Only the first ones compete for its slots.
import { DEFAULT_WIDTH } from "#core/effects/connection-slots.ts";
import type { ExternalCallConditions, ExternalCallRunner } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
import { AdmissionQueue, RUNNING_PER_MOUNT } from "#lib/queues/admission-queue.ts";
import { currentCaller, resumeCaller } from "#lib/queues/current-caller.ts";
import { HANDLER_BYTES } from "#lib/queues/handler-queue.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { EgressError } from "#sdk/logical/egress.ts";

export class QueuedExternalCalls implements ExternalCallRunner {
  readonly #calls: ExternalCallRunner;
  readonly #queue: AdmissionQueue;

  constructor(calls: ExternalCallRunner, host: QueueHost) {
    this.#calls = calls;
    this.#queue = new AdmissionQueue(host, {
      name: "external_call",
      assuredLength: RUNNING_PER_MOUNT,
      // The name of a line begins with its width.
      maxRunning: (line) => Math.max(1, Number.parseInt(line, 10)),
    });
  }

  holdReason(): string | undefined {
    return this.#calls.holdReason();
  }

  async run<T>(
    mount: OpenMount,
    where: Connection,
    work: (call: ExternalCall) => Promise<T>,
    conditions: ExternalCallConditions = {},
  ): Promise<T> {
    const { clientWaitsMs: remainingMs, purpose } = conditions;
    // Revocations and other background work are never rejected.
    if (!remainingMs) return await this.#calls.run(mount, where, work, conditions);
    // Renewals have their own line, so that a flood of new accounts does not displace them.
    const line = `${where.width ?? DEFAULT_WIDTH} ${mount.entry.accessor} ${where.connection} ${purpose}`;
    const caller = currentCaller();
    let isAdmitted = false;
    try {
      return await this.#queue.run({ line, bytes: HANDLER_BYTES, remainingMs }, () => {
        isAdmitted = true;
        // The end of another caller's work starts this one.
        return resumeCaller(caller, () => this.#calls.run(mount, where, work, conditions));
      });
    } catch (cause) {
      // Only this failure lets the effect withdraw its intent.
      throw isAdmitted ? cause : new EgressError("busy", (cause as Error).message, { cause });
    }
  }
}
