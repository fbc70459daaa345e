import { listAws, numbered } from "#integrations/clouds/aws/aws-query.ts";
import { type AwsClient, createKey, isAbsent, keyWorks } from "#integrations/clouds/aws-user-keys.ts";
import { eventually } from "#integrations/clouds/eventually.ts";
import { asInvalid, explained } from "#integrations/clouds/rejected-call.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { afterFirstStep } from "#sdk/framework/server-api.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret } from "#sdk/logical/effects/leased-secret.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { AwsClients, AwsMount } from "../aws-mount.ts";
import { leaseTerms } from "../config/lease-path.ts";
import { AWS } from "../config/root-record.ts";
import type { RoleRecord } from "../roles/role.ts";

/** Stored with the lease. */
export interface UserFacts extends JsonObject {
  readonly username: string;
}

export interface UserPlan {
  readonly role: RoleRecord;
  readonly roleName: string;
}

export interface NewUser {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly isAccepted: boolean;
}

/** Matches names from the default template. */
const MADE_NAME = /^vault-.*-\d{10}-[a-z0-9]{1,20}$/i;

export const iamUser = defineExternalSecret<AwsMount>()({
  name: "access_keys",
  terms: (_mount, _facts: UserFacts, cachedStorage) => leaseTerms(cachedStorage),
  async create(
    mount,
    { internal, plan }: { internal: UserFacts; plan: UserPlan },
    externalCall,
  ): Promise<NewUser> {
    const clients = mount.clients(externalCall);
    const { username } = internal;
    await createUser(clients.iam, username, plan.role);
    const iam: AwsClient = (query) =>
      eventually({ context: mount.context, externalCall, isEarly: isUnknownUser }, () => clients.iam(query));
    return await afterFirstStep(async () => {
      await grant(iam, username, plan);
      const { id, secret } = await createKey({ iam }, username);
      const key = { id, secret, madeAtMs: 0 };
      return {
        accessKey: id,
        secretKey: secret,
        isAccepted: await isSoonAccepted(mount, clients, key, externalCall),
      };
    });
  },
  exists: (mount, { username }, externalCall) => hasUser(mount.clients(externalCall).iam, username),
  listing: {
    connections: () => [AWS],
    async names(mount, _connection, externalCall) {
      const { iam } = mount.clients(externalCall);
      const users = await explained(
        "ListUsers",
        listAws((Marker) =>
          iam({ action: "ListUsers", parameters: { Marker, MaxItems: "1000" }, isRepeatable: true }),
        ),
      );
      return users.map((user) => xmlText(user, "UserName") ?? "").filter((name) => MADE_NAME.test(name));
    },
  },
  async revoke(mount, { username }, externalCall) {
    const { iam } = mount.clients(externalCall);
    try {
      await explained("Error deleting IAM user", deleteUser(iam, username));
      return undefined;
    } catch (error) {
      if (!isAbsent((error as Error).cause)) throw error;
      return "absent";
    }
  },
});

/** Does not match errors about a missing policy or group. */
function isUnknownUser(rejection: ServiceRejection): boolean {
  return isAbsent(rejection) && /\buser with name\b/i.test(rejection.message);
}

const ASK_AGAIN_MS = 1000;
/** Exceeds the usual propagation time of a new key. */
const ACCEPTANCE_MS = 12_000;

async function createUser(
  iam: AwsClient,
  UserName: string,
  { userPath, boundaryArn, tags }: RoleRecord,
): Promise<void> {
  const pairs = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
  const parameters = {
    UserName,
    Path: userPath,
    PermissionsBoundary: boundaryArn,
    ...numbered("Tags", pairs),
  };
  try {
    await explained(
      "Error creating IAM user",
      iam({ action: "CreateUser", parameters, isRepeatable: false }),
    );
  } catch (error) {
    const { cause, message } = error as Error;
    const isTaken = cause instanceof ServiceRejection && cause.code === "EntityAlreadyExists";
    throw isTaken ? new RejectedCallError("taken", message, { cause }) : asInvalid(error);
  }
}

const MAX_POLICY_NAME = 128;

async function grant(iam: AwsClient, UserName: string, { role, roleName }: UserPlan): Promise<void> {
  const give = (what: string, action: string, parameters: Record<string, string>) =>
    explained(what, iam({ action, parameters: { UserName, ...parameters }, isRepeatable: true }));
  for (const PolicyArn of role.policyArns)
    await give("Error attaching user policy", "AttachUserPolicy", { PolicyArn });
  if (role.policyDocument) {
    const policy = { PolicyName: roleName.slice(0, MAX_POLICY_NAME), PolicyDocument: role.policyDocument };
    await give("Error putting user policy", "PutUserPolicy", policy);
  }
  for (const GroupName of role.groups)
    await give("Error adding user to group", "AddUserToGroup", { GroupName });
}

/** New keys take seconds to propagate, which clients do not expect. */
async function isSoonAccepted(
  { context }: AwsMount,
  clients: AwsClients,
  key: Parameters<typeof keyWorks>[1],
  externalCall: ExternalCall,
): Promise<boolean> {
  const untilMs = Math.max(externalCall.remainingMs() - ACCEPTANCE_MS, ACCEPTANCE_MS / 2);
  try {
    for (;;) {
      if (await keyWorks(clients, key)) return true;
      if (externalCall.remainingMs() < untilMs) return false;
      await context.pause(ASK_AGAIN_MS, externalCall.signal);
    }
  } catch (error) {
    // The key is valid even if STS is unreachable.
    if (externalCall.signal.aborted || !(error instanceof EgressError || error instanceof ServiceRejection))
      throw error;
    return false;
  }
}

async function hasUser(iam: AwsClient, UserName: string): Promise<boolean> {
  try {
    await iam({ action: "GetUser", parameters: { UserName }, isRepeatable: true });
    return true;
  } catch (error) {
    if (isAbsent(error)) return false;
    return await explained("GetUser", Promise.reject(error));
  }
}

/** How to list and detach a user's resources: IAM deletes only users that have none. */
const BELONGINGS = [
  { list: "ListAccessKeys", take: "DeleteAccessKey", by: "AccessKeyId" },
  { list: "ListAttachedUserPolicies", take: "DetachUserPolicy", by: "PolicyArn" },
  { list: "ListUserPolicies", take: "DeleteUserPolicy", by: "PolicyName" },
  { list: "ListGroupsForUser", take: "RemoveUserFromGroup", by: "GroupName" },
];

/** @throws ServiceRejection "not found" only if the user itself is missing */
async function deleteUser(iam: AwsClient, UserName: string): Promise<void> {
  for (const { list, take, by } of BELONGINGS) {
    const members = await listAws((Marker) =>
      iam({ action: list, parameters: { UserName, Marker }, isRepeatable: true }),
    );
    for (const member of members) {
      // Inline policy names have no child element.
      const parameters = { UserName, [by]: xmlText(member, by) ?? member.text.trim() };
      // A stale list may name deleted resources.
      await iam({ action: take, parameters, isRepeatable: true }).catch((error: unknown) => {
        if (!isAbsent(error)) throw error;
      });
    }
  }
  await iam({ action: "DeleteUser", parameters: { UserName }, isRepeatable: true });
}
