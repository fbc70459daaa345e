// sys/internal/ui/bookmarks: the secrets that a user has pinned or recently opened in the web UI. Names can
// be confidential, so they are not stored in browsers.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { wholeTexts } from "#sdk/logical/fields/collections.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { type SystemReadCall, systemPath, systemReads, systemWrites } from "../model/system-path.ts";

interface Bookmarks {
  readonly pinned: readonly string[];
  readonly recent: readonly string[];
}

const bookmarksRecord = jsonRecord<Bookmarks>("bookmarks", 1);
const NONE: Bookmarks = { pinned: [], recent: [] };
/** Any logged-in user can write bookmarks, without a policy. */
const MAX_LENGTH = 16 * 1024;

const FIELDS = {
  pinned: wholeTexts("Paths of pinned secrets. Default: unchanged."),
  recent: wholeTexts("Paths of the secrets that were opened last, newest first. Default: unchanged."),
};

export const bookmarksPath: AnyPath<unknown> = systemPath(FIELDS, {
  pattern: "internal/ui/bookmarks",
  access: "self",
  summary: "The caller's pinned and recent secrets in the web UI.",
  operations: {
    read: systemReads((call) => ({ data: { ...stored(call) } })),
    update: systemWrites((call) => {
      const { pinned, recent } = call.fields;
      const before = stored(call);
      const bookmarks = { pinned: pinned ?? before.pinned, recent: recent ?? before.recent };
      if (JSON.stringify(bookmarks).length > MAX_LENGTH)
        throwInvalid(`at most ${MAX_LENGTH} characters can be stored`);
      call.transaction.write(bookmarksRecord, keyOf(call), bookmarks);
    }),
  },
});

function stored(call: SystemReadCall): Bookmarks {
  return call.transaction.read(bookmarksRecord, keyOf(call)) ?? NONE;
}

/** Each namespace has its own secrets. @throws VaultError */
function keyOf({ token, request }: Pick<SystemReadCall, "token" | "request">): string {
  if (!token) throw permissionDenied("no token");
  if (token.entityId === "") throwInvalid("bookmarks require a token with an entity");
  return storageKey("bookmarks", request.namespace, token.entityId);
}
