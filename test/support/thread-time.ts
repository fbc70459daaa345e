// Measures CPU time, which unlike elapsed time does not depend on what else the machine runs.

/** The CPU time that `work` takes in this thread: time in which other programs run does not count. */
export function processorMs(work: () => void): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000;
}

/** The most CPU time that this thread spends between two turns of its event loop during `work`. */
export async function longestBlockMs(work: () => Promise<unknown>): Promise<number> {
  let before = process.threadCpuUsage();
  let longestMs = 0;
  const note = (): void => {
    const { user, system } = process.threadCpuUsage(before);
    longestMs = Math.max(longestMs, (user + system) / 1000);
    before = process.threadCpuUsage();
  };
  const timer = setInterval(note, 1);
  await work().finally(() => clearInterval(timer));
  note();
  return longestMs;
}
