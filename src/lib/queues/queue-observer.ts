// The names under which queues and their refusals appear in metrics (docs/operate/overload.md).

const OF_A_QUEUE = ["memory", "backlog", "timeout", "abandoned"] as const;

/** The places where work waits or is refused, each with its possible reasons. */
export const REFUSALS = {
  connection: ["limit", "backlog", "idle", "slow_reader"],
  request: ["memory"],
  forwarded_body: ["memory"],
  handshake: OF_A_QUEUE,
  login: OF_A_QUEUE,
  login_forwarding: OF_A_QUEUE,
  write: OF_A_QUEUE,
  forwarding: OF_A_QUEUE,
  large_body: OF_A_QUEUE,
  large_response: OF_A_QUEUE,
  password_hash: OF_A_QUEUE,
  key_generation: OF_A_QUEUE,
  key_use: OF_A_QUEUE,
  hsm: OF_A_QUEUE,
  external_call: OF_A_QUEUE,
  outbound: OF_A_QUEUE,
} as const;

export type QueueName = keyof typeof REFUSALS;
export const QUEUE_NAMES = Object.keys(REFUSALS) as readonly QueueName[];
type RefusalReason = (typeof REFUSALS)[QueueName][number];

export interface Refusal {
  readonly reason: RefusalReason;
  /** For the client. */
  readonly detail: string;
  /** Shows the backlog if the work has already left its line. */
  readonly waitedMs?: number;
}

export const ABANDONED: Refusal = { reason: "abandoned", detail: "the client is no longer waiting" };

export interface QueueObserver {
  started(queue: QueueName, waitedMs: number): void;
  refused(queue: QueueName, reason: RefusalReason): void;
}
