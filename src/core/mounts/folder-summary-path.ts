// sys/internal/ui/folder: version, last change and custom metadata of the secrets in one KV folder, so that a
// list needs no request per row.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Mounts } from "./mounts.ts";
import { FolderAccess, searchedNamesOf } from "./secret-names-path.ts";

const MAX_NAMES = 250;

const FIELDS = {
  path: text("A KV version 2 folder with its mount and a trailing slash, such as secret/app/."),
  after: text("Start after this name."),
  limit: integer(`Number of names to describe. Default and maximum: ${MAX_NAMES}.`),
};

export function folderSummaryPath(mounts: Mounts): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "internal/ui/folder",
    access: "self",
    summary: "Summarize the secrets in a folder whose metadata the caller may read.",
    operations: { read: systemReads((call) => summarize(mounts, call)) },
  });
}

async function summarize(mounts: Mounts, call: SystemReadCall<typeof FIELDS>): Promise<Response> {
  const { fields, requests, transaction, request } = call;
  const { path = "", after, limit = MAX_NAMES } = fields;
  if (!path.endsWith("/")) throwInvalid("path: expected a folder with a trailing slash");
  if (limit < 1 || limit > MAX_NAMES) throwInvalid(`limit: expected 1 to ${MAX_NAMES}`);
  const secrets: Record<string, JsonObject> = Object.create(null);
  const all = await mounts.all(transaction, request.namespace);
  const entry = all.find((one) => path.startsWith(one.path));
  const names = entry && searchedNamesOf(mounts, entry);
  // A folder that the caller may not list looks like one that does not exist.
  if (!entry || !names?.metadata || !requests.reaches(entry.path)) return { data: { secrets } };
  const folder = path.slice(entry.path.length);
  const access = new FolderAccess(requests, entry.path, names);
  if (!access.mayList(folder)) return { data: { secrets } };
  const { storage } = viewsOfMount(transaction, { ...entry, namespace: request.namespace });
  const pause = timeSlices();
  for (const name of await shownNames(storage.below(names.storedBelow + folder), { after, limit }, (one) =>
    access.shows(folder + one),
  )) {
    await pause();
    const isShown = !name.endsWith("/") && access.mayReadMetadata(folder + name);
    const metadata = isShown ? names.metadata.of(storage, folder + name) : undefined;
    if (!metadata) continue;
    secrets[name] = {
      ...metadata.currentVersion(),
      updated_time: formatRfc3339(metadata.changedMs),
      updated_by: metadata.changedBy() ?? null,
      custom_metadata: metadata.custom ?? null,
    };
  }
  return { data: { secrets } };
}

/** Hidden names do not count toward the limit, which would reveal them. */
async function shownNames(
  folder: ReadStorageView,
  { after, limit }: { readonly after: string | undefined; readonly limit: number },
  shows: (name: string) => boolean,
): Promise<string[]> {
  const shown: string[] = [];
  const pause = timeSlices();
  for (let last = after; shown.length < limit;) {
    const page = await folder.list("", { after: last, limit: MAX_NAMES });
    for (const name of page) {
      await pause();
      if (shows(name)) shown.push(name);
    }
    if (page.length < MAX_NAMES) break;
    last = page.at(-1);
  }
  return shown.slice(0, limit);
}
