// Caches encoded CRL parts, so one more revocation does not re-encode 100,000 entries.

export interface Entries {
  /** Number of entries. */
  readonly length: number;
  readonly der: Uint8Array;
}

/** Consecutive entries, between which late commits may still insert others. */
export interface RecentPage extends Entries {
  /** Entry names. */
  readonly first: string;
  readonly last: string;
}

/** Entries of a CA that cannot change any more, as DER. */
export interface Settled {
  /** When expired entries were last removed. A change invalidates the cache. */
  readonly tidiedMs: number;
  /** Name of the last entry. */
  readonly after: string;
  /** How many are in `chunks`. */
  readonly length: number;
  readonly chunks: readonly Uint8Array[];
  /** The entries after `chunks`. */
  readonly recent: readonly RecentPage[];
}

export interface KeptList {
  /** The settings and times that the CRL was built with. It is rebuilt when they differ. */
  readonly state: string;
  readonly der: Promise<Uint8Array>;
}

export class ListCache {
  /** By issuer and kind. */
  readonly lists = new Map<string, KeptList>();
  /** By CA. */
  readonly settled = new Map<string, Settled>();
}
