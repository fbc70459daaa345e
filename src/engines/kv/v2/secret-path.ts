// Shared by the paths data/, delete/, undelete/, destroy/, metadata/ and subkeys/, which all name a key.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { KvMount } from "./mount-settings.ts";
import type { SecretKey } from "./secret-key.ts";
import { keyPath } from "./stored-keys.ts";

/** Vault's clients distinguish a missing secret from an unknown path by the empty body. */
export function nothingToPatch(): Response {
  return { status: 404, raw: { contentType: "application/json", body: EMPTY_BYTES } };
}

export const secretPathField = text("Path of the secret.");

interface NamesSecret {
  readonly path?: string;
}

/** Whether the key exists, even without versions: a write is then an update. */
export function secretExists(_mount: KvMount, call: ReadCall): boolean {
  return call.storage.get(keyPath(pathOf(call))) !== undefined;
}

export function pathOf({ fields }: { fields: NamesSecret }): string {
  return fields.path ?? "";
}

export function eventVersions(
  key: Pick<SecretKey, "currentVersion" | "oldestVersion" | "hasBeenFull">,
): Record<string, string> {
  return {
    current_version: String(key.currentVersion),
    oldest_version: String(key.hasBeenFull ? key.oldestVersion : 0),
  };
}

interface SecretCall extends Pick<ReadCall, "cachedStorage" | "request"> {
  readonly fields: NamesSecret;
}

/** Wraps a handler that needs a secret's path, and handles requests without one. */
export function forSecret<Call extends SecretCall, Result>(
  handle: (path: string, call: Call, mount: KvMount) => Result,
): (mount: KvMount, call: Call) => Result | Response | undefined {
  return (mount, call) => {
    mount.requireReady(call.cachedStorage);
    const path = pathOf(call);
    if (path !== "") return handle(path, call, mount);
    if (call.request.path.endsWith("/")) return undefined;
    const reason = "Non-listing operations on the root of a K/V v2 mount are not supported.";
    return { status: 404, warnings: [reason] };
  };
}
