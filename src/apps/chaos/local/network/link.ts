// Traffic from one node to another: held back while the link is cut, delayed while it is slow.

export class Link {
  #isCut = false;
  /** Added to everything in transit. */
  delayMs = 0;
  readonly #waiting = new Set<() => void>();

  get isCut(): boolean {
    return this.#isCut;
  }

  cut(): void {
    this.#isCut = true;
  }

  /** Delivers the traffic that was held back, as TCP retransmits lost segments. */
  heal(): void {
    this.#isCut = false;
    this.delayMs = 0;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const resume of waiting) resume();
  }

  /** Calls `resume` once, when the link heals. @returns a function that cancels the call */
  whenHealed(resume: () => void): () => void {
    this.#waiting.add(resume);
    return () => this.#waiting.delete(resume);
  }
}
