const CONCURRENT_REQUESTS = 6;

/**
 * Calls `act` for each item, starting no more after an error. @throws the first error, once all calls have
 * finished
 */
export async function forEachParallel<T>(
  items: Iterable<T>,
  act: (item: T) => Promise<unknown>,
): Promise<void> {
  const left = items[Symbol.iterator]();
  const errors: unknown[] = [];
  const actOnNext = async (): Promise<void> => {
    while (errors.length === 0) {
      const { done, value } = left.next();
      if (done) return;
      await act(value).catch((error: unknown) => errors.push(error));
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_REQUESTS }, actOnNext));
  if (errors.length > 0) throw errors[0];
}
