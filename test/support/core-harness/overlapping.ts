import type { TestCore } from "./test-core.ts";

/** Runs the handler of `second` while the writes of `first` are accepted but not yet applied. */
export async function overlapping<A, B>(
  core: TestCore,
  first: () => Promise<A>,
  second: () => Promise<B>,
): Promise<[A, B]> {
  const { consensus } = core;
  consensus.hold();
  const earlier = first();
  await core.until(() => consensus.pending === 1, "the first proposal");
  const later = second();
  await core.until(() => consensus.pending + consensus.parked === 2, "the second proposal");
  consensus.release();
  return await Promise.all([earlier, later]);
}
