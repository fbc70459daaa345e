import { lineOfDuplicateKey } from "#lib/secret-files/json-file.ts";
import { UnreadableFile } from "#lib/secret-files/secret-file.ts";

/** For JSON that a user has typed: `JSON.parse` would silently drop one of the values. */
export function lineOfRepeatedKey(json: string): number | undefined {
  try {
    return lineOfDuplicateKey(json);
  } catch (error) {
    // The limits are those of imported files. A stored value may exceed them.
    if (error instanceof UnreadableFile) return undefined;
    throw error;
  }
}
