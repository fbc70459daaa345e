// An action applies to what the screen shows. Reads and deletions have no check-and-set, and that of writes
// misses a secret that was deleted and created again, which reuses its version numbers.
import { ApiError, HELD, needsApproval } from "../../api/client.ts";
import { isSame } from "../../api/json.ts";
import { hasStatus, unless } from "../../api/read.ts";
import type { Mount } from "../../state/mounts.ts";
import { fill, t } from "../../texts/texts.ts";
import { type Metadata, readMetadata, readSecret, type Secret, valuesPath } from "./kv.ts";

/** A KV v2 secret is identified by its version and time, and a KV v1 secret by its values. */
export type Seen = Pick<Secret, "version" | "created"> & Partial<Pick<Secret, "data">>;

export interface SecretOnScreen {
  readonly mount: Mount;
  readonly path: string;
  /** Shows the current state. */
  onOutdated?(): void;
}

const UNREADABLE = [403, HELD];

export function newestOf({ current, versions }: Metadata): Seen {
  return { version: current, created: versions.find(({ number }) => number === current)?.created ?? "" };
}

/** Uses the metadata if it can. @returns `undefined` if the secret does not exist @throws ApiError */
async function readNewest({ mount, path }: SecretOnScreen): Promise<Seen | undefined> {
  const metadata = await unless(UNREADABLE, readMetadata(mount, path));
  if (metadata) return newestOf(metadata);
  if (needsApproval(valuesPath(mount, path))) throw new ApiError(HELD, "");
  return readSecret(mount, path);
}

/** Calls `onOutdated`. @param text has the placeholder `{name}` */
export function outdated({ mount, path, onOutdated }: SecretOnScreen, text = t.changedBeforeAction): Error {
  onOutdated?.();
  return new Error(fill(text, { name: mount.path + path }));
}

/** Passes if the secret cannot be read. @throws Error unless `seen` is still the newest state */
export async function requireNewest(secret: SecretOnScreen, seen: Seen, text?: string): Promise<void> {
  let now: Seen | undefined;
  try {
    now = await readNewest(secret);
  } catch (error) {
    if (hasStatus(error, ...UNREADABLE)) return;
    throw error;
  }
  const isSameVersion = now?.version === seen.version && now.created === seen.created;
  if (!isSameVersion || (secret.mount.version === 1 && !isSame(now?.data, seen.data)))
    throw outdated(secret, text);
}

/** For a request that names its version. @throws Error if the number now stands for other values */
export async function requireVersion(secret: SecretOnScreen, seen: Seen, text?: string): Promise<void> {
  const now = await unless(UNREADABLE, readMetadata(secret.mount, secret.path));
  if (now?.versions.some(({ number, created }) => number === seen.version && created !== seen.created))
    throw outdated(secret, text);
}

/** @returns the query that reads exactly the values that were seen @throws Error if there is none */
export async function queryOfSeen(secret: SecretOnScreen, seen: Seen): Promise<Record<string, string>> {
  const { mount, path } = secret;
  const query = { version: String(seen.version) };
  if (mount.version === 2 && needsApproval(valuesPath(mount, path)))
    return requireVersion(secret, seen).then(() => query);
  try {
    if (mount.version === 2) {
      const now = await readSecret(mount, path, seen.version);
      if (!now?.data || now.created !== seen.created) throw outdated(secret);
      return query;
    }
  } catch (error) {
    // A policy may allow only the newest version.
    if (!hasStatus(error, ...UNREADABLE)) throw error;
  }
  await requireNewest(secret, seen);
  return {};
}
