// The tokens from which a token descends, including across orphans.

export interface TokenCreator {
  readonly accessor: string;
  /** As stored in the token: the entity may have been merged since. "": none. */
  readonly entityId: string;
}

/** A longer origin is incomplete: the token may descend from any other. */
export const MAX_ORIGIN = 16;
