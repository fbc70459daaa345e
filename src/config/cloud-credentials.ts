// Cloud credentials for commands without a configuration file: explicit values or the cloud's default chain.
import {
  ALICLOUD_CREDENTIAL_KEYS,
  readAliCloudCredentials,
} from "#integrations/cloud-config/alicloud-credentials.ts";
import { AWS_CREDENTIAL_KEYS, readAwsCredentials } from "#integrations/cloud-config/aws-credentials.ts";
import { AZURE_CREDENTIAL_KEYS, readAzureCredentials } from "#integrations/cloud-config/azure-credentials.ts";
import { GCP_CREDENTIAL_KEYS, readGcpCredentials } from "#integrations/cloud-config/gcp-credentials.ts";
import type { AliCloudCredentialSettings } from "#integrations/clouds/alicloud/alicloud-settings.ts";
import type { AwsCredentialSettings } from "#integrations/clouds/aws/aws-settings.ts";
import type { AzureCredentialSettings } from "#integrations/clouds/azure/azure-settings.ts";
import type { GcpCredentialSettings } from "#integrations/clouds/gcp/gcp-token.ts";
import type { KeyTable } from "#lib/config-reader/key-table.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { readValues } from "#lib/config-reader/read-values.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

export interface CredentialInputs {
  /** Keyed as in a seal block, such as `access_key`. */
  readonly values: Readonly<Record<string, string>>;
  readonly environment: EnvironmentVariables;
  readonly sessionName: string;
}

/** @throws Error that names the value */
export function awsCredentialsOf({ sessionName, ...given }: CredentialInputs): AwsCredentialSettings {
  return readGiven(AWS_CREDENTIAL_KEYS, given, (stanza) => readAwsCredentials(stanza, sessionName));
}

/** @param sts URL of the STS. @throws Error that names the value */
export function aliCloudCredentialsOf(
  { sessionName, ...given }: CredentialInputs,
  sts: string,
): AliCloudCredentialSettings {
  return readGiven(ALICLOUD_CREDENTIAL_KEYS, given, (stanza) =>
    readAliCloudCredentials(stanza, sts, sessionName),
  );
}

/** Inputs from a mount's settings and the environment. */
export interface AzureIdentityQuestion {
  readonly environment: EnvironmentVariables;
  /** The audience of tokens. */
  readonly resource: string;
  /** URL of the token service, unless the environment names one. */
  readonly authority: string;
}

/** @throws Error that names the value */
export function azureCredentialsOf({
  environment,
  resource,
  authority,
}: AzureIdentityQuestion): AzureCredentialSettings {
  return readGiven(AZURE_CREDENTIAL_KEYS, { values: {}, environment }, (stanza) =>
    readAzureCredentials(stanza, resource, authority),
  );
}

/** @throws Error that names the value */
export function gcpCredentialsOf(environment: EnvironmentVariables): GcpCredentialSettings {
  return readGiven(GCP_CREDENTIAL_KEYS, { values: {}, environment }, readGcpCredentials);
}

/** Explicit keys are never mixed with keys from the environment. */
function readGiven<Key extends string, T>(
  keys: KeyTable & Record<Key, unknown>,
  { values, environment }: Omit<CredentialInputs, "sessionName">,
  read: (stanza: Stanza<Key>) => T,
): T {
  const variables = Object.keys(values).length > 0 ? {} : environment;
  return readValues({ title: "", description: "", keys }, { values, environment: variables }, read);
}
