// Classifies errors of a store by code, number or text.
import type { StoreFault } from "#storage/shared-log/shared-store.ts";

export interface FaultPatterns {
  /** Absent: the store has no limit that its users can reach. */
  readonly full?: RegExp;
  readonly rejecting: RegExp;
}

/** Errors that match neither pattern count as `unreachable`. */
export function classifyBy({ full, rejecting }: FaultPatterns): (error: unknown) => StoreFault {
  return (error) => {
    const { code = "", errno = "", message } = error as NodeJS.ErrnoException;
    const text = `${code} ${errno} ${message}`;
    if (full?.test(text) || /no space left|disk full/i.test(text)) return "full";
    return rejecting.test(text) ? "refusing" : "unreachable";
  };
}
