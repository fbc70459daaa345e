// Alibaba Cloud credential sources: a configuration block, or those that its CLI and SDKs use.
import type { AliCloudCredentialSettings } from "#integrations/clouds/alicloud/alicloud-settings.ts";
import { Secret } from "#lib/base/secret.ts";
import { filledByForeign, type KeyTable, overriddenByForeign, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import { readSecretSource, readServiceUrl } from "./secret-source.ts";

/** Address of the instance metadata service. */
const INSTANCE = "http://100.100.100.200";

export const ALICLOUD_CREDENTIAL_KEYS = {
  access_key: used("Access key ID, `file://…` or `env://…`.", {
    secret: true,
    ...overriddenByForeign("ALICLOUD_ACCESS_KEY", "ALIBABA_CLOUD_ACCESS_KEY_ID"),
  }),
  secret_key: used("Secret key, in the same formats.", {
    secret: true,
    ...overriddenByForeign("ALICLOUD_SECRET_KEY", "ALIBABA_CLOUD_ACCESS_KEY_SECRET"),
  }),
  security_token: used("Session token, in the same formats.", {
    secret: true,
    ...overriddenByForeign("ALICLOUD_SECURITY_TOKEN", "ALIBABA_CLOUD_SECURITY_TOKEN"),
  }),
  role_arn: used(
    "RAM role to assume with `oidc_token_file` (RRSA).",
    filledByForeign("ALIBABA_CLOUD_ROLE_ARN"),
  ),
  oidc_provider_arn: used("ARN of the OIDC provider.", filledByForeign("ALIBABA_CLOUD_OIDC_PROVIDER_ARN")),
  oidc_token_file: used(
    "Service account token file. Reloaded on change.",
    filledByForeign("ALIBABA_CLOUD_OIDC_TOKEN_FILE"),
  ),
  role_session_name: used("Session name shown in ActionTrail.", {
    defaultValue: '"coffer-seal"',
    ...filledByForeign("ALIBABA_CLOUD_ROLE_SESSION_NAME"),
  }),
  metadata_endpoint: used("Instance metadata URL, the fallback for credentials; `off` disables it.", {
    defaultValue: `"${INSTANCE}"`,
  }),
  sts_endpoint: used("STS endpoint.", {
    defaultValue: "`https://sts.<region>.aliyuncs.com`",
    ...filledByForeign("ALIBABA_CLOUD_STS_ENDPOINT"),
  }),
} satisfies KeyTable;

type Key = keyof typeof ALICLOUD_CREDENTIAL_KEYS;

/** Secrets from keys with other names, for a block that lacks `secret_key` or `security_token`. */
interface Aliases {
  readonly secret?: SecretLocation | undefined;
  readonly securityToken?: SecretLocation | undefined;
}

/** @param sts default for sts_endpoint @param sessionName default for role_session_name */
export function readAliCloudCredentials(
  stanza: Stanza<Key>,
  sts: string,
  sessionName: string,
  aliases: Aliases = {},
): AliCloudCredentialSettings {
  const stsEndpoint = readServiceUrl(stanza, "sts_endpoint") ?? vpcEndpoint(stanza) ?? sts;
  // ACK's webhook also names the VPC endpoint to pods whose proxy or firewall admits only the public one.
  const isWritten = stanza.has("sts_endpoint") && !stanza.isFromOutside("sts_endpoint");
  const isInjected = !isWritten && stsEndpoint.startsWith("https://sts-vpc.");
  const isOff = stanza.word("metadata_endpoint")?.toLowerCase() === "off";
  const keys = readKeys(stanza, aliases);
  // Assuming that role, as Vault does, would change the identity of a setup that works.
  if (variableOf(stanza, "ALICLOUD_ROLE_ARN") !== undefined)
    stanza.warn("role_arn", "ALICLOUD_ROLE_ARN is ignored: give the permissions to the configured identity");
  return {
    keys,
    oidc: readOidcRole(stanza, sessionName, keys !== undefined),
    metadataAddress: isOff ? undefined : (readServiceUrl(stanza, "metadata_endpoint") ?? INSTANCE),
    stsEndpoint,
    ...(isInjected && { publicStsEndpoint: sts }),
  };
}

function variableOf({ context }: Stanza<Key>, name: string): string | undefined {
  return context.environment.exactly(name)?.value;
}

/** ACK's webhook sets these variables in clusters that may have no internet access. */
function vpcEndpoint(stanza: Stanza<Key>): string | undefined {
  const region = variableOf(stanza, "ALIBABA_CLOUD_STS_REGION");
  const isEnabled = variableOf(stanza, "ALIBABA_CLOUD_VPC_ENDPOINT_ENABLED")?.toLowerCase() === "true";
  return isEnabled && region !== undefined ? `https://sts-vpc.${region}.aliyuncs.com` : undefined;
}

function vaultToken(stanza: Stanza<Key>): SecretLocation | undefined {
  const token = variableOf(stanza, "ALICLOUD_ACCESS_KEY_STS_TOKEN");
  return token === undefined ? undefined : { kind: "value", secret: Secret.ofText(token) };
}

function readKeys(stanza: Stanza<Key>, aliases: Aliases): AliCloudCredentialSettings["keys"] {
  const id = readSecretSource(stanza, "access_key", undefined);
  const secret = readSecretSource(stanza, "secret_key", undefined) ?? aliases.secret;
  // The token of a key in the file does not belong to a key from the environment, or the reverse.
  const otherToken = stanza.isFromOutside("access_key") ? vaultToken(stanza) : aliases.securityToken;
  const securityToken = readSecretSource(stanza, "security_token", undefined) ?? otherToken;
  if (id !== undefined && secret !== undefined) return { id, secret, securityToken };
  if (id !== undefined) stanza.error("secret_key", "is required together with access_key");
  if (secret !== undefined) stanza.error("access_key", "is required together with secret_key");
  return undefined;
}

function readOidcRole(
  stanza: Stanza<Key>,
  defaultName: string,
  hasKeys: boolean,
): AliCloudCredentialSettings["oidc"] {
  const roleArn = stanza.word("role_arn");
  const providerArn = stanza.word("oidc_provider_arn");
  const tokenFile = stanza.word("oidc_token_file");
  const sessionName = stanza.word("role_session_name") ?? defaultName;
  if (roleArn !== undefined && providerArn !== undefined && tokenFile !== undefined) {
    return { roleArn, providerArn, tokenFile, sessionName };
  }
  const missing = (["role_arn", "oidc_provider_arn", "oidc_token_file"] as const).filter(
    (key) => !stanza.has(key),
  );
  const [first] = missing;
  // The vendor's tools also use ALIBABA_CLOUD_ROLE_ARN without the other two variables.
  const isForOtherTools = hasKeys && missing.length === 2 && stanza.isFromOutside("role_arn");
  if (first !== undefined && missing.length < 3 && !isForOtherTools)
    stanza.error(first, "is required: role_arn, oidc_provider_arn and oidc_token_file must be set together");
  return undefined;
}
