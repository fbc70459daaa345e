// storage "azure": the log is in a container of Azure Blob Storage. Same keys as in Vault.
import { AZURE_CREDENTIAL_KEYS, readAzureCredentials } from "#integrations/cloud-config/azure-credentials.ts";
import { readServiceUrl } from "#integrations/cloud-config/secret-source.ts";
import { azureCloudName } from "#integrations/clouds/azure/azure-cloud.ts";
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { overriddenByForeign, rejected, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";

export type AzureStoreOptions = SettingsOf<typeof readAzure>;

/** Domain of accounts, and URL of the authority, by the names of Azure's tools. */
const CLOUDS = {
  azurepubliccloud: ["core.windows.net", "https://login.microsoftonline.com"],
  azureusgovernmentcloud: ["core.usgovcloudapi.net", "https://login.microsoftonline.us"],
  azurechinacloud: ["core.chinacloudapi.cn", "https://login.chinacloudapi.cn"],
} as const;
export const AZURE_ENVIRONMENTS = Object.keys(CLOUDS) as (keyof typeof CLOUDS)[];
/** The audience of tokens, in all clouds. */
const RESOURCE = "https://storage.azure.com";

export const AZURE_STORAGE = {
  title: 'storage "azure"',
  description: "Stores the cluster's log in Azure Blob Storage. Nodes need no volumes.",
  keys: {
    accountName: used("Storage account name.", overriddenByForeign("AZURE_ACCOUNT_NAME")),
    accountKey: used("Storage account key. If unset, the application or managed identity is used.", {
      secret: true,
      ...overriddenByForeign("AZURE_ACCOUNT_KEY"),
    }),
    container: used("Container name. Created if permitted.", {
      ...overriddenByForeign("AZURE_BLOB_CONTAINER"),
    }),
    path: used("Object name prefix."),
    environment: used("AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud.", {
      defaultValue: '"AzurePublicCloud"',
      ...overriddenByForeign("AZURE_ENVIRONMENT"),
    }),
    endpoint: used("Blob service URL.", {
      defaultValue: "`https://<accountName>.blob.core.windows.net`",
    }),
    arm_endpoint: rejected("set endpoint to the URL of the blob service instead"),
    ...AZURE_CREDENTIAL_KEYS,
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

type AzureKey = keyof (typeof AZURE_STORAGE)["keys"];

/** @param environment as Azure's tools name it; "": the public cloud @throws RangeError if it is unknown */
export function blobService(
  environment: string,
  accountName: string,
): { readonly endpoint: string; readonly authority: string } {
  const name = AZURE_ENVIRONMENTS.find(
    (known) => known === (environment.toLowerCase() || "azurepubliccloud"),
  );
  if (!name) throw new RangeError(`unknown Azure environment ${JSON.stringify(environment)}`);
  const [domain, authority] = CLOUDS[name];
  return { endpoint: `https://${accountName}.blob.${domain}`, authority };
}

export function readAzure(stanza: Stanza<AzureKey>) {
  const accountName = stanza.word("accountName");
  const container = stanza.word("container");
  if (accountName === undefined) stanza.error("accountName", "is required, here or as AZURE_ACCOUNT_NAME");
  if (container === undefined) stanza.error("container", "is required, here or as AZURE_BLOB_CONTAINER");
  const service = blobService(readEnvironment(stanza), accountName ?? "");
  const options = {
    endpoint: readServiceUrl(stanza, "endpoint") ?? service.endpoint,
    /** In base64; `undefined`: tokens are used. */
    accountKey: readAccountKey(stanza),
    path: stanza.word("path") ?? "",
    credentials: readAzureCredentials(stanza, RESOURCE, service.authority),
    maxConnections: readMaxConnections(stanza),
  };
  if (accountName === undefined || container === undefined) return undefined;
  return { ...options, accountName, container };
}

function readEnvironment(stanza: Stanza<AzureKey>): string {
  const name = azureCloudName(stanza.word("environment") ?? "");
  if (name === "" || Object.hasOwn(CLOUDS, name)) return name;
  stanza.error("environment", "must be AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud");
  return "";
}

function readAccountKey(stanza: Stanza<AzureKey>): Secret | undefined {
  const key = stanza.secret("accountKey");
  if (key === undefined || key.length === 0) return undefined;
  if (decodeBase64(utf8Text(key.reveal())) === undefined) stanza.error("accountKey", "must be base64");
  return key;
}
