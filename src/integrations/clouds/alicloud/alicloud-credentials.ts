// Credentials for Alibaba Cloud, from the first configured source. The machine's metadata service comes last.
import { utf8Text } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { CredentialError, pathsOf, readCredentialText } from "#sdk/framework/secret-location.ts";
import type { EgressExchange } from "#sdk/logical/egress.ts";
import type { CredentialSource, Granted } from "../cloud-account.ts";
import { jsonObjectOf, openMetadata } from "../metadata-service.ts";
import { type CloudContext, callService, type ServiceCall } from "../service-call.ts";
import {
  type AliCloudCall,
  type AliCloudCredentials,
  aliCloudRejection,
  aliCloudRequest,
} from "./alicloud-request.ts";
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
  { keys, role, oidc, metadataAddress, stsEndpoint }: AliCloudCredentialSettings,
  context: CloudContext,
): Promise<Granted<AliCloudCredentials>> {
  if (keys && role) {
    const parameters = { RoleArn: role.roleArn, RoleSessionName: role.sessionName };
    return await assumeRole({ url: stsEndpoint, action: "AssumeRole", parameters }, readKeys(keys), context);
  }
  if (keys) return { value: readKeys(keys), endsAtMs: undefined };
  if (oidc) {
    const call = { url: stsEndpoint, action: "AssumeRoleWithOIDC", parameters: oidcParameters(oidc) };
    return await assumeRole(call, undefined, context);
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

function oidcParameters({ roleArn, providerArn, tokenFile, sessionName }: OidcRole): Record<string, string> {
  return {
    RoleArn: roleArn,
    OIDCProviderArn: providerArn,
    OIDCToken: readCredentialText({ kind: "file", path: tokenFile }, "OIDC token"),
    RoleSessionName: sessionName,
  };
}

async function assumeRole(
  sts: Omit<AliCloudCall, "version">,
  credentials: AliCloudCredentials | undefined,
  context: CloudContext,
): Promise<Granted<AliCloudCredentials>> {
  const call: ServiceCall = {
    request: async (nowMs) => aliCloudRequest({ ...sts, version: "2015-04-01" }, nowMs, credentials),
    rejectionOf: (response) => aliCloudRejection(`STS at ${new URL(sts.url).host}`, response),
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
