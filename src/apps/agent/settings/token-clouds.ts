// The `config` blocks of the auto-auth methods that log in with a cloud's token: azure and gcp.
import {
  AZURE_CREDENTIAL_KEYS,
  readAzureCredentials,
  readAzureMetadataAddress,
} from "#integrations/cloud-config/azure-credentials.ts";
import { GCP_CREDENTIAL_KEYS, readGcpCredentials } from "#integrations/cloud-config/gcp-credentials.ts";
import type { AzureCredentialSettings } from "#integrations/clouds/azure/azure-settings.ts";
import type { GcpLoginSettings } from "#integrations/clouds/gcp/agent-login.ts";
import { Secret } from "#lib/base/secret.ts";
import { filledByForeign, ignored, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export type TokenCredentials =
  ({ readonly cloud: "azure" } & AzureCredentialSettings) | ({ readonly cloud: "gcp" } & GcpLoginSettings);

const AUTHORITY = "https://login.microsoftonline.com";

/** These select the identity, so a persistent cache compares them. */
export const AZURE_IDENTITY_KEYS = {
  role: used("Role to log in with."),
  resource: used("Audience of the token, as in the auth method's `config`."),
  client_id: used("Client ID of a user-assigned managed identity."),
  object_id: used("Object ID of a user-assigned managed identity."),
  scope: used("Token scope for `authenticate_from_environment`.", { defaultValue: '"RESOURCE/.default"' }),
};

export const AZURE_SOURCE_KEYS = {
  authenticate_from_environment: used(
    "Use the client secret, workload identity or managed identity that the `AZURE_…` variables select.",
    { defaultValue: "false" },
  ),
  metadata_endpoint: AZURE_CREDENTIAL_KEYS.metadata_endpoint,
};

export const GCP_IDENTITY_KEYS = {
  role: used("Role to log in with."),
  type: used('`"gce"` (instance identity token) or `"iam"` (needs `iam.serviceAccounts.signJwt`).'),
  service_account: used("Service account email address.", { defaultValue: "that of the key or machine" }),
  project: ignored("the service account identifies the project"),
};

export const GCP_SOURCE_KEYS = {
  credentials: used("For `iam`: a credentials file, or its JSON content.", {
    secret: true,
    defaultValue: "`GOOGLE_APPLICATION_CREDENTIALS`, or the machine's identity",
    ...filledByForeign("GOOGLE_CREDENTIALS"),
  }),
  jwt_exp: used("For `iam`: token lifetime in minutes.", { defaultValue: "15" }),
  metadata_endpoint: GCP_CREDENTIAL_KEYS.metadata_endpoint,
};

export function readAzureLogin(stanza: Stanza<string>): TokenCredentials {
  const [resource = "", scope, clientId, objectId] = ["resource", "scope", "client_id", "object_id"].map(
    (key) => stanza.word(key),
  );
  if (clientId && objectId) stanza.error("object_id", "cannot be combined with client_id");
  const common = { cloud: "azure", metadataAddress: readAzureMetadataAddress(stanza) } as const;
  if (!stanza.flag("authenticate_from_environment")) {
    const unused = { tenantId: undefined, clientSecret: undefined, federatedTokenFile: undefined };
    return { ...common, ...unused, resource, clientId, objectId, authority: AUTHORITY };
  }
  // In an empty block, every key comes from its environment variable.
  const position = stanza.positionOf("authenticate_from_environment");
  const block = { labels: [], object: { kind: "object", items: [], position }, position } as const;
  const settings = stanza.child(
    { title: "environment", description: "", keys: AZURE_CREDENTIAL_KEYS },
    { block, name: "environment", field: "authenticate_from_environment" },
    (empty) => readAzureCredentials(empty, scope?.replace(/\/\.default$/, "") ?? resource, AUTHORITY),
  );
  return { ...settings, ...common, ...(settings.clientId === undefined && { clientId, objectId }) };
}

export function readGcpLogin(stanza: Stanza<string>): TokenCredentials {
  const { accountKey, metadataAddress } = readGcpCredentials(stanza);
  const given = accountKey?.kind === "file" ? accountKey.path.trim() : "";
  const account = stanza.word("service_account");
  return {
    cloud: "gcp",
    type: stanza.wordOf("type", ["gce", "iam"]) ?? "gce",
    account: account === "default" ? undefined : account,
    accountKey: given.startsWith("{") ? { kind: "value", secret: Secret.ofText(given) } : accountKey,
    metadataAddress,
    tokenMinutes: stanza.integer("jwt_exp", { min: 0, max: 720 }) || 15,
  };
}
