// `storage "azure"`: a blob for each entry (https://learn.microsoft.com/rest/api/storageservices/list-blobs).
import { azureTokenSource } from "#integrations/clouds/azure/azure-token.ts";
import {
  type AzureProof,
  azureProofs,
  blobHeaders,
  blobPage,
  blobRejection,
} from "#integrations/clouds/azure/blob-service.ts";
import type { ServiceCall } from "#integrations/clouds/service-call.ts";
import { decodeBase64, EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { AZURE_STORAGE, readAzure } from "#physical/objects/azure-settings.ts";
import { ListingProgress } from "#physical/objects/listing.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { CloudService } from "./cloud-service.ts";
import { MAX_OBJECT_BYTES, type ObjectReader, objectEntries } from "./object-entries.ts";
import { readSettings, type StorageAccess } from "./storage-settings.ts";

export async function* azureEntries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const place = readSettings(access, AZURE_STORAGE, readAzure);
  const { accountName, accountKey } = place;
  const key = accountKey && (decodeBase64(utf8Text(accountKey.reveal())) ?? EMPTY_BYTES);
  using service = new CloudService<AzureProof>(access, (context) =>
    azureProofs(key, azureTokenSource(place.credentials, context)),
  );
  const container = `${place.endpoint}/${encodeURIComponent(place.container)}`;
  const get = (url: string) => (proof: AzureProof) => blobCall(accountName, url, proof);
  const reader: ObjectReader = {
    async *names(prefix) {
      const progress = new ListingProgress("Azure Blob Storage");
      let marker = "";
      do {
        const query = new URLSearchParams({
          restype: "container",
          comp: "list",
          prefix,
          maxresults: "5000",
          ...(marker && { marker }),
        });
        const { names, next } = blobPage(utf8Text(await service.call(get(`${container}?${query}`))));
        yield names;
        marker = next;
        if (marker) progress.follow(marker, names.length);
      } while (marker);
    },
    read: (name) => service.callUnlessAbsent(get(`${container}/${encodedPath(name)}`)),
  };
  yield* objectEntries(reader);
}

function blobCall(accountName: string, url: string, proof: AzureProof): ServiceCall {
  const request = { method: "GET", url, headers: [], bodyBytes: 0 } as const;
  return {
    async request(nowMs) {
      const headers = Object.fromEntries(blobHeaders(accountName, proof, request, nowMs));
      return { method: "GET", url, headers, maxResponseBytes: MAX_OBJECT_BYTES };
    },
    rejectionOf: (response) =>
      response.status >= 200 && response.status < 300 ? undefined : blobRejection(response),
    isRepeatable: true,
  };
}
