import { gcpTokenSource } from "#integrations/clouds/gcp/gcp-token.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { locationOf } from "../plain-credentials.ts";
import type { Revealed, StoreAccess } from "../store-settings.ts";
import { throughProxy } from "../through-proxy.ts";
import { GcsBucket } from "./gcs-bucket.ts";
import type { GcsStoreOptions } from "./gcs-settings.ts";
import { ObjectStore } from "./object-store.ts";

const SCOPE = "https://www.googleapis.com/auth/devstorage.read_write";

export function openGcsStore(settings: Revealed<GcsStoreOptions>, access: StoreAccess): Promise<SharedStore> {
  const { isReadOnly, context } = access;
  const { accountKey, metadataAddress } = settings.credentials;
  const found = { accountKey: accountKey && locationOf(accountKey), metadataAddress };
  const credentials = gcpTokenSource(found, SCOPE, context);
  return throughProxy(settings.endpoint, access, (proxy) => {
    const bucket = new GcsBucket({ ...settings, tls: {}, proxy, credentials, context });
    return ObjectStore.open(bucket, { path: settings.path, pause: context.pause, isReadOnly });
  });
}
