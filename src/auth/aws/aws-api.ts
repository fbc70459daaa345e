// AWS lookups: the signer of a request, and the IDs and paths of users and roles.
import { trustedBy } from "#integrations/clouds/aws/aws-network.ts";
import { type AwsApi, iamApi, queryAws } from "#integrations/clouds/aws/aws-query.ts";
import { awsRejection, endpointOf } from "#integrations/clouds/aws/aws-request.ts";
import { isCloudFailure } from "#integrations/clouds/rejected-call.ts";
import { callService, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { type Xml, xmlElements, xmlOf, xmlText } from "#integrations/clouds/xml-text.ts";
import { homeOf } from "#lib/base/aws-partitions.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { addressOf } from "#sdk/framework/web-address.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { Access } from "./access.ts";
import { type Caller, canonicalArn, type Principal, principalOf } from "./principal.ts";
import type { AwsLogin } from "./role.ts";
import { bodyOf, identityIn, type SignedRequest } from "./signed-request.ts";

export async function callerOf(context: MountContext, request: SignedRequest): Promise<Caller> {
  const { method, url, headers } = request;
  const caPem = trustedBy(networkOf({ context }));
  const place = `STS at ${new URL(url).host}`;
  const { bytes } = await callService(
    {
      request: async () => ({ method, url, headers, body: bodyOf(request), caPem }),
      rejectionOf: (response) => awsRejection(place, response),
      isRepeatable: true,
    },
    context,
  ).catch((error: unknown) => {
    if (error instanceof ServiceRejection && error.isFinal) {
      throw new VaultError("invalid_request", `error making upstream request: ${error.message}`, {
        cause: error,
      });
    }
    throw asUpstream(error);
  });
  const identity = identityIn(utf8Text(bytes));
  if (!identity) throw new VaultError("upstream_failed", `the response from ${place} contains no identity`);
  const principal = principalOf(identity.arn);
  if (!principal || principal.account !== identity.account)
    throwInvalid("the request is not signed by a user or a role");
  return { principal, arn: identity.arn, uniqueId: identity.userId.split(":")[0] ?? "" };
}

/** Looks up a user or role in IAM. @throws VaultError if it is unknown or access is denied */
export async function lookUp(
  aws: AwsLogin,
  access: Access,
  principal: Principal,
): Promise<{ arn: string; uniqueId: string }> {
  const { kind, name, account } = principal;
  const [action, parameter, id] =
    kind === "user"
      ? (["GetUser", "UserName", "UserId"] as const)
      : (["GetRole", "RoleName", "RoleId"] as const);
  const api = iamApi(homeOf(canonicalArn(principal)), access.config.iamEndpoint, networkOf(aws));
  const xml = await ask(aws, access, { account, api, action, parameters: { [parameter]: name } });
  const [arn, uniqueId] = [xmlText(xml, "Arn"), xmlText(xml, id)];
  if (arn && uniqueId) return { arn, uniqueId };
  throw new VaultError("upstream_failed", "the IAM response contains no ID");
}

/** @throws VaultError */
export function describeInstance(
  aws: AwsLogin,
  access: Access,
  { id, region, account }: { id: string; region: string; account: string },
): Promise<Xml> {
  const { ec2Endpoint } = access.config;
  const network = networkOf(aws);
  const url = ec2Endpoint ? addressOf(ec2Endpoint) : endpointOf({ service: "ec2", region }, network);
  const api = { service: "ec2", region, url, network } as const;
  return ask(aws, access, {
    account,
    api,
    action: "DescribeInstances",
    parameters: { "InstanceId.1": id },
  });
}

/** @returns the ARN of the instance profile's role, with its path. @throws VaultError */
export async function roleOfProfile(aws: AwsLogin, access: Access, profile: string): Promise<string> {
  const [, account = "", name = ""] =
    /^arn:[\w-]+:iam::(\d{12}):instance-profile\/(?:.*\/)?([^/]+)$/.exec(profile) ?? [];
  const parameters = { InstanceProfileName: name };
  const api = iamApi(homeOf(profile), access.config.iamEndpoint, networkOf(aws));
  const xml = await ask(aws, access, { account, api, action: "GetInstanceProfile", parameters });
  const [role] = xmlElements(xml, "Roles").map((roles) => xmlText(roles, "Arn"));
  return role ?? throwInvalid("the instance profile has no role");
}

interface Question {
  /** The target account. */
  readonly account: string;
  readonly api: AwsApi;
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
}

async function ask(
  { accounts }: AwsLogin,
  access: Access,
  { account, api, ...question }: Question,
): Promise<Xml> {
  try {
    return xmlOf(await queryAws(accounts.find(access, account), api, { ...question, isRepeatable: true }));
  } catch (error) {
    const isWrong = error instanceof CredentialError || (error instanceof ServiceRejection && error.isFinal);
    if (!isWrong) throw asUpstream(error);
    throw new VaultError("invalid_request", error.message, { cause: error });
  }
}

function networkOf({ context }: Pick<AwsLogin, "context">) {
  return context.ownIdentity.awsEnvironment?.();
}

function asUpstream(error: unknown): unknown {
  return isCloudFailure(error) ? new VaultError("upstream_failed", error.message, { cause: error }) : error;
}
