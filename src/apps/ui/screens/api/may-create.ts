// Most writes create or replace an object, so a form that only means to create one checks first.
import { send } from "../../api/client.ts";
import { hasStatus } from "../../api/read.ts";
import { confirmed } from "../../parts/confirm.tsx";
import { isAllowedNow } from "../../state/capabilities.ts";
import { fill, t } from "../../texts/texts.ts";

export function confirmUnread(path: string): Promise<boolean> {
  return confirmed(fill(t.unreadQuestion, { path }), t.save);
}

/** Asks the user if the object cannot be read. @throws Error if it exists */
export async function mayCreate(path: string, name: string): Promise<boolean> {
  if (!(await isAllowedNow(path, ["read"]))) return confirmUnread(path);
  try {
    await send({ method: "GET", path, isQuiet: true });
  } catch (error) {
    if (hasStatus(error, 0)) throw error;
    // Some engines respond with 400 if they are not configured.
    return hasStatus(error, 400, 404) || confirmUnread(path);
  }
  throw new Error(fill(t.isThere, { name }));
}
