import type { StateWrite } from "#storage/state/applied-state.ts";

export interface SimulatedVolume {
  /** Calls `write` once the batch has room. */
  store(batch: readonly StateWrite[], write: () => void): void;
  replaced(): void;
}
