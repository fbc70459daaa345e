// The separate clouds of Azure
// (https://learn.microsoft.com/azure/azure-government/documentation-government-developer-guide).
import { throwInvalid } from "#lib/base/vault-error.ts";

export interface AzureCloud {
  /** Gives tokens, and publishes the keys that sign them. */
  readonly authority: string;
  /** Azure Resource Manager. */
  readonly manager: string;
  /** Microsoft Graph, for applications and groups. */
  readonly graph: string;
}

const PUBLIC: AzureCloud = {
  authority: "https://login.microsoftonline.com",
  manager: "https://management.azure.com",
  graph: "https://graph.microsoft.com",
};
const CLOUDS: Readonly<Record<string, AzureCloud>> = {
  azurepubliccloud: PUBLIC,
  azureusgovernmentcloud: {
    authority: "https://login.microsoftonline.us",
    manager: "https://management.usgovcloudapi.net",
    graph: "https://graph.microsoft.us",
  },
  azurechinacloud: {
    authority: "https://login.chinacloudapi.cn",
    manager: "https://management.chinacloudapi.cn",
    graph: "https://microsoftgraph.chinacloudapi.cn",
  },
};

/** Names of the Azure CLI, which Vault accepts in seal and storage blocks. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ["azurecloud", "azurepubliccloud"],
  ["azureusgovernment", "azureusgovernmentcloud"],
]);

/** @returns the lowercase standard name, or the lowercase input if it is unknown */
export function azureCloudName(environment: string): string {
  const name = environment.toLowerCase();
  return ALIASES.get(name) ?? name;
}

/** @param environment such as `AzurePublicCloud`, the default. @throws VaultError invalid_request */
export function azureCloud(environment: string): AzureCloud {
  const name = environment.toLowerCase().replace("azuregovernmentcloud", "azureusgovernmentcloud");
  if (name === "") return PUBLIC;
  const known = Object.hasOwn(CLOUDS, name) ? CLOUDS[name] : undefined;
  return (
    known ?? throwInvalid("environment: expected AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud")
  );
}
