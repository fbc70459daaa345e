import { azureTokenSource } from "#integrations/clouds/azure/azure-token.ts";
import { type AzureProof, azureProofs } from "#integrations/clouds/azure/blob-service.ts";
import type { CredentialSource } from "#integrations/clouds/cloud-account.ts";
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { locationOf } from "../plain-credentials.ts";
import type { Revealed, StoreAccess } from "../store-settings.ts";
import { throughProxy } from "../through-proxy.ts";
import type { AzureStoreOptions } from "./azure-settings.ts";
import { BlobContainer } from "./blob-container.ts";
import { ObjectStore } from "./object-store.ts";

type AzureSettings = Revealed<AzureStoreOptions>;

export function openAzureStore(settings: AzureSettings, access: StoreAccess): Promise<SharedStore> {
  const { isReadOnly, context } = access;
  const credentials = credentialsIn(settings, context);
  const { endpoint, accountName, container, maxConnections, path } = settings;
  const account = { endpoint, accountName, maxConnections, tls: {}, credentials, context };
  return throughProxy(endpoint, access, (proxy) =>
    ObjectStore.open(new BlobContainer({ ...account, proxy, container }), {
      path,
      pause: context.pause,
      isReadOnly,
    }),
  );
}

function credentialsIn(
  { accountKey, credentials }: AzureSettings,
  context: CloudContext,
): CredentialSource<AzureProof> {
  const { clientSecret, identity } = credentials;
  const settings = {
    ...credentials,
    clientSecret: clientSecret && locationOf(clientSecret),
    identity: identity && { ...identity, header: identity.header && locationOf(identity.header) },
  };
  const key = accountKey === undefined ? undefined : (decodeBase64(accountKey) ?? EMPTY_BYTES);
  return azureProofs(key, azureTokenSource(settings, context));
}
