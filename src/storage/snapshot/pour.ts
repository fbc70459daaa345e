/** What Node.js's streams and those of `tar-stream` have in common. */
interface Destination {
  readonly destroyed: boolean;
  write(part: Uint8Array): boolean;
  end(last: undefined): unknown;
  destroy(error: Error): unknown;
  on(event: "drain" | "close", listener: () => void): unknown;
}

/**
 * Like `pipeline`, but errors go to the destination's reader, who may also stop early. It resolves only after
 * `parts` is closed, so that whatever `parts` reads from can then be released.
 */
export async function pour(
  parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  to: Destination,
): Promise<void> {
  let resume = (): void => {};
  for (const event of ["drain", "close"] as const) to.on(event, () => resume());
  try {
    for await (const part of parts) {
      if (to.destroyed) return;
      if (!to.write(part))
        await new Promise<void>((resolve) => {
          resume = resolve;
        });
    }
    to.end(undefined);
  } catch (error) {
    to.destroy(error as Error);
  }
}
