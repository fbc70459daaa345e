const CONCURRENCY = 16;

/** Maps items with a limited number of concurrent requests. */
export async function inBatches<T, R>(items: Iterable<T>, ask: (item: T) => Promise<R>): Promise<R[]> {
  const responses: R[] = [];
  const queue = [...items].entries();
  const work = async (): Promise<void> => {
    for (const [at, item] of queue) responses[at] = await ask(item);
  };
  // All workers finish first, so that no request is still running when the scratch space is deleted.
  const workers = await Promise.allSettled(Array.from({ length: CONCURRENCY }, work));
  for (const worker of workers) if (worker.status === "rejected") throw worker.reason;
  return responses;
}
