// Tracks whether the store works, for this node's log and the errors of clients while no node can serve.
import type { Logger } from "#lib/base/logger.ts";
import { UncertainWriteError } from "./confirmed-writes.ts";
import type { StoreFault } from "./shared-store.ts";

/** The shared status contains the position in this list plus 1; 0: no fault. */
const FAULTS: readonly StoreFault[] = ["unreachable", "full", "refusing"];
const EFFECTS: Readonly<Record<StoreFault, string>> = {
  unreachable: "is unreachable, so no node can be the leader",
  full: "is full, so no node can be the leader",
  refusing: "rejects requests, so no node can be the leader",
};
const RESUMES: Readonly<Record<StoreFault, string>> = {
  unreachable: "it is back",
  full: "there is free space",
  refusing: "that is fixed",
};

export interface StoreHealthOptions {
  readonly type: string;
  readonly faultOf: (error: unknown) => StoreFault;
  /** Called with the number of the fault, or 0. */
  readonly onFault: (fault: number) => void;
  readonly logger: Logger;
}

export class StoreHealth {
  readonly #options: StoreHealthOptions;
  #fault: StoreFault | undefined;
  /** Why the last request failed; `undefined`: it succeeded. */
  #reason: string | undefined;

  constructor(options: StoreHealthOptions) {
    this.#options = options;
  }

  failed(failure: unknown): void {
    const { type, faultOf, logger } = this.#options;
    const error = failure instanceof UncertainWriteError ? failure.cause : failure;
    const fault = faultOf(error);
    this.#reason = reasonOf(error);
    if (fault === this.#fault) return;
    // A store that is full or rejects requests may also lose connections.
    if (fault === "unreachable" && this.#fault !== undefined) return;
    this.#set(fault);
    logger.error(adviceOn(type, fault), { reason: this.#reason });
  }

  /** To be called after a successful read, which is possible from a full store too. */
  responded(): void {
    this.#reason = undefined;
    if (this.#fault === "unreachable") this.written();
  }

  written(): void {
    this.#reason = undefined;
    if (this.#fault === undefined) return;
    this.#set(undefined);
    this.#options.logger.info(`storage ${this.#options.type} is available again`);
  }

  /** @throws Error if the last request failed */
  requireWorking(): void {
    if (this.#reason !== undefined) throw new Error(`storage ${this.#options.type}: ${this.#reason}`);
  }

  #set(fault: StoreFault | undefined): void {
    this.#fault = fault;
    this.#options.onFault(fault === undefined ? 0 : FAULTS.indexOf(fault) + 1);
  }
}

function reasonOf(error: unknown): string {
  const { message, code = "" } = error as Error & { readonly code?: string };
  return message || code;
}

/** @param fault its number @returns `undefined` if there is no fault */
export function describeFault(type: string, fault: number): string | undefined {
  const kind = FAULTS[fault - 1];
  return kind && `storage ${type} ${EFFECTS[kind]}`;
}

/** The error for clients. @param fault its number @returns `undefined` if there is no fault */
export function rejectionFor(type: string, fault: number): string | undefined {
  const kind = FAULTS[fault - 1];
  return kind && `not executed: ${adviceOn(type, kind)}`;
}

function adviceOn(type: string, fault: StoreFault): string {
  return `storage ${type} ${EFFECTS[fault]}. Service resumes automatically when ${RESUMES[fault]}`;
}
