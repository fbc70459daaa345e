// AWS credential sources: a configuration block, or those that the AWS CLI and SDKs use.
import { awsNetworkOf, readBundle } from "#integrations/clouds/aws/aws-network.ts";
import type { AwsCredentialSettings } from "#integrations/clouds/aws/aws-settings.ts";
import { Secret } from "#lib/base/secret.ts";
import { filledByForeign, type KeyTable, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { readSecretSource, readServiceUrl } from "./secret-source.ts";

/** Addresses of the metadata services for instances and containers. */
const INSTANCE = "http://169.254.169.254";
const CONTAINER = "http://169.254.170.2";
/** The container's credential service is sent a secret. Without TLS it is sent only to these hosts. */
const CONTAINER_HOSTS = [
  "169.254.170.2",
  "169.254.170.23",
  "[fd00:ec2::23]",
  "127.0.0.1",
  "[::1]",
  "localhost",
];

export const AWS_CREDENTIAL_KEYS = {
  access_key: used("Access key ID, `file://…` or `env://…`.", {
    secret: true,
    ...filledByForeign("AWS_ACCESS_KEY_ID"),
  }),
  secret_key: used("Secret key, in the same formats.", {
    secret: true,
    ...filledByForeign("AWS_SECRET_ACCESS_KEY"),
  }),
  session_token: used("Session token, in the same formats.", {
    secret: true,
    ...filledByForeign("AWS_SESSION_TOKEN"),
  }),
  role_arn: used(
    "Role to assume with `web_identity_token_file`, or else with the other credentials.",
    filledByForeign("AWS_ROLE_ARN"),
  ),
  role_session_name: used("Session name shown in CloudTrail.", {
    defaultValue: '"coffer-seal"',
    ...filledByForeign("AWS_ROLE_SESSION_NAME"),
  }),
  web_identity_token_file: used(
    "Service account token file (IRSA). Reloaded on change.",
    filledByForeign("AWS_WEB_IDENTITY_TOKEN_FILE"),
  ),
  shared_creds_filename: used("AWS shared credentials file. Reloaded on change.", {
    defaultValue: "`~/.aws/credentials`",
    ...filledByForeign("AWS_SHARED_CREDENTIALS_FILE"),
  }),
  shared_creds_profile: used("Profile in that file.", {
    defaultValue: '"default"',
    ...filledByForeign("AWS_PROFILE"),
  }),
  container_credentials_url: used(
    "Container credentials URL (ECS, EKS Pod Identity).",
    filledByForeign("AWS_CONTAINER_CREDENTIALS_FULL_URI"),
  ),
  metadata_endpoint: used("Instance metadata URL, the fallback for credentials; `off` disables it.", {
    defaultValue: `"${INSTANCE}"`,
    ...filledByForeign("AWS_EC2_METADATA_SERVICE_ENDPOINT"),
  }),
  sts_endpoint: used("STS endpoint.", {
    defaultValue: "the regional endpoint",
    ...filledByForeign("AWS_ENDPOINT_URL_STS"),
  }),
} satisfies KeyTable;

type Key = keyof typeof AWS_CREDENTIAL_KEYS;

/** @param sessionName default for role_session_name. @param region the block's, if it has one */
export function readAwsCredentials(
  stanza: Stanza<Key>,
  sessionName: string,
  region?: string,
): AwsCredentialSettings {
  const roles = readRole(stanza, sessionName);
  const keys = readKeys(stanza, roles.webIdentity ? ["role_arn", ...OTHER_SOURCES] : OTHER_SOURCES);
  const { environment } = stanza.context;
  const home = environment.exactly("HOME")?.value;
  const inHome = (name: string) => (home === undefined ? undefined : `${home}/.aws/${name}`);
  const profile = stanza.word("shared_creds_profile");
  const metadata = stanza.word("metadata_endpoint");
  const isOff =
    metadata?.toLowerCase() === "off" || environment.exactly("AWS_EC2_METADATA_DISABLED")?.value === "true";
  const network = awsNetworkOf((name) => environment.exactly(name)?.value);
  if (network.caFile !== undefined && readBundle(network.caFile) === undefined)
    stanza.warn("sts_endpoint", `AWS_CA_BUNDLE is ignored while ${network.caFile} cannot be read`);
  if (network.usesFips && region !== undefined && !/^us-(east|west|gov)/.test(region)) {
    const reason = `AWS_USE_FIPS_ENDPOINT is ignored for services that have no FIPS endpoint in ${region}, such as STS`;
    stanza.warn("sts_endpoint", reason);
  }
  return {
    ...network,
    keys,
    ...roles,
    sharedFile: {
      credentialsPath: stanza.word("shared_creds_filename") ?? inHome("credentials"),
      configPath: environment.exactly("AWS_CONFIG_FILE")?.value ?? inHome("config"),
      profile: profile ?? "default",
      isRequired: profile !== undefined || stanza.has("shared_creds_filename"),
    },
    container: readContainer(stanza),
    metadataAddress: isOff ? undefined : (readServiceUrl(stanza, "metadata_endpoint") ?? INSTANCE),
    stsEndpoint: readServiceUrl(stanza, "sts_endpoint"),
  };
}

const OTHER_SOURCES = ["shared_creds_filename", "shared_creds_profile", "container_credentials_url"] as const;

/**
 * Never mixes keys from the configuration and the environment. Other configured sources override the latter.
 */
function readKeys(stanza: Stanza<Key>, otherSources: readonly Key[]): AwsCredentialSettings["keys"] {
  const id = readSecretSource(stanza, "access_key", undefined);
  const secret = readSecretSource(stanza, "secret_key", undefined);
  const sessionToken = readSecretSource(stanza, "session_token", undefined);
  const isWritten = (key: Key) => stanza.has(key) && !stanza.isFromOutside(key);
  if (!isWritten("access_key") && otherSources.some(isWritten)) return undefined;
  if (id !== undefined && secret !== undefined) {
    const isMixed = stanza.isFromOutside("session_token") && !stanza.isFromOutside("access_key");
    return { id, secret, sessionToken: isMixed ? undefined : sessionToken };
  }
  if (id !== undefined) stanza.error("secret_key", "is required together with access_key");
  if (secret !== undefined) stanza.error("access_key", "is required together with secret_key");
  return undefined;
}

function readRole(
  stanza: Stanza<Key>,
  defaultName: string,
): Pick<AwsCredentialSettings, "webIdentity" | "role"> {
  const roleArn = stanza.word("role_arn");
  const tokenFile = stanza.word("web_identity_token_file");
  const sessionName = stanza.word("role_session_name") ?? defaultName;
  if (!/^[\w+=,.@-]{2,64}$/.test(sessionName)) {
    stanza.error("role_session_name", "must be 2 to 64 letters, digits or any of _+=,.@-");
  }
  if (roleArn !== undefined && tokenFile !== undefined)
    return { webIdentity: { roleArn, tokenFile, sessionName } };
  // One of the variables alone is ignored: AWS tools set them for other purposes too.
  if (roleArn !== undefined && !stanza.isFromOutside("role_arn")) {
    return { webIdentity: undefined, role: { roleArn, sessionName } };
  }
  if (tokenFile !== undefined && !stanza.isFromOutside("web_identity_token_file")) {
    stanza.error("role_arn", "is required together with web_identity_token_file");
  }
  return { webIdentity: undefined };
}

function readContainer(stanza: Stanza<Key>): AwsCredentialSettings["container"] {
  const { environment } = stanza.context;
  const path = environment.exactly("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")?.value;
  const full = readServiceUrl(stanza, "container_credentials_url");
  const url = full ?? (path === undefined ? undefined : `${CONTAINER}${path}`);
  if (url === undefined) return undefined;
  const { protocol, hostname } = new URL(url);
  if (protocol !== "https:" && !CONTAINER_HOSTS.includes(hostname)) {
    stanza.error("container_credentials_url", "must start with https:// unless it is a local address");
  }
  const file = environment.exactly("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")?.value;
  if (file !== undefined) return { url, token: { kind: "file", path: file } };
  const token = environment.exactly("AWS_CONTAINER_AUTHORIZATION_TOKEN")?.value;
  return { url, token: token === undefined ? undefined : { kind: "value", secret: Secret.ofText(token) } };
}
