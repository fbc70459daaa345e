// Counts events on this thread. A handle is resolved once; adding allocates nothing.
export class Counter {
  #total = 0;
  #beforeInterval = 0;
  #lastInterval = 0;

  add(by = 1): void {
    this.#total += by;
  }

  /** Adopts a count that is kept elsewhere. It only grows. */
  setTotal(total: number): void {
    this.#total = total;
  }

  get total(): number {
    return this.#total;
  }

  /** The sum of the last whole interval. */
  get lastInterval(): number {
    return this.#lastInterval;
  }

  /** The sum since the last whole interval. */
  get sinceInterval(): number {
    return this.#total - this.#beforeInterval;
  }

  /** Closes the current interval. */
  turn(): void {
    this.#lastInterval = this.#total - this.#beforeInterval;
    this.#beforeInterval = this.#total;
  }
}
