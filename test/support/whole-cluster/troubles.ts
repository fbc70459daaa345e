// Counts the faults and operations in progress, because some promises hold only for a single trouble.

export class Troubles {
  #running = 0;
  #begun = 0;

  async during(trouble: () => Promise<void>): Promise<void> {
    this.#begun++;
    this.#running++;
    await trouble().finally(() => this.#running--);
  }

  /** For a trouble in progress. @returns whether it has been the only one since this call */
  watch(): () => boolean {
    const [wasAlone, begun] = [this.#running === 1, this.#begun];
    return () => wasAlone && this.#begun === begun;
  }
}
