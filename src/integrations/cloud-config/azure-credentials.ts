// Azure token sources for seals and mounts: a configuration block, or those that Azure's SDKs use.
import type { AzureCredentialSettings } from "#integrations/clouds/azure/azure-settings.ts";
import { filledByForeign, type KeyTable, overriddenByForeign, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { readSecretSource, readServiceUrl } from "./secret-source.ts";

/** Address of the instance metadata service. */
const INSTANCE = "http://169.254.169.254";
/** The directory of Azure Arc's key files, which prove that a process may use the machine's identity. */
const ARC_KEYS = "/var/opt/azcmagent/tokens";

export const AZURE_CREDENTIAL_KEYS = {
  tenant_id: used("Tenant ID.", overriddenByForeign("AZURE_TENANT_ID")),
  client_id: used(
    "Client ID of the application or managed identity.",
    overriddenByForeign("AZURE_CLIENT_ID"),
  ),
  client_secret: used("Client secret, `file://…` or `env://…`.", {
    secret: true,
    ...overriddenByForeign("AZURE_CLIENT_SECRET"),
  }),
  federated_token_file: used(
    "Workload identity token file. Reloaded on change.",
    filledByForeign("AZURE_FEDERATED_TOKEN_FILE"),
  ),
  authority: used("Token service URL.", {
    defaultValue: "depends on the environment",
    ...filledByForeign("AZURE_AUTHORITY_HOST"),
  }),
  identity_endpoint: used(
    "Identity endpoint in App Service, Container Apps and Azure Arc.",
    filledByForeign("IDENTITY_ENDPOINT"),
  ),
  identity_header: used("Identity endpoint secret, `file://…` or `env://…`.", {
    secret: true,
    ...filledByForeign("IDENTITY_HEADER"),
  }),
  metadata_endpoint: used("Instance metadata URL, the fallback for credentials; `off` disables it.", {
    defaultValue: `"${INSTANCE}"`,
    ...filledByForeign("AZURE_POD_IDENTITY_AUTHORITY_HOST"),
  }),
} satisfies KeyTable;

type Key = keyof typeof AZURE_CREDENTIAL_KEYS;

/** @param resource the audience of tokens @param authority URL of the token service by default */
export function readAzureCredentials(
  stanza: Stanza<Key>,
  resource: string,
  authority: string,
): Omit<AzureCredentialSettings, "federatedToken"> {
  const clientId = stanza.word("client_id");
  const tenantId = stanza.word("tenant_id");
  const clientSecret = readSecretSource(stanza, "client_secret", undefined);
  const federatedTokenFile = stanza.word("federated_token_file");
  if (clientSecret !== undefined || federatedTokenFile !== undefined) {
    if (clientId === undefined) stanza.error("client_id", "is required together with a secret or a token");
    if (tenantId === undefined) stanza.error("tenant_id", "is required together with a secret or a token");
  }
  const identityUrl = readServiceUrl(stanza, "identity_endpoint");
  const header = readSecretSource(stanza, "identity_header", undefined);
  return {
    resource,
    clientId,
    tenantId,
    clientSecret,
    federatedTokenFile,
    authority: readServiceUrl(stanza, "authority") ?? authority,
    identity: identityUrl === undefined ? undefined : { url: identityUrl, header, keyFolder: ARC_KEYS },
    metadataAddress: readAzureMetadataAddress(stanza),
  };
}

/** `undefined`: it is turned off. */
export function readAzureMetadataAddress(stanza: Stanza<Key>): string | undefined {
  const isOff = stanza.word("metadata_endpoint")?.toLowerCase() === "off";
  return isOff ? undefined : (readServiceUrl(stanza, "metadata_endpoint") ?? INSTANCE);
}
