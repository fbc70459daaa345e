// seal "azurekeyvault": a key in Azure Key Vault protects the root key.
import { AZURE_CREDENTIAL_KEYS, readAzureCredentials } from "#integrations/cloud-config/azure-credentials.ts";
import { readServiceUrl } from "#integrations/cloud-config/secret-source.ts";
import { azureCloudName } from "#integrations/clouds/azure/azure-cloud.ts";
import {
  overriddenBy,
  overriddenByForeign,
  reloading,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";

export type AzureKeyVaultSettings = SettingsOf<typeof readAzureKeyVaultSeal>;

/** The Key Vault domain and authority host of each Azure cloud, by the names that Azure's tools use. */
const CLOUDS = {
  azurepubliccloud: ["vault.azure.net", "login.microsoftonline.com"],
  azureusgovernmentcloud: ["vault.usgovcloudapi.net", "login.microsoftonline.us"],
  azurechinacloud: ["vault.azure.cn", "login.chinacloudapi.cn"],
} as const;
type Cloud = keyof typeof CLOUDS;

export const AZUREKEYVAULT_SEAL = {
  title: 'seal "azurekeyvault"',
  description: "Auto-unseal with Azure Key Vault.",
  keys: {
    ...reloading({
      vault_name: used("Key vault name.", overriddenBy("AZUREKEYVAULT_VAULT_NAME")),
      key_name: used("RSA key name.", overriddenBy("AZUREKEYVAULT_KEY_NAME")),
      ...AZURE_CREDENTIAL_KEYS,
      environment: used("AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud.", {
        defaultValue: '"AzurePublicCloud"',
        ...overriddenByForeign("AZURE_ENVIRONMENT"),
      }),
      resource: used("Key vault domain, such as a managed HSM's.", {
        defaultValue: "by environment, such as `vault.azure.net`",
        ...overriddenByForeign("AZURE_AD_RESOURCE"),
      }),
      endpoint: used("Key vault URL.", { defaultValue: "`https://<vault_name>.<resource>`" }),
    }),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type Key = keyof (typeof AZUREKEYVAULT_SEAL)["keys"];

export function readAzureKeyVaultSeal(stanza: Stanza<Key>) {
  const vaultName = stanza.word("vault_name");
  const keyName = stanza.word("key_name");
  for (const [key, name] of [
    ["vault_name", vaultName],
    ["key_name", keyName],
  ] as const) {
    if (name === undefined) stanza.error(key, "is required");
    else if (!/^[0-9A-Za-z-]{1,127}$/.test(name)) stanza.error(key, "must be letters, digits and hyphens");
  }
  const [domain, authority] = CLOUDS[readCloud(stanza)];
  const resource = stanza.word("resource") ?? domain;
  const endpoint = readServiceUrl(stanza, "endpoint") ?? `https://${vaultName}.${resource}`;
  const credentials = readAzureCredentials(stanza, `https://${resource}`, `https://${authority}`);
  if (vaultName === undefined || keyName === undefined) return undefined;
  return { endpoint, keyName, credentials };
}

function readCloud(stanza: Stanza<Key>): Cloud {
  const name = azureCloudName(stanza.word("environment") ?? "azurepubliccloud");
  if (Object.hasOwn(CLOUDS, name)) return name as Cloud;
  stanza.error("environment", "must be AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud");
  return "azurepubliccloud";
}
