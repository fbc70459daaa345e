// Decides whether a test file detects a mutant.
import { ENDLESS, type Failure, type Job } from "./reused-process.ts";

const TIMEOUT = /time[d ]*out|deadline|in time|not within|crashed/i;

/**
 * An earlier mutant may have left state behind, so a failure counts only if its test then passes without the
 * mutant. A busy machine can cause timeouts and crashes, so those must also repeat.
 * @returns the name of the test that detects it
 */
export async function detection(
  run: (job: Job) => Promise<Failure | undefined>,
  job: Job,
): Promise<string | undefined> {
  const failure = await run(job);
  if (failure === undefined || failure.message === ENDLESS) return failure?.name;
  const control = { ...job, mutant: undefined };
  // A test may depend on those before it.
  if ((await run({ ...control, only: failure.index })) && (await run(control))) return undefined;
  return TIMEOUT.test(failure.message) ? (await run(job))?.name : failure.name;
}
