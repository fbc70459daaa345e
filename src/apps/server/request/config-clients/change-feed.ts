// Reports changes of this node's data to parts of the server that notify clients immediately. (Event
// subscribers use core/events, which collects changes for longer, so that many subscribers cost little.)

import { decodeEvents, type EventRecord } from "#core/state/event-record.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { EventRingReader, RingPlace } from "#storage/shared/event-ring.ts";

/** Changes that come shortly after each other are read together. */
const COLLECT_MS = 20;
const PAGE_BYTES = 256 * 1024;

export class ChangeFeed {
  readonly #ring: EventRingReader;
  readonly #pause: Pause;
  #place: RingPlace;

  constructor(ring: EventRingReader, pause: Pause) {
    this.#ring = ring;
    this.#pause = pause;
    this.#place = ring.end;
  }

  /** Whether there were changes that it cannot report individually, such as a snapshot from another node. */
  get hasMissed(): boolean {
    return this.#ring.positionOf(this.#place.index + 1) === undefined;
  }

  /** @returns when `signal` aborts, or changes were missed */
  async follow(take: (changes: readonly EventRecord[]) => void, signal: AbortSignal): Promise<void> {
    let isWhole = true;
    while (isWhole && !signal.aborted) {
      await this.#ring.changed(this.#place.position, signal);
      await this.#pause(COLLECT_MS, signal);
      if (!signal.aborted) isWhole = this.#read(take);
    }
  }

  #read(take: (changes: readonly EventRecord[]) => void): boolean {
    const { index, position: end } = this.#ring.end;
    let { position } = this.#place;
    while (position < end) {
      const page = this.#ring.read(position, PAGE_BYTES);
      if (!page || page.next === position) return false;
      take(page.entries.flatMap(({ bytes }) => decodeEvents(bytes)));
      position = page.next;
    }
    this.#place = { index, position };
    return true;
  }
}
