// Logs in with the agent's cloud identity.

import { setTimeout as delay } from "node:timers/promises";
import { instanceIdentity } from "#integrations/clouds/aws/instance-identity.ts";
import { proveAzureLogin } from "#integrations/clouds/azure/login-identity.ts";
import { gcpLoginToken } from "#integrations/clouds/gcp/agent-login.ts";
import { type CloudCredentials, proveByCloud } from "#integrations/clouds/login-proof.ts";
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { TokenCredentials } from "../settings/token-clouds.ts";

/** Used by EC2 logins without a configured nonce, until the agent exits. */
const OWN_NONCE = randomUuid();

/** @returns the body of the login. @throws CredentialError, ServiceRejection, EgressError */
export async function logInByCloud(
  credentials: CloudCredentials | TokenCredentials,
  config: ReadonlyMap<string, string>,
  inCloud: typeof withCloud = withCloud,
): Promise<Record<string, string>> {
  const role = config.get("role") ?? "";
  if (credentials.cloud === "azure")
    return { role, ...(await inCloud((context) => proveAzureLogin(credentials, context))) };
  if (credentials.cloud === "gcp")
    return { role, jwt: await inCloud((context) => gcpLoginToken(credentials, role, context)) };
  if (credentials.cloud === "aws" && config.get("type") === "ec2") {
    const address = credentials.metadataAddress;
    const proof = await inCloud(({ egress }) => instanceIdentity(address, egress));
    return { role, nonce: config.get("nonce") ?? OWN_NONCE, ...proof };
  }
  const options = { region: config.get("region") ?? "", serverId: config.get("header_value") ?? "" };
  const proof = await inCloud((context) => proveByCloud(credentials, options, context));
  return { role, ...proof };
}

export async function withCloud<T>(task: (context: CloudContext) => Promise<T>): Promise<T> {
  const egress = new MountEgress({ proxy: proxyOfEnvironment(process.env) });
  try {
    return await task({ egress, pause: async (ms) => delay(ms), wallMs: () => Date.now() });
  } finally {
    egress.close();
  }
}
