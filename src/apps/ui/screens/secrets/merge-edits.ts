// Merges two concurrent edits of a secret by name.
import { isSame, type JsonObject, ownValue } from "../../api/json.ts";

/** The result of a save that failed because of a newer version. */
export class ConflictError extends Error {
  readonly merged: JsonObject;

  constructor(message: string, merged: JsonObject) {
    super(message);
    this.name = "ConflictError";
    this.merged = merged;
  }
}

/**
 * @param base the newest values when the editor was opened, even if it showed an older version
 * @returns for a name that both have changed, the value of `mine`
 */
export function mergeEdits(base: JsonObject, mine: JsonObject, theirs: JsonObject): JsonObject {
  const names = new Set([...Object.keys(mine), ...Object.keys(theirs)]);
  const merged = [...names].flatMap((name) => {
    const from = isSame(ownValue(mine, name), ownValue(base, name)) ? theirs : mine;
    return Object.hasOwn(from, name) ? [[name, from[name]] as const] : [];
  });
  return Object.fromEntries(merged);
}
