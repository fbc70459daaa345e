// Sends several requests at the same time, so that long work does not wait for one response after another.

const CONCURRENT_REQUESTS = 6;

/**
 * Calls `act` for each item. After an error no further item is begun. @throws the first error, after all
 * calls have ended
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
