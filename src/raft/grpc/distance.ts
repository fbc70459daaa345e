// How far away a peer is. Only its fastest ping tells: others are slow because a machine is busy, which would
// be busier still if it compressed what goes next door.

/** Sites that vote together are nearer. */
const FAR_MS = 10;
/** One a second. While a machine is busy, several are slow. */
const MIN_PINGS = 10;

export class Distance {
  #fastestMs = Number.POSITIVE_INFINITY;
  #pings = 0;

  /** In another region, where the link may be slow and paid for by the byte. */
  get isFar(): boolean {
    return this.#pings >= MIN_PINGS && this.#fastestMs >= FAR_MS;
  }

  responded(roundTripMs: number): void {
    this.#pings++;
    this.#fastestMs = Math.min(roundTripMs, this.#fastestMs);
  }
}
