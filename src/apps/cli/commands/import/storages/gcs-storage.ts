// `storage "gcs"`: an object for each entry (https://docs.cloud.google.com/storage/docs/json_api/v1/objects).
import { bearerCall } from "#integrations/clouds/bearer-token.ts";
import { gcpTokenSource } from "#integrations/clouds/gcp/gcp-token.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { GCS_STORAGE, readGcs } from "#physical/objects/gcs-settings.ts";
import { ListingProgress } from "#physical/objects/listing.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { CloudService } from "./cloud-service.ts";
import { MAX_OBJECT_BYTES, type ObjectReader, objectEntries } from "./object-entries.ts";
import { readSettings, type StorageAccess, stillRuns } from "./storage-settings.ts";

interface Page {
  readonly items?: readonly { readonly name: string; readonly updated: string }[];
  readonly nextPageToken?: string;
}

const SCOPE = "https://www.googleapis.com/auth/devstorage.read_only";
/** With HA, the active server writes this every five seconds. */
const LOCK = "core/lock";
const LOCK_MS = 15_000;

export async function* gcsEntries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const place = readSettings(access, GCS_STORAGE, readGcs);
  using service = new CloudService<string>(access, (context) =>
    gcpTokenSource(place.credentials, SCOPE, context),
  );
  const objects = `${place.endpoint}/storage/v1/b/${encodeURIComponent(place.bucket)}/o`;
  const get = (url: string) => (token: string) =>
    bearerCall(token, {
      service: "Google Cloud Storage",
      method: "GET",
      url,
      isRepeatable: true,
      maxResponseBytes: MAX_OBJECT_BYTES,
    });
  const reader: ObjectReader = {
    async *names(prefix) {
      const progress = new ListingProgress("Google Cloud Storage");
      let pageToken = "";
      do {
        const query = new URLSearchParams({ prefix, maxResults: "1000", ...(pageToken && { pageToken }) });
        const { items = [], nextPageToken = "" }: Page = JSON.parse(
          utf8Text(await service.call(get(`${objects}?${query}`))),
        );
        if (items.some(({ name, updated }) => name === LOCK && Date.parse(updated) > Date.now() - LOCK_MS))
          access.warn(stillRuns("Google Cloud Storage"));
        yield items.map(({ name }) => name).filter((name) => name !== LOCK);
        pageToken = nextPageToken;
        if (pageToken) progress.follow(pageToken, items.length);
      } while (pageToken);
    },
    read: (name) => service.callUnlessAbsent(get(`${objects}/${encodeURIComponent(name)}?alt=media`)),
  };
  yield* objectEntries(reader);
}
