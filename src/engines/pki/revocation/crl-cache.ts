// Keeps the parts of revocation lists in memory: one more revocation does not encode 100,000 entries again.

export interface Entries {
  /** How many. */
  readonly length: number;
  readonly der: Uint8Array;
}

/** Entries one after another, among which others may still come. */
export interface RecentPage extends Entries {
  /** Names. */
  readonly first: string;
  readonly last: string;
}

/** Entries of a CA that cannot change any more, as DER. */
export interface Settled {
  /** When expired entries were last removed: then all are read again. */
  readonly tidiedMs: number;
  /** Name of the last entry. */
  readonly after: string;
  /** How many are in `chunks`. */
  readonly length: number;
  readonly chunks: readonly Uint8Array[];
  /** Those after them. */
  readonly recent: readonly RecentPage[];
}

export interface KeptList {
  /** The settings and times that the list was made with, as text. A list with another state is made anew. */
  readonly state: string;
  readonly der: Promise<Uint8Array>;
}

export class ListCache {
  /** By issuer and kind. */
  readonly lists = new Map<string, KeptList>();
  /** By CA. */
  readonly settled = new Map<string, Settled>();
}
