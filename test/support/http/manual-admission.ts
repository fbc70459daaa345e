import type { VaultError } from "#lib/base/vault-error.ts";
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";

/** Turns end and time passes when a test says so. */
export class ManualAdmission extends ThreadAdmission {
  #nowMs = 0;
  readonly #turn: (() => void)[] = [];
  readonly #timers: (() => void)[] = [];

  override monotonicMs(): number {
    return this.#nowMs;
  }

  override nextTurn(callback: () => void): void {
    this.#turn.push(callback);
  }

  override after(_ms: number, callback: () => void): void {
    this.#timers.push(callback);
  }

  get isIdle(): boolean {
    return this.#turn.length + this.#timers.length === 0;
  }

  turns(count: number): void {
    for (let turn = 0; turn < count; turn++) for (const callback of this.#turn.splice(0)) callback();
  }

  /** Every timer fires once. */
  advanceMs(ms: number): void {
    this.#nowMs += ms;
    for (const callback of this.#timers.splice(0)) callback();
  }
}

export function overloaded(detail: string): VaultError {
  return new ManualAdmission().refuse("large_response", { reason: "memory", detail });
}
