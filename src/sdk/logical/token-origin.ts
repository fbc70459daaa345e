// The tokens from which a token descends, including across orphans.

export interface TokenCreator {
  readonly accessor: string;
  /** As stored in the token: the entity may have been merged since. "": none. May be `ROOT_CREATOR`. */
  readonly entityId: string;
}

/** In place of an entity, for a root token. Entity IDs are UUIDs, so none has this one. */
export const ROOT_CREATOR = "root";

/** A longer origin is incomplete: the token may descend from any other. */
export const MAX_ORIGIN = 16;
