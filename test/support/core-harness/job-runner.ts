import { JobWork, type JobWorkOptions } from "#core/jobs/job-work.ts";
import { WorkRunner } from "#core/jobs/work-runner.ts";
import type { CoreThread } from "#core/state/core-thread.ts";

export function jobRunner(options: JobWorkOptions & Pick<CoreThread, "pause">): WorkRunner {
  return new WorkRunner(options, new JobWork(options));
}
