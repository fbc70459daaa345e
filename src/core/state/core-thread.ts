// The dependencies that the core's modules share on one thread. Each module picks those that it uses.
import type { Barrier } from "#core/barrier/barrier.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { StateCache } from "./state-cache.ts";
import type { Transactor } from "./transactor.ts";

export interface CoreThread {
  readonly store: KvReader;
  readonly status: NodeStatus;
  readonly barrier: Barrier;
  readonly cache: StateCache;
  readonly transactor: Transactor;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly pause: Pause;
  monotonicMs(): number;
  logTimeMs(): number;
}
