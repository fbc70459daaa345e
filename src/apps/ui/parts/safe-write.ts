// Most writes create or replace an object, and few paths have check-and-set. These checks keep a form from
// overwriting what it does not show. test/unit/apps/ui/writes.test.ts lists which write uses which.
import { send } from "../api/client.ts";
import { isSame, type JsonObject } from "../api/json.ts";
import { hasStatus } from "../api/read.ts";
import { isAllowedNow } from "../state/capabilities.ts";
import { fill, t } from "../texts/texts.ts";
import { confirmed } from "./confirm.tsx";

/** @returns `undefined` if the object cannot be read */
export async function exists(path: string, query: Record<string, string> = {}): Promise<boolean | undefined> {
  if (!(await isAllowedNow(path, ["read"]))) return undefined;
  try {
    await send({ method: "GET", path, query, isQuiet: true });
    return true;
  } catch (error) {
    if (hasStatus(error, 0)) throw error;
    // Some engines respond with 400 if they are not configured.
    return hasStatus(error, 400, 404) ? false : undefined;
  }
}

export function existsError(name: string): Error {
  return new Error(fill(t.isThere, { name }));
}

export function confirmUnread(path: string): Promise<boolean> {
  return confirmed(fill(t.unreadQuestion, { path }), t.save);
}

/** For an object that was deleted while its editor was open. */
export function confirmRecreation(path: string): Promise<boolean> {
  return confirmed(fill(t.recreateQuestion, { path }), t.create);
}

/** Repeats the check of `mayCreate` after a question, which can stay open long. @throws Error if it exists */
export async function requireAbsent(path: string, name: string): Promise<void> {
  if (await exists(path)) throw existsError(name);
}

/** Asks the user if the object cannot be read. @throws Error if it exists */
export async function mayCreate(path: string, name: string): Promise<boolean> {
  const isThere = await exists(path);
  if (isThere) throw existsError(name);
  return isThere === false || confirmUnread(path);
}

/**
 * The fields to send to a path that keeps omitted ones.
 *
 * @param shown the fields when the form was opened @param stored the fields as they were just read
 * @returns `undefined` if the user changed nothing @throws Error if another user changed the same field
 */
export function editedFields(
  shown: JsonObject,
  typed: JsonObject,
  stored: JsonObject,
): JsonObject | undefined {
  const edited = Object.entries(typed).filter(([name, value]) => !isSame(value, shown[name]));
  for (const [name, value] of edited)
    if (!isSame(stored[name], shown[name]) && !isSame(stored[name], value))
      throw new Error(fill(t.changedMeanwhile, { name }));
  return edited.length > 0 ? Object.fromEntries(edited) : undefined;
}
