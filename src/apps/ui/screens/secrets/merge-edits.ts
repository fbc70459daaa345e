// Merges two concurrent edits of a secret by name.
import { isSame, type JsonObject } from "../../api/json.ts";

/** The result of a save that failed because of a newer version. */
export class ConflictError extends Error {
  readonly merged: JsonObject;

  constructor(message: string, merged: JsonObject) {
    super(message);
    this.name = "ConflictError";
    this.merged = merged;
  }
}

/** @param base the common original version. For names that both have changed, `mine` is used. */
export function mergeEdits(base: JsonObject, mine: JsonObject, theirs: JsonObject): JsonObject {
  const names = new Set([...Object.keys(mine), ...Object.keys(theirs)]);
  const merged = [...names].flatMap((name) => {
    const from = isSame(mine[name], base[name]) ? theirs : mine;
    return Object.hasOwn(from, name) ? [[name, from[name]] as const] : [];
  });
  return Object.fromEntries(merged);
}
