// The server's own identity at each cloud, found where the cloud's tools look. Its code is loaded on demand.
import type { ServerCloudAccess } from "#backup/schedule/open-storage.ts";
import { awsNetworkOf } from "#integrations/clouds/aws/aws-network.ts";
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import type {
  OwnAwsKeys,
  OwnCloudIdentity,
  OwnToken,
  WantedAzureToken,
} from "#sdk/logical/own-cloud-identity.ts";
import { cloudContext } from "../cloud-context.ts";

const AWS_REGION = "us-east-1";
const WHOLE_GOOGLE_CLOUD = "https://www.googleapis.com/auth/cloud-platform";

/** Its functions throw CredentialError, ServiceRejection, EgressError, and Error for an unusable variable. */
export function ownCloudIdentity(
  context: CloudContext,
  environment: EnvironmentVariables = process.env,
): OwnCloudIdentity {
  return {
    awsKeys: () => awsKeys(environment, context),
    awsEnvironment: () => ({
      ...awsNetworkOf((name) => environment[name]),
      ...(environment.AWS_REGION && { region: environment.AWS_REGION }),
    }),
    azureToken: (wanted) => azureToken(wanted, environment, context),
    googleToken: (scope = WHOLE_GOOGLE_CLOUD) => googleToken(scope, environment, context),
  };
}

/** The identity can reach the seal's KMS key, so other namespaces get only its network settings. */
export function cloudIdentityIn(namespace: string, own: OwnCloudIdentity): OwnCloudIdentity {
  const { awsEnvironment } = own;
  return namespace === ROOT_NAMESPACE ? own : { ...(awsEnvironment && { awsEnvironment }) };
}

export function serverCloudAccess(context: CloudContext = cloudContext()): ServerCloudAccess {
  return { context, identity: ownCloudIdentity(context) };
}

async function awsKeys(environment: EnvironmentVariables, context: CloudContext): Promise<OwnAwsKeys> {
  const { awsCredentialsOf } = await import("#config/cloud-credentials.ts");
  const { awsCredentialSource } = await import("#integrations/clouds/aws/aws-credentials.ts");
  const settings = awsCredentialsOf({ values: {}, environment, sessionName: "coffer" });
  return await awsCredentialSource(settings, () => environment.AWS_REGION || AWS_REGION, context).obtain();
}

async function azureToken(
  { resource, authority, tenantId, clientId }: WantedAzureToken,
  variables: EnvironmentVariables,
  context: CloudContext,
): Promise<OwnToken> {
  const { azureCredentialsOf } = await import("#config/cloud-credentials.ts");
  const { azureTokenSource } = await import("#integrations/clouds/azure/azure-token.ts");
  const environment = {
    ...variables,
    ...(tenantId !== "" && { AZURE_TENANT_ID: tenantId }),
    ...(clientId !== "" && { AZURE_CLIENT_ID: clientId }),
  };
  return await azureTokenSource(azureCredentialsOf({ environment, resource, authority }), context).obtain();
}

async function googleToken(
  scope: string,
  environment: EnvironmentVariables,
  context: CloudContext,
): Promise<OwnToken> {
  const { gcpCredentialsOf } = await import("#config/cloud-credentials.ts");
  const { gcpTokenSource } = await import("#integrations/clouds/gcp/gcp-token.ts");
  return await gcpTokenSource(gcpCredentialsOf(environment), scope, context).obtain();
}
