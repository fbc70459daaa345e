// The leader's running tasks in external systems, and which others may start beside them.
import {
  ABANDONED_AFTER_MS,
  type ExternalWork,
  groupOf,
  parseWorkKey,
  queuePrefix,
} from "../model/external-work.ts";
import type { Work, WorkName } from "../state/work-guard.ts";

/** Identifies a task in its queue. Its key changes whenever it is rescheduled. */
export function taskOf({ kind, id }: ExternalWork): string {
  return `${kind}/${id}`;
}

const SUBJECTS: Readonly<Record<ExternalWork["kind"], (work: ExternalWork) => string>> = {
  lease: ({ id }) => `the revocation of the lease ${id}`,
  credential: ({ id }) => `the rotation of ${id}`,
  retry: ({ connection }) => `the retry of what ${connection} has rejected`,
};

export function guardedWorkOf(work: ExternalWork, nowMs: number): Work {
  const { namespace, accessor, kind, atMs } = work;
  const queue = queuePrefix(work);
  return {
    id: queue + taskOf(work),
    family: queue + groupOf(work),
    // Forced work has no time of its own, and must not wait.
    dueAtMs: atMs === 0 ? nowMs : atMs,
    postponesMs: atMs === 0 || kind === "credential" ? ABANDONED_AFTER_MS : 0,
    name: () => ({
      subject: SUBJECTS[kind]?.(work) ?? taskOf(work),
      place: { namespace, accessor },
      ...objectOf(work),
    }),
  };
}

function objectOf({ kind, id }: ExternalWork): Pick<WorkName, "lease" | "credential"> {
  if (kind === "lease") return { lease: id };
  if (kind !== "credential") return {};
  const [credentialKind = "", ...name] = id.split("/");
  return { credential: { kind: credentialKind, name: name.join("/") } };
}

export class RunningTasks {
  readonly #perGroup: number;
  readonly #queues = new Map<string, Map<ExternalWork, Promise<unknown>>>();
  readonly #reported = new Map<string, Set<string>>();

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
      this.#reported.get(queue)?.delete(key);
      if (running.size > 0) return;
      this.#queues.delete(queue);
      this.#reported.delete(queue);
    });
  }

  isBusy(queue: string): boolean {
    return this.#queues.has(queue);
  }

  /** The keys whose group has a running task. Each is returned once while the queue is busy. */
  newlyDelayed(queue: string, keys: readonly string[], most: number): string[] {
    const lanes = new Set(this.#queues.get(queue)?.keys().map(laneOf));
    if (lanes.size === 0) return [];
    const reported = this.#reported.getOrInsertComputed(queue, () => new Set());
    const delayed = keys
      .filter((key) => !reported.has(key) && lanes.has(laneOf(parseWorkKey(key))))
      .slice(0, most);
    for (const key of delayed) reported.add(key);
    return delayed;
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
