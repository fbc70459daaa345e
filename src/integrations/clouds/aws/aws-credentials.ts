// Credentials for AWS, from the first source that has any. The instance metadata service comes last.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import {
  CredentialError,
  pathsOf,
  readCredentialText,
  type SecretLocation,
} from "#sdk/framework/secret-location.ts";
import type { EgressExchange } from "#sdk/logical/egress.ts";
import { CloudAccount, type CredentialSource, type Granted } from "../cloud-account.ts";
import { jsonObjectOf, localRejection, openMetadata } from "../metadata-service.ts";
import { type CloudContext, callService, type ServiceCall, type ServiceRejection } from "../service-call.ts";
import { trustedBy } from "./aws-network.ts";
import { type AwsApi, queryAws, stsApi } from "./aws-query.ts";
import { type AwsCredentials, awsRejection } from "./aws-request.ts";
import type {
  AwsCredentialSettings,
  AwsKeyLocations,
  ContainerCredentials,
  WebIdentity,
} from "./aws-settings.ts";
import { readSharedCredentials } from "./shared-file.ts";
import { stsCredentials } from "./sts-credentials.ts";

const ABOUT_CREDENTIALS = [
  "AuthFailure",
  "ExpiredToken",
  "ExpiredTokenException",
  "InvalidAccessKeyId",
  "InvalidClientTokenId",
  "InvalidSignatureException",
  "InvalidToken",
  "SignatureDoesNotMatch",
  "UnrecognizedClientException",
];

/** Whether new credentials may resolve the error. */
export const isAboutAwsCredentials = ({ code }: ServiceRejection): boolean =>
  ABOUT_CREDENTIALS.includes(code);

type Found = Granted<AwsCredentials> | undefined;

/** @param region of the token service. `obtain` throws CredentialError, ServiceRejection and EgressError */
export function awsCredentialSource(
  settings: AwsCredentialSettings,
  region: (credentials?: AwsCredentials) => string,
  context: CloudContext,
): CredentialSource<AwsCredentials> {
  const source: CredentialSource<AwsCredentials> = {
    obtain: () => findCredentials(settings, region, context),
    files: credentialFiles(settings),
    isAboutCredentials: isAboutAwsCredentials,
  };
  const { role, stsEndpoint = "" } = settings;
  if (!role) return source;
  const account = new CloudAccount(source, context);
  const parameters = { RoleArn: role.roleArn, RoleSessionName: role.sessionName };
  const assume = async (own: AwsCredentials): Promise<Granted<AwsCredentials>> => {
    const query = { action: "AssumeRole", parameters, isRepeatable: true };
    const { value, endsAtMs } = stsCredentials(
      await queryAws(account, stsApi(region(own), stsEndpoint, settings), query),
    );
    // The instance's region stays the default.
    return { value: { ...value, ...(own.region && { region: own.region }) }, endsAtMs };
  };
  return { ...source, obtain: () => account.use(assume) };
}

async function findCredentials(
  settings: AwsCredentialSettings,
  region: () => string,
  context: CloudContext,
): Promise<Granted<AwsCredentials>> {
  const { keys, webIdentity, container, metadataAddress } = settings;
  if (keys) return lasting(readKeys(keys));
  if (webIdentity) {
    const sts = stsApi(region(), settings.stsEndpoint ?? "", settings);
    const { tokenFile, ...role } = webIdentity;
    return await assumeByToken({ ...role, token: { kind: "file", path: tokenFile } }, sts, context);
  }
  const shared = readSharedCredentials(settings.sharedFile);
  if (shared) return lasting(shared);
  let found: Found;
  if (container) found = await fromContainer(container, context);
  else if (metadataAddress !== undefined) found = await fromInstance(metadataAddress, context.egress);
  if (found) return found;
  throw new CredentialError(
    "there are no credentials for AWS: no access key, role, shared file or instance provides any",
  );
}

function credentialFiles({ keys, webIdentity, sharedFile, container }: AwsCredentialSettings): string[] {
  if (keys) return pathsOf([keys.id, keys.secret, keys.sessionToken]);
  const paths = [webIdentity?.tokenFile, sharedFile.credentialsPath, ...pathsOf([container?.token])];
  return paths.filter((path) => path !== undefined);
}

function lasting(value: AwsCredentials): Granted<AwsCredentials> {
  return { value, endsAtMs: undefined };
}

function readKeys({ id, secret, sessionToken }: AwsKeyLocations): AwsCredentials {
  return {
    accessKeyId: readCredentialText(id, "access key"),
    secretAccessKey: readCredentialText(secret, "secret key"),
    sessionToken: sessionToken && readCredentialText(sessionToken, "session token"),
  };
}

export interface TokenRole extends Omit<WebIdentity, "tokenFile"> {
  readonly token: SecretLocation;
}

/** @throws CredentialError, ServiceRejection, EgressError */
export async function assumeByToken(
  { roleArn, token, sessionName }: TokenRole,
  { url, network }: AwsApi,
  context: CloudContext,
): Promise<Granted<AwsCredentials>> {
  const call: ServiceCall = {
    request: async () => ({
      method: "POST",
      url,
      caPem: trustedBy(network),
      headers: { "Content-Type": "application/x-www-form-urlencoded", Accept: "text/xml" },
      body: utf8(
        new URLSearchParams({
          Action: "AssumeRoleWithWebIdentity",
          Version: "2011-06-15",
          RoleArn: roleArn,
          RoleSessionName: sessionName,
          WebIdentityToken: readCredentialText(token, "web identity token"),
        }).toString(),
      ),
    }),
    rejectionOf: (response) => awsRejection(`STS at ${new URL(url).host}`, response),
    isRepeatable: true,
    // STS could not reach the token's issuer
    // (https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRoleWithWebIdentity.html).
    mayPass: ({ code }) => code === "IDPCommunicationError",
  };
  const { bytes } = await callService(call, context);
  const xml = utf8Text(bytes);
  bytes.fill(0);
  return stsCredentials(xml);
}

/** The EKS Pod Identity agent first calls AWS itself, for up to a second per attempt. */
const CONTAINER_TIMEOUT_MS = 6000;

async function fromContainer({ url, token }: ContainerCredentials, context: CloudContext): Promise<Found> {
  const call: ServiceCall = {
    request: async () => ({
      method: "GET",
      url,
      ...(token && {
        headers: { Authorization: readCredentialText(token, "container authorization token") },
      }),
      isNearby: true,
      timeoutMs: CONTAINER_TIMEOUT_MS,
    }),
    rejectionOf: (response) => (response.status === 200 ? undefined : localRejection(url, response)),
    isRepeatable: true,
  };
  const { bytes } = await callService(call, context);
  return granted("the container's credential service", jsonObjectOf(utf8Text(bytes)));
}

/** `undefined`: the instance has no role. */
async function fromInstance(address: string, egress: EgressExchange): Promise<Found> {
  const base = `${withoutLastSlashes(address)}/latest`;
  const read = await openMetadata(egress, { header: "X-aws-ec2-metadata-token", base });
  const roles = "meta-data/iam/security-credentials/";
  const role = (await read(roles))?.split("\n")[0]?.trim();
  if (!role) return undefined;
  const response = await read(`${roles}${encodeURIComponent(role)}`);
  const { value, endsAtMs } = granted("the instance", jsonObjectOf(response));
  const region = (await read("meta-data/placement/region"))?.trim();
  return { value: { ...value, ...(region && { region }) }, endsAtMs };
}

/** @throws CredentialError if the response has no keys */
function granted(source: string, given: Record<string, unknown>): Granted<AwsCredentials> {
  const { AccessKeyId, SecretAccessKey, Token, Expiration } = given;
  if (
    typeof AccessKeyId !== "string" ||
    typeof SecretAccessKey !== "string" ||
    !AccessKeyId ||
    !SecretAccessKey
  ) {
    throw new CredentialError(`${source} returns no credentials`);
  }
  const endsAtMs = Date.parse(String(Expiration));
  return {
    value: {
      accessKeyId: AccessKeyId,
      secretAccessKey: SecretAccessKey,
      sessionToken: typeof Token === "string" && Token !== "" ? Token : undefined,
    },
    endsAtMs: Number.isNaN(endsAtMs) ? undefined : endsAtMs,
  };
}
