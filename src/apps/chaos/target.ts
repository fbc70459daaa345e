import type { FaultDriver } from "./faults/fault-driver.ts";
import type { SkippedFault } from "./report/report.ts";
import type { Endpoint } from "./requester.ts";

/** The cluster under test, and what breaks it. */
export interface Target extends AsyncDisposable {
  readonly endpoints: readonly Endpoint[];
  readonly namespace: string;
  readonly driver: FaultDriver;
  /** A short name for a leader's address. */
  readonly labelOf: (address: string) => string;
  /** @param injected the names of the faults that occurred */
  readonly skippedFaults?: (injected: ReadonlySet<string>) => readonly SkippedFault[];
  /** Called after a failed run. */
  readonly keepLogs?: () => void;
}
