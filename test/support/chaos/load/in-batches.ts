const AT_ONCE = 16;

/** Asks a server many things, a few at a time. */
export async function inBatches<T, R>(items: Iterable<T>, ask: (item: T) => Promise<R>): Promise<R[]> {
  const responses: R[] = [];
  const queue = [...items].entries();
  const work = async (): Promise<void> => {
    for (const [at, item] of queue) responses[at] = await ask(item);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return responses;
}
