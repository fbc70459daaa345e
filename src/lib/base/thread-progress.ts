// Tells a busy thread from a hung one: many requests can share one turn, during which no timer runs.
let listener: (() => void) | undefined;

/** Replaces this thread's listener. */
export function onThreadProgress(report: () => void): void {
  listener = report;
}

export function noteThreadProgress(): void {
  listener?.();
}
