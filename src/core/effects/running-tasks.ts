// The leader's running tasks in external systems, and which others may start beside them.
import { type ExternalWork, groupOf, parseWorkKey } from "../model/external-work.ts";

/** Identifies a task in its queue. Its key changes whenever it is rescheduled. */
export function taskOf({ kind, id }: ExternalWork): string {
  return `${kind}/${id}`;
}

export class RunningTasks {
  readonly #perGroup: number;
  readonly #queues = new Map<string, Map<ExternalWork, Promise<unknown>>>();

  /** @param perGroup a group with this many running tasks is full, and so is a queue with that many groups */
  constructor(perGroup: number) {
    this.#perGroup = perGroup;
  }

  add<T>(queue: string, key: string, outcome: Promise<T>): Promise<T> {
    const running = this.#queues.getOrInsertComputed(queue, () => new Map());
    const work = parseWorkKey(key);
    running.set(work, outcome);
    return outcome.finally(() => {
      running.delete(work);
      if (running.size === 0) this.#queues.delete(queue);
    });
  }

  startable(queue: string, keys: readonly string[]): string[] {
    const running = [...(this.#queues.get(queue)?.keys() ?? [])];
    const groups = Map.groupBy(running, laneOf);
    const isFull = running.length >= this.#perGroup ** 2;
    return keys.filter((key) => {
      const work = parseWorkKey(key);
      const peers = groups.get(laneOf(work)) ?? [];
      if (peers.length >= this.#perGroup || (isFull && work.atMs > 0)) return false;
      return !peers.some((peer) => taskOf(peer) === taskOf(work));
    });
  }

  async finished(): Promise<void> {
    await Promise.all([...this.#queues.values()].flatMap((running) => [...running.values()]));
  }
}

/** Forced work has time 0. It waits for no other work, not even for a slow attempt at the same task. */
function laneOf(work: ExternalWork): string {
  return work.atMs === 0 ? "forced" : groupOf(work);
}
