// Credentials for Alibaba Cloud, from the first configured source. The machine's metadata service comes last.
import { utf8Text } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { CredentialError, pathsOf, readCredentialText } from "#sdk/framework/secret-location.ts";
import { EgressError, type EgressExchange } from "#sdk/logical/egress.ts";
import type { CredentialSource, Granted } from "../cloud-account.ts";
import { jsonObjectOf, openMetadata } from "../metadata-service.ts";
import { type CloudContext, callService, type ServiceCall } from "../service-call.ts";
import { type AliCloudCredentials, aliCloudRejection, aliCloudRequest } from "./alicloud-request.ts";
import type { AliCloudCredentialSettings, AliCloudKeyLocations, OidcRole } from "./alicloud-settings.ts";

const ABOUT_CREDENTIALS =
  /^(InvalidAccessKeyId|InvalidSecurityToken|SignatureDoesNotMatch|IncompleteSignature)/;

/** `obtain` throws CredentialError, ServiceRejection and EgressError. */
export function aliCloudCredentialSource(
  settings: AliCloudCredentialSettings,
  context: CloudContext,
): CredentialSource<AliCloudCredentials> {
  return {
    obtain: () => findCredentials(settings, context),
    files: credentialFiles(settings),
    isAboutCredentials: ({ code }) => ABOUT_CREDENTIALS.test(code),
  };
}

async function findCredentials(
  { keys, oidc, metadataAddress, stsEndpoint, publicStsEndpoint }: AliCloudCredentialSettings,
  context: CloudContext,
): Promise<Granted<AliCloudCredentials>> {
  if (keys) return { value: readKeys(keys), endsAtMs: undefined };
  if (oidc) {
    return await assumeRole(oidc, stsEndpoint, context).catch(async (error: unknown) => {
      if (publicStsEndpoint === undefined || !(error instanceof EgressError)) throw error;
      context.logger?.warn("the VPC endpoint of STS is unreachable; trying the public one", {
        endpoint: publicStsEndpoint,
        reason: error.message,
      });
      return await assumeRole(oidc, publicStsEndpoint, context).catch((other: unknown) => {
        throw other instanceof EgressError ? error : other;
      });
    });
  }
  if (metadataAddress !== undefined) return await fromInstance(metadataAddress, context.egress);
  throw new CredentialError(
    "there are no credentials for Alibaba Cloud: no access key and no role is configured",
  );
}

function credentialFiles({ keys, oidc }: AliCloudCredentialSettings): string[] {
  if (keys) return pathsOf([keys.id, keys.secret, keys.securityToken]);
  return oidc ? [oidc.tokenFile] : [];
}

function readKeys({ id, secret, securityToken }: AliCloudKeyLocations): AliCloudCredentials {
  return {
    accessKeyId: readCredentialText(id, "access key"),
    accessKeySecret: readCredentialText(secret, "secret key"),
    securityToken: securityToken && readCredentialText(securityToken, "security token"),
  };
}

async function assumeRole(
  { roleArn, providerArn, tokenFile, sessionName }: OidcRole,
  url: string,
  context: CloudContext,
): Promise<Granted<AliCloudCredentials>> {
  const call: ServiceCall = {
    request: async (nowMs) => {
      const parameters = {
        RoleArn: roleArn,
        OIDCProviderArn: providerArn,
        OIDCToken: readCredentialText({ kind: "file", path: tokenFile }, "OIDC token"),
        RoleSessionName: sessionName,
      };
      return aliCloudRequest({ url, action: "AssumeRoleWithOIDC", version: "2015-04-01", parameters }, nowMs);
    },
    rejectionOf: (response) => aliCloudRejection(`STS at ${new URL(url).host}`, response),
    isRepeatable: true,
  };
  const { bytes } = await callService(call, context);
  const { Credentials } = jsonObjectOf(utf8Text(bytes));
  bytes.fill(0);
  return granted("STS", JSON.stringify(Credentials));
}

async function fromInstance(address: string, egress: EgressExchange): Promise<Granted<AliCloudCredentials>> {
  const base = `${withoutLastSlashes(address)}/latest`;
  const read = await openMetadata(egress, { header: "X-aliyun-ecs-metadata-token", base });
  const roles = "meta-data/ram/security-credentials/";
  const role = (await read(roles))?.split("\n")[0]?.trim();
  if (!role) throw new CredentialError("the instance has no RAM role");
  return granted("the instance", await read(`${roles}${encodeURIComponent(role)}`));
}

/** @throws CredentialError if the response has no keys */
function granted(source: string, response: string | undefined): Granted<AliCloudCredentials> {
  const { AccessKeyId, AccessKeySecret, SecurityToken, Expiration } = jsonObjectOf(response);
  if (!AccessKeyId || !AccessKeySecret) throw new CredentialError(`${source} returns no credentials`);
  const endsAtMs = Date.parse(String(Expiration));
  return {
    value: {
      accessKeyId: String(AccessKeyId),
      accessKeySecret: String(AccessKeySecret),
      securityToken: SecurityToken ? String(SecurityToken) : undefined,
    },
    endsAtMs: Number.isNaN(endsAtMs) ? undefined : endsAtMs,
  };
}
