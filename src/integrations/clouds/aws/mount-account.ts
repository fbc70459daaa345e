// A mount's AWS identity: its access key, a role that trusts its identity tokens, or the server's own.
import { EgressError } from "#sdk/logical/egress.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { CloudAccount } from "../cloud-account.ts";
import { serverIdentity, throwWithheld } from "../server-identity.ts";
import { isAboutAwsCredentials } from "./aws-credentials.ts";
import { type AwsApi, queryAws } from "./aws-query.ts";
import type { AwsCredentials } from "./aws-request.ts";
import { assumeByIdentity, type RoleIdentity } from "./role-identity.ts";
import { type StaticKeys, staticAwsAccount } from "./static-account.ts";
import { stsCredentials } from "./sts-credentials.ts";

export interface MountCredentials {
  readonly key: StaticKeys | undefined;
  /** Used without a key. */
  readonly identity: RoleIdentity | undefined;
  /** STS endpoints, tried in order until one is reachable. */
  readonly stsApis: readonly AwsApi[];
}

/** @param missing what the mount lacks, for messages. @throws VaultError if the server has no such keys */
export function awsMountAccount(
  { key, identity, stsApis }: MountCredentials,
  missing: string,
  context: MountContext,
): CloudAccount<AwsCredentials> {
  if (key) return staticAwsAccount(key, context);
  const isAboutCredentials = isAboutAwsCredentials;
  if (identity) {
    const obtain = () => firstReached(stsApis, (sts) => assumeByIdentity(identity, sts, context));
    return new CloudAccount({ files: [], isAboutCredentials, obtain }, context);
  }
  const obtain = context.ownIdentity.awsKeys ?? throwWithheld(missing);
  return new CloudAccount(serverIdentity(missing, { obtain, isAboutCredentials }), context);
}

export interface AssumedRole {
  readonly arn: string;
  readonly externalId: string;
}

/** @param account may assume the role */
export function roleAccount(
  account: CloudAccount<AwsCredentials>,
  { arn, externalId }: AssumedRole,
  { sts, context }: { sts: AwsApi; context: MountContext },
): CloudAccount<AwsCredentials> {
  const parameters = { RoleArn: arn, RoleSessionName: "coffer", ExternalId: externalId };
  const question = { action: "AssumeRole", parameters, isRepeatable: true };
  const obtain = async () => stsCredentials(await queryAws(account, sts, question));
  return new CloudAccount({ files: [], isAboutCredentials: isAboutAwsCredentials, obtain }, context);
}

/** @throws as `ask` */
export async function firstReached<T>(apis: readonly AwsApi[], ask: (api: AwsApi) => Promise<T>): Promise<T> {
  for (const [at, api] of apis.entries()) {
    try {
      return await ask(api);
    } catch (error) {
      const isAway = error instanceof EgressError && error.failure === "unreachable";
      if (!isAway || at === apis.length - 1) throw error;
    }
  }
  throw new TypeError("there is always an endpoint");
}
