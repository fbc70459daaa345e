// A graceful shutdown with a deadline, for a server that no service manager kills.
import type { Logger } from "#lib/base/logger.ts";

/** Well above the deadlines of the individual steps. */
export const SHUTDOWN_MS = 90_000;

/**
 * The deadline also applies after `stop` has settled, because a thread that it left keeps the process alive.
 * @returns the exit code
 */
export async function stopInTime(
  stop: () => Promise<void>,
  logger: Logger,
  abandon: (reason: string) => void,
): Promise<number> {
  setTimeout(() => abandon(`the shutdown timed out after ${SHUTDOWN_MS / 1000} s`), SHUTDOWN_MS).unref();
  try {
    await stop();
    return 0;
  } catch (error) {
    logger.error("the shutdown failed", { error: String(error) });
    return 1;
  }
}
