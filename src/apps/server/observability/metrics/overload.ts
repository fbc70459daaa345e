// Metrics of queues, memory budgets and refusals (docs/operate/overload.md).
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { BodyBudget } from "#lib/http/body-budget.ts";
import type { Histogram } from "#lib/metrics/histogram.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import { QUEUE_NAMES, type QueueName, type QueueObserver, REFUSALS } from "#lib/queues/queue-observer.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { systemClock } from "../../system-clock.ts";

type ThreadData = Pick<RequestThreadData, "index" | "plan" | "memory">;

/** The other places refuse work without letting it wait. */
const QUEUES = Object.entries<readonly string[]>(REFUSALS).flatMap(([queue, reasons]) =>
  reasons.includes("timeout") ? [queue] : [],
);

/** These can happen to one client on an idle node, so they are no sign of overload. */
const CLIENTS_OWN: ReadonlySet<string> = new Set(["idle", "slow_reader", "abandoned"]);

export function meteredAdmission(meter: Meter, data: ThreadData): ThreadAdmission {
  const budget = new MemoryBudget(data.plan.clientBytes, data.memory.requests);
  const admission = new ThreadAdmission(budget, observerOf(meter, new NodeStatus(data.memory.status)));
  meter.gauges(() => queueGauges(admission));
  // Budgets belong to the node, and the gauges of all threads are added.
  if (data.index === 0) meter.gauges(() => budgetGauges(budget, data));
  return admission;
}

function observerOf(meter: Meter, status: NodeStatus): QueueObserver {
  // No rate can be computed from a series that begins with an event.
  for (const [queue, reasons] of Object.entries(REFUSALS))
    for (const reason of reasons) meter.counter("coffer.overload_rejections", { queue, reason });
  const logins = meter.counter("coffer.logins_rejected");
  const waits: Partial<Record<QueueName, Histogram>> = {};
  return {
    started(queue, waitedMs) {
      waits[queue] ??= meter.histogram("coffer.queue_wait_seconds", { queue });
      waits[queue].observe(waitedMs / 1000);
    },
    refused(queue, reason) {
      meter.counter("coffer.overload_rejections", { queue, reason }).add();
      if (queue === "login" || queue === "login_forwarding") logins.add();
      if (CLIENTS_OWN.has(reason)) return;
      status.set("refusedQueue", QUEUE_NAMES.indexOf(queue));
      status.set("refusedAtMs", Math.floor(systemClock.monotonicMs()));
    },
  };
}

function queueGauges({ lines }: QueueHost): GaugeReading[] {
  const lengths = new Map(QUEUES.map((queue) => [queue, 0]));
  for (const { queue, length } of lines) lengths.set(queue, (lengths.get(queue) ?? 0) + length);
  return Array.from(lengths, ([queue, length]) => gauge("coffer.queue_length", length, { queue }));
}

function budgetGauges(clients: MemoryBudget, { plan, memory }: ThreadData): GaugeReading[] {
  const { bodies, anonymousBodies, forwardedBodies } = plan.bodyBytes;
  const budgets = [
    ["clients", clients.usedBytes("work") + clients.usedBytes("unsent"), plan.clientBytes],
    ["large_bodies", BodyBudget.usedBytes(memory.bodies), bodies],
    ["anonymous_bodies", BodyBudget.usedBytes(memory.anonymousBodies), anonymousBodies],
    ["forwarded_bodies", BodyBudget.usedBytes(memory.forwardedBodies), forwardedBodies],
  ] as const;
  return budgets.flatMap(([budget, used, limit]) => [
    gauge("coffer.memory_budget_used_bytes", used, { budget }),
    gauge("coffer.memory_budget_limit_bytes", limit, { budget }),
  ]);
}
