// Subjects the clients that wait for a slot of an external system to the memory budget and its metrics, so
// that a hung database cannot lock out other mounts.
import type { ExternalCallConditions, ExternalCallRunner } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
import { AdmissionQueue, RUNNING_PER_MOUNT } from "#lib/queues/admission-queue.ts";
import { HANDLER_BYTES } from "#lib/queues/handler-queue.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { EgressError } from "#sdk/logical/egress.ts";

const QUEUE = "external_call";

export class QueuedExternalCalls implements ExternalCallRunner {
  readonly #calls: ExternalCallRunner;
  readonly #host: QueueHost;
  readonly #queue: AdmissionQueue;

  constructor(calls: ExternalCallRunner, host: QueueHost) {
    this.#calls = calls;
    this.#host = host;
    this.#queue = new AdmissionQueue(host, {
      name: QUEUE,
      assuredLength: RUNNING_PER_MOUNT,
      maxRunning: () => 0,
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
    const host = this.#host;
    const sinceMs = host.monotonicMs();
    const place: { state: "waiting" | "started" | Error } = { state: "waiting" };
    // Renewals have their own line, so that a flood of new accounts does not displace them.
    const line = `${mount.entry.accessor} ${where.connection} ${purpose}`;
    const leave = this.#holdPlace({ line, remainingMs }, (error) => {
      place.state = error;
    });
    const start = (call: ExternalCall): Promise<T> => {
      leave();
      place.state = "started";
      host.observer?.started(QUEUE, host.monotonicMs() - sinceMs);
      return work(call);
    };
    const clientWaitsMs = (): number => (place.state instanceof Error ? 0 : remainingMs());
    try {
      const running = this.#calls.run(mount, where, start, { ...conditions, clientWaitsMs });
      host.budget.hold(running, HANDLER_BYTES);
      return await running;
    } catch (error) {
      leave();
      if (place.state === "waiting" && remainingMs() <= 0) host.observer?.refused(QUEUE, "abandoned");
      throw place.state instanceof Error ? unsent(place.state) : error;
    }
  }

  #holdPlace(...place: Parameters<AdmissionQueue["holdPlace"]>): () => void {
    try {
      return this.#queue.holdPlace(...place);
    } catch (error) {
      throw unsent(error as Error);
    }
  }
}

/** Only this failure lets the effect withdraw its intent. */
function unsent(cause: Error): EgressError {
  return new EgressError("busy", cause.message, { cause });
}
